/// Separates the key from the value of an operation on a register or a set.
///
/// With Jepsen's independent keys, every value is `[KEY VALUE]`.
struct JepsenKeys {
    static let mixedForms = "either all values or none must have the form [key value]"

    /// The key of a history without independent keys.
    private let onlyKey: [UInt8]
    /// Nil before the first operation.
    private var hasKeys: Bool?

    init(onlyKey: String) { self.onlyKey = Array(onlyKey.utf8) }

    /// The key and the bare value of an invocation, or of a completion that repeats it.
    mutating func split(
        _ record: JepsenRecord,
        of call: JepsenCall,
        _ symbols: inout JepsenSymbols
    ) throws(ImportError) -> (key: Symbol, value: EDNTree.Value) {
        var pair = record.tree.pair(record.value)
        if call.function == .cas, let new = pair?.second, record.tree.kind(new) != .list {
            pair = nil
        }
        if self.hasKeys == nil { self.hasKeys = pair != nil }
        guard self.hasKeys == (pair != nil) else { throw record.error(Self.mixedForms) }
        guard let pair else { return (symbols.table.intern(self.onlyKey), record.value) }
        return (try symbols.symbol(pair.first, as: .key, in: record), pair.second)
    }

    /// The bare result of a read of `key`.
    func result(
        _ record: JepsenRecord,
        of call: JepsenCall,
        key: Symbol,
        _ symbols: inout JepsenSymbols
    ) throws(ImportError) -> EDNTree.Value {
        guard self.hasKeys == true else { return record.value }
        guard let pair = record.tree.pair(record.value),
            try symbols.symbol(pair.first, as: .key, in: record) == key
        else {
            throw record.error(
                "the value must be [key value], with the key of the invocation in line \(call.line)"
            )
        }
        return pair.second
    }
}
