import Basics
import EtcdAPI
import StoreBasics

extension Keyspace {
    /// Whether a compare holds for every key in its range.
    func holds(_ compare: Compare) -> Bool {
        _ = self.find(compare.key, compare.rangeEnd, at: self.currentRevision, limit: Int.max)
        guard !self.found.isEmpty else { return Self.holdsWithoutKeys(compare) }
        return self.found.allSatisfy { Self.holds(compare, self.row($0, for: compare)) }
    }

    /// An empty range is compared as a zero KeyValue.
    ///
    /// A value compare then always fails, because a missing key differs from an empty value.
    static func holdsWithoutKeys(_ compare: Compare) -> Bool {
        compare.target != .value && Self.holds(compare, KeyValue())
    }

    /// The fields of a key that a compare needs; only a value is read from the backend.
    func row(_ key: FoundKey, for compare: Compare) -> KeyValue {
        let state = key.state
        guard compare.target != .value else { return self.keyValue(state.modified) }
        return KeyValue(
            createRevision: state.created,
            modRevision: state.modified.main,
            version: state.version,
            lease: self.index.earlierLease(key.handle, at: state.modified.main)
                ?? self.lessor.lease(of: key.handle)
        )
    }

    static func holds(_ compare: Compare, _ row: KeyValue) -> Bool {
        let order: Int
        switch (compare.target, compare.targetUnion) {
        case (.value, .value(let value)?): order = ByteOrder.compare(row.value.span, value.span)
        case (.value, _): order = row.value.count
        case (.version, let union): order = Self.compare(row.version, union, compare.target)
        case (.create, let union): order = Self.compare(row.createRevision, union, compare.target)
        case (.mod, let union): order = Self.compare(row.modRevision, union, compare.target)
        case (.lease, let union): order = Self.compare(row.lease, union, compare.target)
        default: order = 0
        }
        switch compare.result {
        case .equal: return order == 0
        case .notEqual: return order != 0
        case .greater: return order > 0
        case .less: return order < 0
        default: return true
        }
    }

    /// Compares `number` with the compare's operand, or with 0 if the operand does not match the
    /// target.
    private static func compare(
        _ number: Int64,
        _ union: Compare.TargetUnion?,
        _ target: Compare.CompareTarget
    ) -> Int {
        let other: Int64 =
            switch (target, union) {
            case (.version, .version(let given)?): given
            case (.create, .createRevision(let given)?): given
            case (.mod, .modRevision(let given)?): given
            case (.lease, .lease(let given)?): given
            default: 0
            }
        return number < other ? -1 : number > other ? 1 : 0
    }
}
