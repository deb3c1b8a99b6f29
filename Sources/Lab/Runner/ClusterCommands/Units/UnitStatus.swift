import ClusterModel
import Clusters
import Faults
import Launchers
import Platform
package import Supervision

/// The part of a status that comes from the hosts' systemd and disks, and not from the supervisor.
struct UnitStatus: Sendable {
    let cluster: ResolvedCluster
    let hosts: [HostComparison]
    /// The members of an installed or remote cluster that had data, and have none now.
    let membersWithoutData: [String]

    /// For `isBrief`, see `HostComparison.all`.
    init(of directory: ClusterDirectory, isBrief: Bool = true) async throws {
        guard let cluster = try directory.cluster() else {
            throw ControlError("cluster \(directory.name) was deleted")
        }
        self.cluster = cluster
        self.hosts = try await HostComparison.all(of: cluster, isBrief: isBrief)
        let empty = self.hosts.flatMap(\.emptyMembers)
        if cluster.protectsData, self.hosts.allSatisfy({ $0.failure == nil }),
            cluster.hasQuorum(without: empty)
        {
            try Files.remove(directory.firstStartPath)
        }
        let hadData = cluster.protectsData && !Files.exists(directory.firstStartPath)
        self.membersWithoutData = hadData ? empty : []
    }

    /// The members whose hosts cannot be reached.
    var lostMembers: [ResolvedMember] {
        self.cluster.members.filter { self.hosts.lostHosts.contains($0.host) }
    }

    /// A sentence about the members that cannot be started, with a remedy; nil if there are none.
    var loss: String? {
        let (empty, lost) = (self.membersWithoutData, self.lostMembers)
        let missing = "the data of \(empty.joined(separator: ", ")) is missing"
        if !lost.isEmpty {
            let hosts = Set(lost.map(\.host)).sorted()
            let advice = self.cluster.adviceForLoss(of: hosts, besides: empty)
            let more = empty.isEmpty ? "" : ", and \(missing)"
            return "cannot reach \(hosts.joined(separator: ", "))\(more); \(advice)"
        }
        guard !empty.isEmpty else { return nil }
        // Under its old identity, an empty member could vote for a leader that lacks acknowledged writes.
        return
            "\(missing); mount its disk, correct its place in the cluster file, or \(self.cluster.adviceForLostData(of: empty))"
    }

    /// The supervisor's status with the warnings of the hosts.
    func added(to status: ClusterStatus) -> ClusterStatus {
        guard self.cluster.hasLastingUnits else { return status }
        var status = status
        let backups = self.hosts.flatMap(\.backupWarnings)
        status.backupWarning = backups.isEmpty ? nil : backups.joined(separator: "\n")
        // An operation changes units and data step by step, so their differences mean nothing yet.
        if status.activeFaults.contains(where: { $0.fault.operation != nil }) { return status }
        if let pending = self.cluster.pendingOperation {
            status.unitWarnings = [
                "\(pending.fault) is unfinished; complete it with tern up \(self.cluster.name)"
            ]
        } else if let problem = self.hosts.outdatedRecord {
            status.unitWarnings = [problem]
        } else {
            status.unitWarnings =
                self.hosts.flatMap(\.unitWarnings) + [self.loss].compactMap(\.self)
        }
        return status
    }
}

extension ClusterDirectory {
    /// What `tern status` shows.
    package func fullStatus() async throws -> ClusterStatus {
        let client = try await self.runningClient()
        let units = try await UnitStatus(of: self)
        try await client.noteLostHosts(of: units)
        return units.added(to: try await client.status())
    }
}

extension ControlClient {
    /// Has the supervisor notice the hosts that have just gone or returned.
    func noteLostHosts(of units: UnitStatus) async throws {
        guard !units.hosts.isEmpty else { return }
        let noticed = try await self.status().processes.filter { $0.hostProblem != nil }
        guard noticed.map(\.member) != units.lostMembers.map(\.name) else { return }
        // A supervisor of an earlier release refuses this, and notices them a few seconds later.
        _ = try? await self.send(.lostHosts(units.hosts.lostHosts))
    }
}
