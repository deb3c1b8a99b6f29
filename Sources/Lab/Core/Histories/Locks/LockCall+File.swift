import Basics

extension HistoryWriter {
    /// Writes the field `lock` of an invocation.
    mutating func lock(_ call: LockCall, of history: History) {
        self.name("lock")
        self.open()
        self.text("op", call.action.rawValue)
        self.bytes("name", call.name, of: history)
        if call.lease != 0 { self.number("lease", call.lease) }
        self.holder(call.key, call.createRevision, of: history)
        if let value = call.value { self.bytes("value", value, of: history) }
        self.close()
    }

    /// Writes the field `lock` of a response.
    mutating func lock(_ answer: LockAnswer, of history: History) {
        guard answer.key != nil else { return }
        self.name("lock")
        self.open()
        self.holder(answer.key, answer.createRevision, of: history)
        self.close()
    }

    private mutating func holder(_ key: Symbol?, _ createRevision: Int64, of history: History) {
        if let key { self.bytes("key", key, of: history) }
        if createRevision != 0 { self.number("create", createRevision) }
    }
}

/// The field `lock` of an invocation or a response.
struct LockFields {
    var action = ""
    var name: Symbol?
    var lease: Int64 = 0
    var key: Symbol?
    var createRevision: Int64 = 0
    var value: Symbol?

    func call() throws -> LockCall {
        guard let action = LockCall.Action(rawValue: self.action) else {
            throw Malformed("has an unknown lock operation")
        }
        guard let name else { throw Malformed("has a lock operation without a name") }
        if action.needsKey, self.key == nil {
            throw Malformed("has the lock operation \(self.action) without a key")
        }
        return LockCall(
            action,
            name: name,
            lease: self.lease,
            key: self.key,
            createRevision: self.createRevision,
            value: self.value
        )
    }
}

extension HistoryReader {
    mutating func lock() throws -> LockFields {
        var fields = LockFields()
        try self.eachField { reader, name in
            switch name {
            case .op: fields.action = try reader.json.string()
            case .name: fields.name = try reader.symbol()
            case .lease: fields.lease = try reader.json.int64()
            case .key: fields.key = try reader.symbol()
            case .create: fields.createRevision = try reader.json.int64()
            case .value: fields.value = try reader.symbol()
            default: try reader.json.skip()
            }
        }
        return fields
    }
}
