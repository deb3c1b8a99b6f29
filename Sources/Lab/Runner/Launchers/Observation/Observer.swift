package import ClusterModel
package import Faults
import Platform
import Synchronization

package struct LeaderChange: Codable, Hashable, Sendable {
    /// When it was seen, monotonic nanoseconds.
    package var time: Int64
    /// The leader; empty while there is none.
    package var member: String
    /// The leader's term; without a leader, the highest term of any member.
    package var term: UInt64
    /// For roles, the term that the leader reported.
    package var systemTerm: Int64?
    /// For roles, the longest time by which the change can precede `time`.
    package var lag: Int64?
    /// See `RoleTracker.mayBeStale`.
    package var mayBeStale: Bool?

    /// True if `term` numbers the leaders of a system; otherwise nil.
    var isFromRoles: Bool?

    /// The term to show; nil if the members report none.
    package var reportedTerm: Int64? {
        self.isFromRoles == nil ? Int64(clamping: self.term) : self.systemTerm
    }

    package init(time: Int64, member: String, term: UInt64) {
        self.time = time
        self.member = member
        self.term = term
    }
}

/// A member that was down or behind has applied all that the leader had committed.
package struct CatchUp: Codable, Hashable, Sendable {
    /// Monotonic nanoseconds.
    package var time: Int64
    package var member: String
}

