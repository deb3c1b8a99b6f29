import Histories
import LabEvents
import Timelines

/// The periods in which each member may have acted as the leader.
///
/// The lab observes a new leader late, and the old leader learns of it late. A period therefore runs
/// from the last proof of the previous term until the old leader must have stepped down.
struct PossibleLeaders {
    /// In order of their start; without a member if the leader was not observed.
    private var periods: [(member: String?, time: ClosedRange<Int64>)] = []

    init(of history: History) {
        // A leader without a quorum steps down within two election timeouts.
        let stepDown = 2 * (RecordedSetup(of: history).electionTimeout ?? 1_000_000_000)
        let spans = ClusterTimeline(of: history, until: History.times.upperBound).leaders.filter {
            !$0.member.isEmpty
        }
        let byTerm = Dictionary(
            grouping: history.operations.filter { $0.outcome == .ok },
            by: \.term
        )
        var start = Int64.min
        self.periods = [(nil, start...(spans.first?.time.lowerBound ?? .max))]
        for (index, span) in spans.enumerated() {
            let next = spans[(index + 1)...].first
            let end = next.map { $0.time.lowerBound + stepDown } ?? .max
            self.periods.append((span.member, start...end))
            // A write that commits in a term was invoked before the next term had a leader.
            let writes = byTerm[span.term, default: []].filter {
                span.time.contains($0.ret)
                    && (history.wrote($0) || history.leaseCall(of: $0)?.request.action == .grant)
            }
            start = min(end, max(start, writes.map(\.call).max() ?? start))
            let isSuccessorKnown =
                if let next {
                    next.epoch == span.epoch && (0...1).contains(next.term &- span.term)
                } else {
                    !history.operations.contains {
                        $0.term > span.term && $0.ret > span.time.lowerBound
                    }
                }
            if !isSuccessorKnown { self.periods.append((nil, start...end)) }
        }
    }

    /// The disjoint parts of `time` in which one of the members may have led, in order.
    func periods(of members: [String], within time: ClosedRange<Int64>) -> [ClosedRange<Int64>] {
        var parts: [ClosedRange<Int64>] = []
        for period in self.periods
        where period.time.overlaps(time) && period.member.map(members.contains) != false {
            let part = period.time.clamped(to: time)
            if let last = parts.last, last.overlaps(part) {
                parts[parts.count - 1] = last.lowerBound...max(last.upperBound, part.upperBound)
            } else {
                parts.append(part)
            }
        }
        return parts
    }
}
