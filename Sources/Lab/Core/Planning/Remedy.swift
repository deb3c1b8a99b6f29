/// The goals that repair a cluster with the least loss, and that work in its present state.
package struct Remedy: Sendable, Hashable {
    /// What the operator must do about the voters that are not in the record, because the lab cannot.
    package enum Preparation: Sendable {
        /// They keep the lab from changing the members.
        case removeUnrecordedVoters
        /// They may be part of a quorum. The lab cannot see that they have stopped, so the goals are forced.
        case stopUnrecordedVoters
    }

    package let preparation: Preparation?
    /// In the order in which to reach them.
    package let goals: [ClusterGoal]

    package init(_ goals: [ClusterGoal], after preparation: Preparation? = nil) {
        self.goals = goals
        self.preparation = preparation
    }

    static let startAll = Remedy([.startAll(includingStopped: true)])

    static func forRefusal(
        of goal: ClusterGoal,
        _ reason: PlanRefusal.Reason,
        in cluster: ObservedCluster
    ) -> Remedy? {
        switch (reason, goal) {
        case (.loss, _): return self.forLoss(in: cluster)
        case (.newerLog, _): return self.withoutQuorum(in: cluster)
        case (.quorum(_, let shortfall), _) where !shortfall.absent.isEmpty: return .startAll
        case (.absentVoter(_?), _): return .startAll
        case (.newerWrites, _) where cluster.survivors.contains(where: { !$0.service.serves }):
            return .startAll
        case (.needsConsent, .stop(let names, _)): return Remedy([.stop(names, hasConsent: true)])
        case (.needsConsent, .restart(let names, _)):
            return Remedy([.restart(names, .ifUnavoidable)])
        case (.lostHosts(let names), .restore(let source, _))
        where names.count < cluster.members.count:
            return Remedy([.restore(source, isForced: true)])
        case (.unrecordedQuorum, .restore(.backup, _)):
            return Remedy([.restore(.backup, isForced: true)], after: .stopUnrecordedVoters)
        // A forced restore compares no logs, so the remedy must choose the survivors.
        case (.unrecordedQuorum, _): return self.withoutQuorum(in: cluster)
        default: return nil
        }
    }

    /// The remedy for lost hosts and lost data; nil if nothing is lost, or nothing works before ssh does.
    package static func forLoss(in cluster: ObservedCluster) -> Remedy? {
        let lost = cluster.members.filter(\.isLost).map(\.name)
        let empty = cluster.members.filter(\.lacksData).map(\.name)
        guard cluster.members.contains(where: { $0.isHostReachable && $0.role != .dependency }),
            let first = (lost + empty).first
        else { return nil }
        let serving = cluster.servingVoters(besides: [])
        let absent = cluster.voters.map(\.name).filter { !serving.contains($0) }
        let isIntact = cluster.hasRoom(toLose: absent + empty)
        if !cluster.unrecordedVoters.isEmpty, cluster.mayServe, isIntact {
            return Remedy([], after: .removeUnrecordedVoters)
        }
        // Members that serve on from deleted files still make a quorum.
        if lost.isEmpty, absent.isEmpty, cluster.hasRoom(toLose: [first]) {
            return Remedy([.changeMembers(.replace(first), isForced: false)])
        }
        let remaining = cluster.voters.count { !$0.isLost && !$0.lacksData }
        guard cluster.isMajority(remaining) else { return self.withoutQuorum(in: cluster) }
        // The store accepts a member only while all the others are connected.
        let changes: [MembershipChange] =
            lost.isEmpty
            ? empty.dropFirst().map { .remove($0) } + [.replace(first)] : lost.map { .remove($0) }
        let stopped = cluster.survivors.filter { $0.process == .absent }.map(\.name)
        let needsAll = lost.isEmpty || !cluster.isMajority(serving.count)
        let start: [ClusterGoal] = needsAll && !stopped.isEmpty ? [.start(stopped)] : []
        // Voters that are not in the record must go first, for which the refusal of that start has the advice.
        if !start.isEmpty, !cluster.unrecordedVoters.isEmpty { return .startAll }
        return Remedy(start + changes.map { .changeMembers($0, isForced: false) })
    }

    /// The remedy if the quorum will never return; nil while a member answers that the lab could not stop.
    ///
    /// Such members could go on as a second cluster.
    package static func withoutQuorum(in cluster: ObservedCluster) -> Remedy? {
        guard cluster.membersBeyondControl.isEmpty else { return nil }
        let survivors = cluster.newestSurvivors
        let source: RestoreSource = survivors.isEmpty ? .backup : .survivors(survivors)
        let hasStarted = cluster.unrecordedVoters.contains { $0 != .down }
        let leavesOutLog = source != .backup && cluster.survivors.contains { $0.logDamage != nil }
        let isForced = hasStarted || leavesOutLog || cluster.members.contains(where: \.isLost)
        return Remedy(
            [.restore(source, isForced: isForced)],
            after: hasStarted ? .stopUnrecordedVoters : nil
        )
    }
}

extension ObservedCluster {
    /// The survivor with the newest log, or all while a log is unread, and then the likeliest first.
    ///
    /// Those with damaged logs do not count.
    fileprivate var newestSurvivors: [String] {
        let intact = self.survivors.filter { $0.logDamage == nil }
        let ranked = intact.sorted { $0.rankAsSurvivor > $1.rankAsSurvivor }
        let entries = ranked.compactMap(\.lastEntry)
        guard entries.count == ranked.count,
            let newest = ranked.first(where: { $0.lastEntry == entries.max() })
        else { return ranked.map(\.name) }
        return [newest.name]
    }

    /// The members that answer, although ssh does not reach their hosts.
    package var membersBeyondControl: [String] {
        self.members.filter { !$0.isHostReachable && !$0.isLost }.map(\.name)
    }

    /// Whether there is a quorum for that, or will be once all recorded voters run.
    package var canRemoveUnrecordedVoters: Bool {
        let started = self.unrecordedVoters.count { $0 != .down }
        // A leader that has just lost its quorum still claims to serve.
        let hasQuorum =
            self.members.contains(where: \.service.serves)
            && self.isMajority(self.voters.count + started)
        return hasQuorum || self.isMajority(self.voters.count)
    }
}

extension ObservedCluster.Member {
    fileprivate var rankAsSurvivor: (UInt64, Int) { (self.logIndex, self.hasProcess ? 1 : 0) }
}
