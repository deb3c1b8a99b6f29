/// The true content of a store, at every revision.
struct ModelStore {
    struct Value: Equatable {
        let text: Int
        let created: Int64
        let modified: Int64
    }

    /// One transaction, whose writes all have a value that was never used before.
    struct Change {
        let puts: [String]
        let deletions: [String]
        let value: Int
    }

    /// Every change writes this key, so that a real cluster can tell whether it has applied the change.
    static let stepKey = "/registry/events/step"
    static let leasedPrefix = "/leased/"

    private var states: [[String: Value]] = [[:]]
    var compacted: Int64 = 0

    var revision: Int64 { Int64(self.states.count) }
    var keys: [String: Value] { self.keys(at: self.revision) }
    var permanentKeys: [String] { self.keys.keys.filter { !Self.isEvent($0) }.sorted() }
    private var leasedKeys: [String] { self.keys.keys.filter { $0.hasPrefix(Self.leasedPrefix) } }

    static func isEvent(_ key: String) -> Bool { !key.hasPrefix("/app/") }

    func keys(at revision: Int64) -> [String: Value] { self.states[Int(revision) - 1] }

    mutating func apply(_ change: Change) {
        var keys = self.keys
        let revision = self.revision + 1
        for key in change.deletions { keys[key] = nil }
        for key in change.puts + [Self.stepKey] {
            keys[key] = Value(
                text: change.value,
                created: keys[key]?.created ?? revision,
                modified: revision
            )
        }
        self.states.append(keys)
    }

    func keyCount(lostIn later: ModelStore) -> Int {
        let kept = later.keys
        if self.keys.keys.allSatisfy(Self.isEvent) {
            let leased = self.leasedKeys
            let areGone = leased.allSatisfy { kept[$0] == nil }
            return areGone && 2 * later.leasedKeys.count < leased.count ? leased.count : 0
        }
        return self.keys.count {
            !Self.isEvent($0.key) && kept[$0.key]?.created != $0.value.created
        }
    }

    func hasLostMost(in later: ModelStore) -> Bool {
        2 * self.keyCount(lostIn: later) > self.keys.keys.count { !Self.isEvent($0) }
    }
}
