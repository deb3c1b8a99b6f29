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

    /// How long after its operation a new member may still lead a cluster of its own, in nanoseconds.
    private static let joinGrace: Int64 = 10_000_000_000

    /// In order of their starts.
    package let all: [LeaderClaim]
    /// Those without the claims of a member that is joining, and may lead a cluster of its own until then.
    package let ofMembers: [LeaderClaim]
    /// Those that the polls prove.
    package private(set) var overlaps: [Overlap] = []
    /// The lengths of those, and of the overlaps that failed polls could hide, in order of time.
    package private(set) var overlapBounds: [OverlapBounds] = []

    init(in history: History, _ timeline: ClusterTimeline, faults: [FaultRecord], until end: Int64)
    {
        let start = timeline.start(of: .load) ?? 0
        var claims: [LeaderClaim] = []
        var latest: [String: Int] = [:]
        // Every member of a store without leaders may name itself.
        let hasLeaders = !history.hasEtcdAPI || !history.storeLacks(StoreFeature.leader.rawValue)
        for claim in history.recordedClaims where hasLeaders {
            if let index = latest[claim.member], claims[index].since == claim.since {
                claims[index] = claim
            } else {
                latest[claim.member] = claims.count
                claims.append(claim)
            }
        }
        let all = claims.filter { !$0.hasEnded || $0.until >= start }.sorted {
            $0.since < $1.since
        }.map { claim in
            var claim = claim
            if history.hasEtcdAPI, !Self.confirmsTerm(of: claim, history) { claim.term = nil }
            return claim
        }
        let joins = all.map { Self.endOfJoin(before: $0, faults: faults, history) }
        self.all = all
        self.ofMembers = zip(all, joins).filter { $1 == nil }.map(\.0)
        // A new member that takes over a vacant role, or keeps its own for long, competes with later leaders.
        let rivals = zip(all, joins).filter { claim, join in
            guard let join else { return true }
            let isOpposed = all.contains {
                $0.service == claim.service && $0.since < claim.since && claim.since < $0.until
            }
            let persists = claim.until >= timeline.loadEnd || claim.until - Self.joinGrace >= join
            return claim.until >= join && (!isOpposed || persists)
        }.map(\.0)
        var open: [LeaderClaim] = []
        for claim in rivals {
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
        guard hasLeaders else { return }
        let possible = PossibleClaims(
            rivals,
            in: history,
            timeline,
            faults: faults,
            during: start..<max(start, end)
        )
        self.overlapBounds = possible.bounds(of: self.overlaps)
    }

    /// The end of the operation by which a claimant joins; nil if it has had another role since then.
    ///
    /// A member begins to join when the operation starts it; its old process was a full member.
    /// Raft starts as a follower even in a cluster of its own, so an earlier role counts only for a claim that lasts.
    private static func endOfJoin(
        before claim: LeaderClaim,
        faults: [FaultRecord],
        _ history: History
    ) -> Int64? {
        faults.lazy.compactMap { operation -> Int64? in
            let end = operation.window(until: .max).upperBound
            guard operation.fault.has(.rejoins), operation.resolved.contains(claim.member),
                let start = history.firstStart(of: claim.member, by: operation),
                start <= claim.since
            else { return nil }
            let joined = claim.until - Self.joinGrace >= end ? min(start, end) : end
            return claim.followedAt ?? .min < joined ? end : nil
        }.max()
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
