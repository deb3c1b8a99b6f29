package import Faults
import Histories
import LabEvents

/// Every member's own claims to lead, from the start of the load on.
package struct LeaderClaims: Sendable {
    /// A time in which two members of one service both claimed to lead.
    package struct Overlap: Sendable {
        package let first: LeaderClaim
        package var second: LeaderClaim
        /// The part that the polls prove, which is empty if one claim was seen only once.
        package var time: Range<Int64>
    }

    /// In order of their starts.
    package let all: [LeaderClaim]
    /// Those without the claims of a member that is joining, and may lead a cluster of its own until then.
    package let ofMembers: [LeaderClaim]
    package private(set) var overlaps: [Overlap] = []

    init(in history: History, _ timeline: RunTimeline, faults: [FaultRecord]) {
        let start = timeline.start(of: .load) ?? 0
        var claims: [LeaderClaim] = []
        var latest: [String: Int] = [:]
        // Every member of a store without leaders may name itself.
        let hasLeaders = !history.hasEtcdAPI || !history.storeLacks(StoreFeature.leader.rawValue)
        for (_, claim) in history.events(of: LeaderClaim.self) where hasLeaders {
            if let index = latest[claim.member], claims[index].since == claim.since {
                claims[index] = claim
            } else {
                latest[claim.member] = claims.count
                claims.append(claim)
            }
        }
        self.all = claims.filter { !$0.hasEnded || $0.until >= start }.sorted {
            $0.since < $1.since
        }.map { claim in
            var claim = claim
            if history.hasEtcdAPI, !Self.confirmsTerm(of: claim, history) { claim.term = nil }
            return claim
        }
        let joins = faults.filter { $0.fault.has(.rejoins) }
        self.ofMembers = self.all.filter { claim in
            !joins.contains { Self.isMade(claim, whileJoiningIn: $0, history) }
        }
        var open: [LeaderClaim] = []
        for claim in self.ofMembers {
            open.removeAll { $0.until <= claim.since }
            for other in open where other.service == claim.service && other.since < claim.until {
                let since = max(start, claim.since)
                self.add(
                    Overlap(
                        first: other,
                        second: claim,
                        time: since..<max(since, min(other.until, claim.until))
                    )
                )
            }
            open.append(claim)
        }
    }

    /// A member begins to join when the operation starts it; its old process was a full member.
    private static func isMade(
        _ claim: LeaderClaim,
        whileJoiningIn operation: FaultRecord,
        _ history: History
    ) -> Bool {
        guard operation.resolved.contains(claim.member),
            [claim.since, claim.until].allSatisfy(operation.window(until: .max).contains),
            let start = history.firstStart(of: claim.member, by: operation)
        else { return false }
        return start <= claim.since
    }

    /// etcd reports the term of its last applied entry, which is its own only if a new write has that term too.
    private static func confirmsTerm(of claim: LeaderClaim, _ history: History) -> Bool {
        let member = history.members.firstIndex(of: claim.member)
        let first = history.operations.countInFront { $0.call < claim.since }
        return history.operations[first...].lazy.prefix { $0.call < claim.until }.contains {
            Int($0.member) == member && $0.term == claim.term && $0.ret < claim.until
                && history.acknowledges($0, as: .write)
        }
    }

    /// A leader that learns its term a poll after its role begins no second overlap.
    private mutating func add(_ overlap: Overlap) {
        if let last = self.overlaps.last, last.first == overlap.first,
            last.second.member == overlap.second.member,
            last.second.term == nil, overlap.second.term != nil, last.time.isEmpty
        {
            self.overlaps.removeLast()
        }
        self.overlaps.append(overlap)
    }

    /// The claims that polls before and after a time have shown.
    package func claims(at time: Int64) -> [LeaderClaim] {
        self.all.filter { $0.since <= time && time <= $0.until }
    }
}

extension LeaderClaim {
    /// " in term 3", or nothing if the term is unknown.
    package var termText: String { self.term.map { " in term \($0)" } ?? "" }
}
