/// The operation that repairs a cluster with the least loss, and that works in its present state.
package enum Remedy: Sendable, Hashable {
    case remove([String])
    /// The store accepts a member only while all the others are connected, so further ones are removed first.
    case replace(String, afterRemoving: [String])
    /// It loses the writes that all survivors lack, and with `dropsLostHosts` also the members on lost hosts.
    ///
    /// Only their files show which survivor is the newest. The first is the likeliest.
    case forceNewCluster(survivors: [String], dropsLostHosts: Bool)
    case restoreBackup
    /// The voters that are not in the record keep the lab from changing the members.
    case removeUnrecordedVoters
    /// Such voters may be part of a quorum. The lab cannot see that they have stopped, so the next remedy is forced.
    indirect case stopUnrecordedVoters(before: Remedy)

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
            return .removeUnrecordedVoters
        }
        // Members that serve on from deleted files still make a quorum.
        if lost.isEmpty, absent.isEmpty, cluster.hasRoom(toLose: [first]) {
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
            .sorted { $0.rankAsSurvivor > $1.rankAsSurvivor }.map(\.name)
        let hasLostHost = cluster.members.contains(where: \.isLost)
        let remedy: Remedy =
            survivors.isEmpty
            ? .restoreBackup : .forceNewCluster(survivors: survivors, dropsLostHosts: hasLostHost)
        let hasStarted = cluster.unrecordedVoters.contains { $0 != .down }
        return hasStarted ? .stopUnrecordedVoters(before: remedy) : remedy
    }

    /// The stopped voters that must be started before this remedy is accepted.
    package func membersToStart(in cluster: ObservedCluster) -> [String] {
        switch self {
        case .remove where cluster.isMajority(cluster.servingVoters(besides: []).count): []
        case .remove, .replace:
            cluster.voters.filter { $0.process == .absent && $0.isHostReachable && !$0.lacksData }
                .map(\.name)
        case .forceNewCluster, .restoreBackup, .removeUnrecordedVoters, .stopUnrecordedVoters: []
        }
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
