/// The operation that repairs a cluster with the least loss, and that works in its present state.
package enum Remedy: Sendable, Hashable {
    case remove([String])
    /// The store accepts a member only while all the others are connected, so further ones are removed first.
    case replace(String, afterRemoving: [String])
    /// It loses the writes that the survivor lacks, and with `dropsLostHosts` also the members on lost hosts.
    case forceNewCluster(survivor: String, dropsLostHosts: Bool)
    case restoreBackup

    /// The remedy for lost hosts and lost data; nil if nothing is lost, or nothing works before ssh does.
    package static func forLoss(in cluster: ObservedCluster) -> Remedy? {
        let lost = cluster.members.filter(\.isLost).map(\.name)
        let empty = cluster.members.filter(\.lacksData).map(\.name)
        guard cluster.members.contains(where: { $0.isHostReachable && $0.role != .dependency }),
            let first = (lost + empty).first
        else { return nil }
        // Members that serve on from deleted files still make a quorum.
        if lost.isEmpty, cluster.voters.allSatisfy(\.service.serves),
            cluster.hasRoom(toLose: [first])
        {
            return .replace(first, afterRemoving: [])
        }
        let remaining = cluster.voters.count { !$0.isLost && !$0.lacksData }
        guard cluster.isMajority(remaining) else { return self.withoutQuorum(in: cluster) }
        return lost.isEmpty
            ? .replace(first, afterRemoving: Array(empty.dropFirst())) : .remove(lost)
    }

    /// The remedy if the quorum will never return; nil while a member answers that the lab could not stop.
    ///
    /// Such members could go on as a second cluster.
    package static func withoutQuorum(in cluster: ObservedCluster) -> Remedy? {
        guard cluster.membersBeyondControl.isEmpty else { return nil }
        let survivors = cluster.voters.filter { $0.isHostReachable && !$0.lacksData }
        let newest = survivors.max { $0.rankAsSurvivor < $1.rankAsSurvivor }
        guard let newest else { return .restoreBackup }
        return .forceNewCluster(
            survivor: newest.name,
            dropsLostHosts: cluster.members.contains(where: \.isLost)
        )
    }
}

extension ObservedCluster {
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
