import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// Names the members that claimed to lead at the same time, and finds two leaders of one term.
///
/// An overlap alone is legal, because a leader that is cut off need not know of its successor.
struct LeaderReview {
    private static let remarksMax = 5
    /// The longest time from a vote to the first poll that shows its winner, in nanoseconds.
    private static let electionLag: Int64 = 3_000_000_000

    let analysis: RunAnalysis

    /// An exceeded limit among `results` names the longest overlap itself.
    func result(beside results: [ExpectationResult]) -> CheckResult {
        var overlaps = self.analysis.claims.overlaps
        let longest = overlaps.indices.max { overlaps[$0].time.count < overlaps[$1].time.count }
        if let longest,
            results.contains(where: { $0.name == .leaderOverlap && $0.status == .violated })
        {
            overlaps.remove(at: longest)
        }
        return CheckResult(
            .oneLeaderPerTerm,
            violations: [self.violation],
            remarks: self.remarks(on: overlaps)
        )
    }

    private func remarks(on all: [LeaderClaims.Overlap]) -> [String] {
        let omitted = all.count - Self.remarksMax
        return all.prefix(Self.remarksMax).map { $0.sentence(on: self.analysis.clock) }
            + (omitted > 0
                ? ["verdict.json lists \(Figures.quantity(omitted, "more overlap")) of leaders."]
                : [])
    }

    /// The first time that a second member claimed a term.
    private var violation: Violation? {
        // The owner of another cluster may restore it unseen.
        guard self.analysis.timeline.start(of: .setup) != nil else { return nil }
        var holders: [String: [Int64: LeaderClaim]] = [:]
        for claim in self.analysis.claims.ofMembers {
            guard let term = claim.term else { continue }
            guard let holder = holders[claim.service]?[term],
                !self.mayHaveLostVotes(from: holder, to: claim)
            else {
                holders[claim.service, default: [:]][term] = claim
                continue
            }
            guard holder.member != claim.member else { continue }
            let clock = self.analysis.clock
            var violation = Violation(
                .twoLeaders,
                sentence: "Two members were leaders in the same term.",
                detail:
                    "\(holder.member) claimed to lead in term \(term) at \(clock.moment(max(clock.origin, holder.since))), and \(claim.member) at \(clock.moment(max(clock.origin, claim.since)))."
            )
            (violation.member, violation.time) = (claim.member, max(clock.origin, claim.since))
            violation.since = holder.since
            return violation
        }
        return nil
    }

    /// Whether the lab itself has taken a member's data away, so that it could vote again.
    private func mayHaveLostVotes(from first: LeaderClaim, to second: LeaderClaim) -> Bool {
        // Operations change only the first service.
        guard self.analysis.timeline.voters.contains(where: { $0.members.contains(second.member) })
        else { return false }
        let faults = self.analysis.faults
        return faults.contains { fault in
            guard fault.fault.has(.discardsData), fault.fault.has(.rejoins) || fault.isRestore,
                fault.requestedStart <= second.since, !fault.hasSparedAll
            else {
                return false
            }
            let keepsDamage = fault.resolved.contains { faults.haveDamaged($0, at: first.since) }
            return keepsDamage
                || fault.window(until: .max).upperBound >= first.since - Self.electionLag
        }
    }
}

extension LeaderClaims.Overlap {
    func sentence(on clock: LoadClock) -> String {
        let members = [self.first, self.second].map { claim in
            claim.member + (claim.term.map { " (term \($0))" } ?? "")
        }
        let start = clock.moment(self.time.lowerBound)
        let time =
            self.time.isEmpty
            ? "at \(start)"
            : "for at least \(SpanText.rounded(Int64(self.time.count))) from \(start)"
        return "\(members[0]) and \(members[1]) both claimed to lead \(time)."
    }
}
