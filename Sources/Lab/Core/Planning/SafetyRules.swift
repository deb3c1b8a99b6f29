/// Too few voters for a quorum.
package struct QuorumShortfall: Sendable, Hashable {
    package let available: Int
    package let voters: Int
}

/// The rules that every change of a cluster obeys.
extension ObservedCluster {
    private var voterCount: Int { self.voters.count + self.unrecordedVoters.count }

    func isMajority(_ count: Int) -> Bool { count * 2 > self.voterCount }

    /// The voters that are seen to serve, apart from some.
    package func servingVoters(besides names: [String]) -> [String] {
        self.voters.filter { $0.service.serves && !names.contains($0.name) }.map(\.name)
    }

    /// The quorum rule: a majority of all voters must be seen to serve without these members.
    ///
    /// - Returns: Nil if the rule is met.
    package func shortfall(without names: [String]) -> QuorumShortfall? {
        let available = self.servingVoters(besides: names).count
        guard !self.isMajority(available) else { return nil }
        return QuorumShortfall(available: available, voters: self.voterCount)
    }

    /// Whether the recorded voters would have a quorum without these members if all others were healthy.
    package func hasRoom(toLose names: [String]) -> Bool {
        ObservedCluster(self.voters.map { Member($0.name) }).shortfall(without: names) == nil
    }

    /// Whether clients may be served now, and may no longer be once these members have stopped.
    func risksQuorum(stopping names: [String]) -> Bool {
        let stopped = self.voters.filter { names.contains($0.name) }.map(\.service)
        let all = self.voters.map(\.service) + self.unrecordedVoters
        let mayHaveQuorum =
            all.contains(where: \.serves) || self.isMajority(all.count { $0 != .down })
        return mayHaveQuorum && stopped.contains { $0 != .down }
            && self.shortfall(without: names) != nil
    }

    /// Whether the voters that have a process would suffice without these members, once they serve.
    func mayRegainQuorum(without names: [String]) -> Bool {
        self.isMajority(self.voters.count { $0.process != .absent && !names.contains($0.name) })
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
    func obstacleToStarting(isForced: Bool) -> PlanRefusal? {
        if self.lacksData { return .loss }
        return self.hasUnfitRelease && !isForced ? .unfitRelease(member: self.name) : nil
    }
}
