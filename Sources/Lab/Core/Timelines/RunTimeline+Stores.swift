import LabEvents
import TerminalText

extension RunTimeline {
    /// The longest sequence of stores that one member ran in a period, such as `etcd 3.5.16`, `etcd 3.6.14`.
    ///
    /// Empty unless a member changed its store.
    package func stores(during time: Range<Int64>) -> [String] {
        let sequences = self.members.map { member in
            self.roles(of: member.name).filter { $0.time.overlaps(time) }.reduce(into: [String]()) {
                names,
                span in
                let name = StoreName.text(
                    [span.entry.kind, span.entry.version].filter { !$0.isEmpty }.joined(
                        separator: " "
                    )
                )
                if names.last != name { names.append(name) }
            }
        }
        return sequences.filter { $0.count > 1 }.max { $0.count < $1.count } ?? []
    }
}
