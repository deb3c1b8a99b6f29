import Faults
import Histories
import LabEvents

/// The times without a leader in a service other than the first.
///
/// No request shows whether its claimant leads, so there are only the polls, the processes and the links.
struct ServiceClaims {
    /// A claim, or the rest of one that has outlasted its successor's.
    private typealias KeptClaim = (claim: LeaderClaim, isResumed: Bool)

    let name: String
    private(set) var vacancies: [Vacancy] = []

    /// In order of name.
    static func all(
        of claims: LeaderClaims,
        in history: History,
        _ timeline: ClusterTimeline,
        _ states: ClusterStates,
        until end: Int64
    ) -> [ServiceClaims] {
        let voters = Set(timeline.voters.flatMap(\.members))
        let others = claims.ofMembers.filter { !$0.service.isEmpty && !voters.contains($0.member) }
        let failures = history.failedPolls
        let services = MemberServices(in: history)
        return Dictionary(grouping: others, by: \.service).sorted { $0.key < $1.key }.map {
            name,
            own in
            // A member that is frozen or down does not lead, whatever it would answer.
            let unanswered = failures.filter { $0.service == name }.flatMap { polls in
                states.periods(within: polls.after..<max(polls.after, polls.before ?? end)) {
                    $0.isAwake(polls.member)
                }
            }
            let listed = timeline.members.map(\.name).filter { services.service(of: $0) == name }
            let members = (listed + own.map(\.member)).distinct
            return ServiceClaims(
                name,
                members: members,
                kept: Self.withoutStale(own, among: members, states),
                unanswered: unanswered.merged,
                states,
                until: end
            )
        }
    }

    /// Leaves out each claim that comes and goes while a connected member keeps the role, as a deposed leader's does.
    ///
    /// A claim that outlasts its successor's is resumed after it.
    private static func withoutStale(
        _ claims: [LeaderClaim],
        among members: [String],
        _ states: ClusterStates
    ) -> [KeptClaim] {
        var kept: [KeptClaim] = []
        func resume(until time: Int64) {
            while let last = kept.last?.claim, last.hasEnded, last.latestEnd <= time,
                var earlier = kept.last(where: { $0.claim.until > last.latestEnd })?.claim
            {
                (earlier.after, earlier.since) = (last.until, last.latestEnd)
                kept.append((earlier, true))
            }
        }
        for claim in claims {
            resume(until: claim.after ?? claim.since - RoleTracker.pollInterval)
            if let leader = kept.last?.claim, claim.hasEnded, claim.until < leader.until {
                let state = states.state(at: claim.since)
                if state.isAwake(leader.member), !state.lacksMajority(leader.member, among: members)
                {
                    continue
                }
            }
            kept.append((claim, false))
        }
        resume(until: .max)
        return kept
    }

    private init(
        _ name: String,
        members: [String],
        kept: [KeptClaim],
        unanswered: [Range<Int64>],
        _ states: ClusterStates,
        until end: Int64
    ) {
        self.name = name
        let claims = kept.map(\.claim)
        var earliest = Int64.min
        for (index, old) in claims.enumerated() {
            let new = claims[(index + 1)...].first
            let stop = new?.since ?? end
            guard new != nil || old.hasEnded, old.since <= stop else { continue }
            // A claimant that is cut off can keep its role until long after it is replaced.
            let cuts = states.periods(within: old.since..<stop) { state in
                state.cluster.silent.contains { $0.names.contains(old.member) }
            }
            let lastCut = cuts.last.flatMap { $0.upperBound > min(old.until, stop) - 1 ? $0 : nil }
            let stills = states.periods(within: min(old.until, stop)..<stop) {
                !$0.isAwake(old.member)
            }
            let isStopped = stills.first.map { $0.lowerBound <= old.before ?? .max } ?? false
            let lastSeen = isStopped ? stills[0].lowerBound : min(old.until, new?.after ?? stop)
            let time = min(max(earliest, lastCut?.lowerBound ?? lastSeen), lastSeen, stop)..<stop
            guard time.lowerBound >= earliest else { continue }
            earliest = stop
            if let new, kept[index + 1].isResumed {
                // No poll shows whether it has led again, or never stopped.
                var vacancy = Self.doubt(about: new, during: time)
                vacancy.election.interimClaims = 1
                self.vacancies.append(vacancy)
                continue
            }
            let loss = isStopped ? lastSeen : old.latestEnd
            let promotion = new.map { $0.after ?? $0.since - RoleTracker.pollInterval } ?? stop
            let denied = unanswered.gaps(in: min(loss, promotion)..<promotion)
            let isSameTerm = new?.member == old.member && new?.term == old.term
            let election = Election(
                oldLeader: old.member,
                newLeader: new?.member,
                term: new?.term,
                isSameTerm: isSameTerm,
                reusesTerm: false,
                time: time,
                error: RoleClaims.resolution
            )
            self.vacancies.append(
                Vacancy(election: election, start: time.lowerBound, claimed: denied.gaps(in: time))
            )
        }
        let known = self.vacancies.map(\.election.time).merged
        for (index, claim) in claims.enumerated() {
            let next = claims[(index + 1)...].first?.since ?? end
            let stop = claim.hasEnded ? min(claim.until, next) : next
            let cuts = states.periods(within: claim.since..<max(claim.since, stop)) {
                $0.isInMinority(claim.member, among: members)
            }
            self.vacancies += cuts.flatMap(known.gaps).map { Self.doubt(about: claim, during: $0) }
        }
        self.vacancies.sort { $0.start < $1.start }
    }

    /// A claimant that is cut off from most of its peers may not lead, although it keeps its role.
    private static func doubt(about claim: LeaderClaim, during time: Range<Int64>) -> Vacancy {
        let election = Election(
            oldLeader: claim.member,
            newLeader: claim.member,
            term: claim.term,
            isSameTerm: true,
            reusesTerm: false,
            time: time,
            error: RoleClaims.resolution
        )
        return Vacancy(election: election, start: time.lowerBound, claimed: [time])
    }
}

extension LeaderClaim {
    /// The end of the first poll without it, if it has ended.
    fileprivate var latestEnd: Int64 { self.before ?? self.until + RoleTracker.pollInterval }
}
