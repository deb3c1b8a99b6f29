import Faults
import Histories
import LabEvents

/// The claims of deposed leaders that interrupt the term of another member.
///
/// Such a claim counts when the leader misses a poll, and the leader then returns with a new term.
/// Neither change proves an election.
struct StaleClaims {
    /// The interrupted leaders, by the term of the stale claim.
    private(set) var rivals: [Int64: String] = [:]
    private var originalTerms: [Int64: Int64] = [:]

    init(in history: History, _ states: ClusterStates) {
        let events = history.events(of: LeaderEvent.self)
        for index in events.indices.dropFirst().dropLast() {
            let before = events[index - 1].event
            let claim = events[index]
            let after = events[index + 1]
            guard claim.event.mayBeStale, !before.member.isEmpty,
                before.member == after.event.member, self.rivals[before.term] == nil
            else { continue }
            let time = claim.time..<max(claim.time, after.time)
            let downtime = states.periods(within: time) { $0.cluster.down.contains(before.member) }
            guard downtime.isEmpty else { continue }
            let original = self.original(of: before.term)
            self.rivals[claim.event.term] = before.member
            self.originalTerms[after.event.term] = original
        }
    }

    /// The term that a leader had before stale claims interrupted it.
    func original(of term: Int64) -> Int64 { self.originalTerms[term] ?? term }
}
