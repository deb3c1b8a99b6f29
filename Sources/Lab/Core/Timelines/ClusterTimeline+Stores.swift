import LabEvents
import TerminalText

extension ClusterTimeline {
    /// The longest sequence of stores that one member ran in a period, such as `etcd 3.5.16`, `etcd 3.6.14`.
    ///
    /// Empty unless a member changed its store.
    package func stores(during time: Range<Int64>) -> [String] {
        let sequences = self.members.map { self.stores(of: $0.name, during: time) }
        return sequences.filter { $0.count > 1 }.max { $0.count < $1.count } ?? []
    }

    /// The changes of store in a run: one sentence if all members took part, or else one for each group.
    package func storeChanges(until end: Int64) -> [String] {
        let longest = self.stores(during: 0..<end)
        guard !longest.isEmpty else { return [] }
        let founders = self.voters(at: 0)
        let haveAllChanged = self.voters(at: end).allSatisfy { member in
            let own = self.stores(of: member, during: 0..<end)
            return founders.contains(member) ? own == longest : own.last == longest.last
        }
        if haveAllChanged { return ["The store went \(Self.route(longest))."] }
        let groups = Dictionary(grouping: self.members.map(\.name)) {
            self.stores(of: $0, during: 0..<end)
        }
        return groups.filter { $0.key.count > 1 }.map { stores, members in
            "The store of \(members.joined(separator: ", ")) went \(Self.route(stores))."
        }.sorted()
    }

    private static func route(_ stores: [String]) -> String {
        "from \(stores.prefix(4).joined(separator: " to "))\(stores.count > 4 ? ", and on" : "")"
    }

    private func stores(of member: String, during time: Range<Int64>) -> [String] {
        var names: [String] = []
        for span in self.roles(of: member) where span.time.overlaps(time) {
            let words = [span.entry.kind, span.entry.version].filter { !$0.isEmpty }
            let name = StoreName.text(words.joined(separator: " "))
            if names.last != name { names.append(name) }
        }
        return names
    }
}
