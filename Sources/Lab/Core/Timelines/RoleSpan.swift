import Histories
package import LabEvents

/// A period in which a member belongs to the cluster with one role and one store.
package struct RoleSpan: Sendable, Hashable {
    /// When, in nanoseconds since the run's start.
    package var time: Range<Int64>
    package var entry: RosterEvent.Entry

    /// Each member's spans, ascending; nil if the history records no roster.
    ///
    /// The first roster also applies to the time before it.
    static func all(in history: History, until end: Int64) -> [String: [RoleSpan]]? {
        let rosters = history.events(of: RosterEvent.self).filter { $0.time <= end }
            .sorted { $0.time < $1.time }
        guard !rosters.isEmpty else { return nil }
        var spans: [String: [RoleSpan]] = [:]
        for (index, (time, roster)) in rosters.enumerated() {
            let start = index == 0 ? min(0, time) : time
            let stop = index + 1 < rosters.count ? rosters[index + 1].time : end
            for entry in roster.entries where start < stop {
                var span = RoleSpan(time: start..<stop, entry: entry)
                if let last = spans[entry.member]?.last, last.entry == entry,
                    last.time.upperBound == start
                {
                    span.time = last.time.lowerBound..<stop
                    spans[entry.member]?.removeLast()
                }
                spans[entry.member, default: []].append(span)
            }
        }
        return spans
    }
}