/// Asks every member, all the time, who leads and how far it is.
///
/// Members are asked where their process really listens, not through the lab's proxies, so that a
/// cut link blinds the members and not the observer.
package final class Observer: Sendable {
    /// One question to a member; answers with an unreachable observation rather than throwing.
    package typealias Probe = @Sendable (ResolvedMember) async -> MemberObservation

    private struct State {
        var observations: [String: MemberObservation] = [:]
        var leader = LeaderChange(time: 0, member: "", term: 0)
        var tracker: LeaderTracker
        /// Replaces the tracker for a system.
        var roles: RoleTracker?
        /// The trackers of a system's further services.
        var otherRoles: [String: RoleTracker] = [:]
        var claims = ClaimTracker()
        var clusterID: UInt64?
        var delays = DelayLog()
        var members: [ResolvedMember]
        var tasks: [String: Task<Void, Never>] = [:]
        var catchUp = CatchUpTracker()
        var stopping: Set<String> = []
    }

    private let interval: Duration
    private let probe: Probe
    /// The service of a system that `leader` refers to.
    private let mainService: String?
    /// The services with several leaders, whose roles are shown but not followed.
    private let shardedServices: Set<String>
    private let claimBroadcast = Broadcast<ClaimTracker.Report>()
    private let digestBroadcast = Broadcast<(StateDigest, time: Int64)>()
    private let defectBroadcast = Broadcast<(member: String, defect: String)>()
    private let state: Mutex<State>
    private let broadcast = Broadcast<LeaderChange>()
    private let catchUpBroadcast = Broadcast<CatchUp>()

    /// An observer that will ask each of the members every `interval`.
    package init(
        members: [ResolvedMember],
        interval: Duration = .nanoseconds(LeaderTracker.pollInterval),
        tracksRoles: Bool = false,
        mainService: String? = nil,
        shardedServices: Set<String> = [],
        probe: @escaping Probe
    ) {
        self.interval = interval
        self.probe = probe
        self.mainService = mainService
        self.shardedServices = shardedServices
        self.state = Mutex(
            State(
                tracker: LeaderTracker(members: members.map(\.name)),
                roles: tracksRoles ? RoleTracker() : nil,
                members: members
            )
        )
    }

    package func start() {
        self.state.withLock { state in
            for member in state.members where state.tasks[member.name] == nil {
                state.tasks[member.name] = Task {
                    while !Task.isCancelled {
                        let start = MonotonicClock.now()
                        self.take(await self.probe(member), askedAt: start)
                        await self.rest(after: member)
                    }
                }
            }
        }
    }

    /// Adopts a changed roster, and starts polling its members.
    package func follow(_ members: [ResolvedMember]) {
        self.state.withLock { state in
            let names = members.map(\.name)
            let now = MonotonicClock.now()
            for member in state.members where !names.contains(member.name) {
                let name = member.name
                state.tasks.removeValue(forKey: name)?.cancel()
                state.observations[name] = nil
                state.roles?.take(.down, from: name)
                self.trackClaim(.down, of: member, start: now, end: now, in: &state)
            }
            state.members = members
            state.tracker.follow(names)
        }
        self.start()
    }

    /// Notes that a member's process was asked to stop, or has exited.
    ///
    /// A member that stops closes its client port first, and can lead for seconds after that.
    package func note(_ member: String, isStopping: Bool) {
        self.state.withLock {
            if isStopping { $0.stopping.insert(member) } else { $0.stopping.remove(member) }
        }
    }

    /// Forgets the cluster ID, terms and indexes.
    ///
    /// Call it while all members are down for a restore.
    package func reset() {
        self.state.withLock { state in
            state.observations = [:]
            state.clusterID = nil
            state.tracker = LeaderTracker(members: state.members.map(\.name))
            state.catchUp = CatchUpTracker()
        }
    }

    /// Waits until a member is to be asked again, and notes by how much that was too long.
    private func rest(after member: ResolvedMember) async {
        let start = MonotonicClock.now()
        guard (try? await Task.sleep(for: self.interval)) != nil else { return }
        let now = MonotonicClock.now()
        let late = now - start - Int64(self.interval / .nanoseconds(1))
        self.state.withLock { $0.delays.note(late, at: now, of: "observer of \(member.name)") }
    }

    /// Stops asking, and returns when nobody is being asked any more.
    package func stop() async {
        let tasks = self.state.withLock { state in
            defer { state.tasks = [:] }
            return Array(state.tasks.values)
        }
        for task in tasks { task.cancel() }
        for task in tasks { await task.value }
        self.claimBroadcast.finish()
        self.digestBroadcast.finish()
        self.defectBroadcast.finish()
        self.catchUpBroadcast.finish()
        self.broadcast.finish()
    }

    /// What each member last said, in the order of the cluster file; members never asked are absent.
    package var observations: [MemberObservation] {
        self.state.withLock { state in
            state.members.compactMap { state.observations[$0.name] }
        }
    }

    /// The last answers, divided by the cluster that they are of.
    package var census: ClusterCensus {
        self.state.withLock { self.census(of: $0) }
    }

    private func census(of state: State) -> ClusterCensus {
        ClusterCensus(
            state.members.compactMap { state.observations[$0.name] },
            previous: state.clusterID
        )
    }

    package func observation(of member: String) -> MemberObservation? {
        self.state.withLock { $0.observations[member] }
    }

    /// How late members were asked, which makes a new leader look late.
    package var delays: [LabDelay] { self.state.withLock { $0.delays.delays } }

    package var leader: LeaderChange {
        self.state.withLock { $0.leader }
    }

    package var tracksRoles: Bool { self.state.withLock { $0.roles != nil } }

    /// Every change of leader or term from now on.
    package func leaderChanges() -> AsyncStream<LeaderChange> {
        self.broadcast.listen()
    }

    /// The reports of `ClaimTracker` from now on.
    package func claims() -> AsyncStream<ClaimTracker.Report> { self.claimBroadcast.listen() }

    /// Each digest from now on that differs from its member's last answer.
    package func digests() -> AsyncStream<(StateDigest, time: Int64)> {
        self.digestBroadcast.listen()
    }

    /// The `clientDefect` of each poll from now on.
    package func clientDefects() -> AsyncStream<(member: String, defect: String)> {
        self.defectBroadcast.listen()
    }

    /// The leader of a service of a system; nil if it has none.
    package func leader(of service: String) -> String? {
        self.state.withLock {
            service == self.mainService ? $0.roles?.leader : $0.otherRoles[service]?.leader
        }
    }

    /// Every member that catches up from this call on.
    package func catchUps() -> AsyncStream<CatchUp> {
        self.catchUpBroadcast.listen()
    }

    private func take(_ observation: MemberObservation, askedAt start: Int64) {
        if let defect = observation.clientDefect {
            self.defectBroadcast.send((member: observation.member, defect: defect))
        }
        self.trackLeader(observation, askedAt: start)
        if self.state.withLock({ Self.hasCaughtUp(observation, &$0) }) {
            self.catchUpBroadcast.send(CatchUp(time: observation.time, member: observation.member))
        }
    }

    private static func hasCaughtUp(_ observation: MemberObservation, _ state: inout State) -> Bool
    {
        guard state.roles == nil, observation.isReachable, observation.clusterID == state.clusterID,
            let leader = state.observations[state.leader.member],
            observation.leaderID == leader.memberID, observation.term == leader.term
        else {
            state.catchUp.lost(observation.member)
            return false
        }
        if observation.claimsToLead {
            state.catchUp.leaderCommitted(observation.raftIndex, at: observation.time)
        }
        return state.catchUp.applied(
            observation.appliedIndex,
            by: observation.member,
            at: observation.time
        )
    }

    private func trackLeader(_ observation: MemberObservation, askedAt start: Int64) {
        self.state.withLock { state in
            guard let member = state.members.first(where: { $0.name == observation.member }) else {
                return
            }
            var observation = observation
            // Who a silent member is does not change; others may still name it as the leader.
            if !observation.isReachable {
                observation.memberID = state.observations[observation.member]?.memberID ?? 0
                observation.clusterID = state.observations[observation.member]?.clusterID
            }
            let previous = state.observations.updateValue(observation, forKey: observation.member)
            if let digest = observation.digest, digest != previous?.digest {
                self.digestBroadcast.send((digest, time: observation.time))
            }
            if let previous, let old = previous.process, let new = observation.process, old != new {
                self.trackRole(.down, of: member, askedAt: nil, in: &state)
                self.trackClaim(.down, of: member, start: previous.time, end: start, in: &state)
            }
            if state.stopping.contains(observation.member) { observation.isRefused = false }
            let census = self.census(of: state)
            var news = [observation]
            if census.clusterID != state.clusterID {
                // Another cluster has terms of its own.
                state.clusterID = census.clusterID
                state.tracker = LeaderTracker(members: state.members.map(\.name))
                news = census.own + census.foreign
            }
            for new in news { state.tracker.take(Self.answer(new, in: census), from: new.member) }
            var followed = observation
            if self.shardedServices.contains(member.service ?? "") { followed.role = nil }
            self.trackRole(Self.role(in: followed), of: member, askedAt: start, in: &state)
            let roles =
                member.service == self.mainService
                ? state.roles : member.service.flatMap { state.otherRoles[$0] }
            let claim = roles.map(followed.systemClaim) ?? observation.storeClaim
            self.trackClaim(
                census.foreign.contains(observation) ? .down : claim,
                of: member,
                start: start,
                end: observation.time,
                in: &state
            )
            var leader = LeaderChange(
                time: MonotonicClock.now(),
                member: state.roles?.leader ?? state.tracker.leader ?? "",
                term: state.roles?.term ?? state.tracker.term
            )
            if state.roles != nil { leader.isFromRoles = true }
            leader.systemTerm = state.roles?.systemTerm
            let old = state.leader
            guard
                (leader.member, leader.term) != (old.member, old.term)
                    || leader.systemTerm != old.systemTerm
            else { return }
            if let earliest = state.roles?.changedAfter { leader.lag = leader.time - earliest }
            if !leader.member.isEmpty { leader.mayBeStale = state.roles?.mayBeStale }
            state.leader = leader
            // Under the lock, so that a change cannot overtake the one before it.
            self.broadcast.send(leader)
        }
    }

    private func trackClaim(
        _ answer: ClaimTracker.Answer,
        of member: ResolvedMember,
        start: Int64,
        end: Int64,
        in state: inout State
    ) {
        let service = member.service ?? ""
        state.claims.take(answer, from: member.name, of: service, start: start, end: end)
            .forEach(self.claimBroadcast.send)
    }

    private func trackRole(
        _ answer: RoleTracker.Answer,
        of member: ResolvedMember,
        askedAt start: Int64?,
        in state: inout State
    ) {
        if member.service == self.mainService {
            state.roles?.take(answer, from: member.name, askedAt: start)
        } else if let service = member.service {
            state.otherRoles[service, default: RoleTracker()].take(
                answer,
                from: member.name,
                askedAt: start
            )
        }
    }

    private static func role(in observation: MemberObservation) -> RoleTracker.Answer {
        if let role = observation.role { return .role(role, term: observation.systemTerm) }
        if observation.isReachable { return .unknown }
        return observation.isRefused ? .down : .silent
    }

    /// A member of another cluster is as good as down for this one.
    private static func answer(
        _ observation: MemberObservation,
        in census: ClusterCensus
    ) -> LeaderTracker.Answer {
        if observation.isRefused || census.foreign.contains(observation) { return .down }
        guard observation.isReachable else { return .silent }
        let leader = census.own.first { $0.memberID != 0 && $0.memberID == observation.leaderID }
        return .status(leader: leader?.member, term: observation.term)
    }
}
