/// Too few voters for a quorum.
package struct QuorumShortfall: Sendable, Hashable {
    package let available: Int
    package let voters: Int
    /// The recorded voters that do not serve, apart from those that the change concerns.
    package let absent: [String]
}

/// The rules that every change of a cluster obeys.
extension ObservedCluster {
    private var voterCount: Int { self.voters.count + self.unrecordedVoters.count }

    package func isMajority(_ count: Int) -> Bool { count * 2 > self.voterCount }

    /// The voters that are seen to serve, apart from some.
    package func servingVoters(besides names: [String]) -> [String] {
        self.voters.filter { $0.service.serves && !names.contains($0.name) }.map(\.name)
    }

    /// The quorum rule: a majority of all voters must be seen to serve without these members.
    ///
    /// Where a majority may not suffice, all other voters must serve.
    ///
    /// - Returns: Nil if the rule is met.
    package func shortfall(without names: [String]) -> QuorumShortfall? {
        let available = self.servingVoters(besides: names).count
        let absent = self.voters.filter { !$0.service.serves && !names.contains($0.name) }
        if self.needsOnlyMajority ? self.isMajority(available) : absent.isEmpty { return nil }
        return QuorumShortfall(
            available: available,
            voters: self.voterCount,
            absent: absent.map(\.name)
        )
    }

    /// Whether the recorded voters would have a quorum without these members if all others were healthy.
    package func hasRoom(toLose names: [String]) -> Bool {
        var healthy = self
        (healthy.members, healthy.unrecordedVoters) = (self.voters.map { Member($0.name) }, [])
        return healthy.shortfall(without: names) == nil
    }

    /// Whether clients may be served now, and may no longer be once these members have stopped.
    func risksQuorum(stopping names: [String]) -> Bool {
        let stopped = self.voters.filter { names.contains($0.name) }.map(\.service)
        let all = self.voters.map(\.service) + self.unrecordedVoters
        let mayHaveQuorum =
            !self.needsOnlyMajority || all.contains(where: \.serves)
            || self.isMajority(all.count { $0 != .down })
        return mayHaveQuorum && stopped.contains { $0 != .down }
            && self.shortfall(without: names) != nil
    }

    /// Whether the voters that have a process would suffice without these members, once they serve.
    func mayRegainQuorum(without names: [String]) -> Bool {
        var later = self
        later.change(self.voters.map(\.name)) {
            $0.service = $0.process == .absent ? .down : .follower
        }
        return later.shortfall(without: names) == nil
    }

    /// The reason why the cluster could not serve during or after a change of its members; nil if it can.
    func obstacle(to change: MembershipChange) -> PlanRefusal.Reason? {
        let name = change.member
        var next = self
        switch change {
        case .add(_, isLearner: true): return self.obstacleToJoining(name)
        case .add: next.members.append(Member(name))
        case .promote: next.change([name]) { $0.role = .voter }
        case .remove: next.members.removeAll { $0.name == name }
        case .replace: break
        }
        // A member that joins counts as a voter before it can vote.
        let joins = change != .promote(name) && change != .remove(name)
        if let shortfall = next.shortfall(without: joins ? [name] : []) {
            return .quorum(member: name, shortfall)
        }
        // Members serve on from deleted files, but keep no copy of the data that is about to go.
        if self[name]?.lacksData == false, change != .promote(name) {
            next.change(self.members.filter(\.lacksData).map(\.name)) { $0.service = .down }
            if next.shortfall(without: joins ? [name] : []) != nil { return .loss }
        }
        return joins ? self.obstacleToJoining(name) : nil
    }

    private func obstacleToJoining(_ name: String) -> PlanRefusal.Reason? {
        if let voter = self.voters.first(where: { !$0.service.serves && $0.name != name }) {
            return .absentVoter(voter.name)
        }
        return self.unrecordedVoters.contains(.down) ? .absentVoter(nil) : nil
    }

    /// Whether the voters that are not in the record, which the lab cannot stop, could be a quorum by themselves.
    package var mayHaveUnrecordedQuorum: Bool {
        self.isMajority(self.unrecordedVoters.count { $0 != .down })
    }

    /// Whether the voters may accept writes now.
    var mayServe: Bool {
        let all = self.voters.map(\.service) + self.unrecordedVoters
        // A member goes on claiming a leader for a moment after the others have stopped.
        let hasClaim = all.contains(where: \.serves)
        return self.isMajority(all.count { hasClaim ? $0 != .down : $0 == .unknown })
    }

    /// The reason why a restore could leave two clusters, or lose more than it must; nil if there is none.
    func obstacleToRestoring(from source: RestoreSource, isForced: Bool) -> PlanRefusal.Reason? {
        if let name = self.membersBeyondControl.first { return .secondCluster(member: name) }
        if self.mayHaveUnrecordedQuorum, !isForced { return .unrecordedQuorum }
        let lost = self.members.filter(\.isLost).map(\.name)
        // This comes before the lost hosts, whose remedy is to force the restore.
        if case .survivors(let names) = source, !isForced, let newer = self.newerLog(than: names) {
            return newer
        }
        if !lost.isEmpty, !isForced || lost.count == self.members.count {
            return .lostHosts(members: lost)
        }
        guard case .survivors(let names) = source else { return nil }
        let hasFiles = names.allSatisfy { self[$0].map { !$0.lacksData && !$0.isLost } ?? false }
        guard hasFiles else { return .loss }
        return self.mayServe && !isForced ? .newerWrites : nil
    }

    /// The voters whose files the lab can fetch.
    package var survivors: [Member] { self.voters.filter { $0.isHostReachable && !$0.lacksData } }

    /// The reason why these members may not have the newest data that is left.
    ///
    /// Nil while the others may accept writes, because their logs then prove nothing.
    private func newerLog(than names: [String]) -> PlanRefusal.Reason? {
        var reachable = self
        reachable.change(self.members.filter(\.isLost).map(\.name)) { $0.service = .down }
        let chosen = self.survivors.filter { names.contains($0.name) }
        guard !reachable.mayServe, chosen.count == names.count else { return nil }
        let others = self.survivors.filter { !names.contains($0.name) }
        var damage: [String: String] = [:]
        for member in self.survivors { damage[member.name] = member.logDamage }
        let own = chosen.compactMap(\.lastEntry).max()
        if let own, let newest = others.compactMap(\.lastEntry).max(), newest > own,
            let member = others.first(where: { $0.lastEntry == newest })
        {
            return .newerLog(member: member.name, ends: own..<newest, damage: damage)
        }
        let unread = others.first { own == nil || $0.lastEntry == nil }
        return unread.map { .newerLog(member: $0.name, ends: nil, damage: damage) }
    }

    /// The order in which to stop members: first those that do not serve, and the leader last.
    ///
    /// The former may serve again when the others stop, and there is only one election.
    package func stoppingOrder(of names: [String]) -> [String] {
        let leaders = names.filter { self[$0]?.service == .leader }
        let followers = names.filter { self[$0]?.service == .follower }
        return names.filter { self[$0]?.service.serves != true } + followers + leaders
    }
}

extension ObservedCluster.Member {
    /// The reason why it must not get a new process; nil if it may.
    ///
    /// Under its old identity, an empty member could vote for a leader that lacks acknowledged writes.
    func obstacleToStarting(isForced: Bool) -> PlanRefusal.Reason? {
        if self.lacksData { return .loss }
        return self.hasUnfitRelease && !isForced ? .unfitRelease(member: self.name) : nil
    }
}
