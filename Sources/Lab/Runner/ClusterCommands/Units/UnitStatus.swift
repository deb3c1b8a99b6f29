import ClusterModel
import Clusters
import Faults
import Launchers
import Planning
import Platform
package import Supervision
import TLS

/// The part of a status that comes from the hosts' systemd and disks, and not from the supervisor.
struct UnitStatus: Sendable {
    let cluster: ResolvedCluster
    let hosts: [HostComparison]
    /// The members of an installed or remote cluster that had data, and have none now.
    let membersWithoutData: [String]
    private let operatorName: String
    private let cachedRecord: ClusterRecord?

    /// For `isBrief`, see `HostComparison.all`.
    ///
    /// With `changed`, the hosts are compared with that cluster instead of the recorded one.
    init(
        of directory: ClusterDirectory,
        as changed: ResolvedCluster? = nil,
        isBrief: Bool = true
    ) async throws {
        guard let cluster = try changed ?? directory.cluster() else {
            throw ControlError("cluster \(directory.name) was deleted")
        }
        self.cluster = cluster
        self.hosts = try await HostComparison.all(of: cluster, isBrief: isBrief)
        self.operatorName = directory.operatorName
        self.cachedRecord = directory.cachedRecord
        try directory.noteService(on: self.hosts)
        let hadData = directory.hasServed && cluster.protectsData
        self.membersWithoutData = hadData ? self.hosts.flatMap(\.emptyMembers) : []
    }

    /// The members whose hosts cannot be reached.
    var lostMembers: [ResolvedMember] {
        self.cluster.members.filter { self.hosts.lostHosts.contains($0.host) }
    }

    /// The members that cannot be started, for lack of their data or their hosts.
    var unusableMembers: [String] { self.membersWithoutData + self.lostMembers.map(\.name) }

    /// Whether a member runs with other settings than the record has.
    func isOutdated(_ name: String) -> Bool {
        self.hosts.contains { $0.outdatedMembers.contains(name) }
    }

    /// Whether another operator has the lock, or has written a record since this machine read one.
    var isOvertaken: Bool {
        let records = self.hosts.compactMap(\.record)
        let newest = ClusterRecord.newest(on: records, cached: self.cachedRecord)
        return self.otherOperator != nil || newest.map { $0 != self.cachedRecord } == true
    }

    private var otherOperator: String? {
        self.hosts.compactMap(\.lockHolder).first { $0 != self.operatorName }
    }

    /// A sentence if the hosts have neither the record nor the data that they had; otherwise nil.
    var deletion: String? {
        guard self.cachedRecord != nil, self.hosts.allSatisfy({ $0.record == nil }),
            self.membersWithoutData.count == self.cluster.members.count
        else { return nil }
        let name = self.cluster.name
        return
            "no host has the record or the data of cluster \(name). If a colleague has deleted it, run"
            + " tern down \(name) -v here too;"
            + " otherwise run tern restore FILE -c \(name) with a backup"
    }

    /// The facts of the hosts, together with those of the supervisor.
    func observation(with status: ClusterStatus) -> ObservedCluster {
        var observation = ObservedCluster(of: self.cluster, in: status)
        let unfit = self.cluster.members.map(\.name).filter {
            self.releaseObstacle(to: $0, in: status) != nil
        }
        observation.change(unfit) { $0.hasUnfitRelease = true }
        observation.change(self.lostMembers.map(\.name)) { $0.isHostReachable = false }
        observation.change(self.membersWithoutData) { $0.lacksData = true }
        for host in self.hosts {
            observation.change(host.outdatedMembers) { $0.settings = .outdatedWithOtherProgram }
            observation.change(host.membersToRestart) { $0.settings = .outdated }
            observation.change(host.stoppedMembers) { $0.wasStopped = true }
        }
        return observation
    }

    /// A sentence about the members that cannot be started, with a remedy; nil if there are none.
    func loss(in status: ClusterStatus) -> String? {
        self.loss(in: status, remedy: .forLoss(in: self.observation(with: status)))
    }

    func loss(in status: ClusterStatus, remedy: Remedy?) -> String? {
        let (empty, lost) = (self.membersWithoutData, self.lostMembers)
        let observation = self.observation(with: status)
        let missing = "the data of \(empty.joined(separator: ", ")) is missing"
        if !lost.isEmpty {
            let hosts = Set(lost.map(\.host)).sorted()
            let advice = self.cluster.adviceForLostHosts(in: observation, remedy: remedy)
            let more = empty.isEmpty ? "" : ", and \(missing)"
            return "cannot reach \(hosts.joined(separator: ", "))\(more); \(advice)"
        }
        guard !empty.isEmpty else { return nil }
        let advice = self.cluster.advice(for: remedy)
        return "\(missing); mount its disk, correct its place in the cluster file, or \(advice)"
    }

    /// A sentence if a member's program has been replaced with one that it could not start on; otherwise nil.
    func releaseObstacle(to name: String, in status: ClusterStatus) -> String? {
        guard let host = self.hosts.first(where: { $0.nextStores[name] != nil }),
            let next = host.nextStores[name], next.kind.has(.etcdRelease),
            let wanted = MinorVersion(next.version)
        else { return nil }
        let answers = status.members.compactMap(\.observation).filter(\.isReachable)
        guard let current = answers.compactMap({ MinorVersion($0.version) }).min() else {
            return nil
        }
        let start =
            "\(name) would start on version \(wanted) of \(next.binary) on \(host.installer.shell.name)"
        let running = host.replacedStores[name]
        switch ReleaseStep(from: current, to: wanted) {
        case .tooFar:
            return
                "\(start), but a cluster at \(current) goes up by one minor version at a time; put \(current) back"
        // A stopped member may be the last one of the cluster's version.
        case .back where running != nil:
            return "\(start), which cannot join a cluster at \(current); put \(current) back"
        case .up where running.map { ReleaseStep.needsSnapshot(from: $0, to: next) } == true:
            return "\(start) without the snapshot that it needs; put \(current) back, and run"
                + " tern upgrade @all --binary PATH -c \(self.cluster.name) with another path for \(wanted)"
        default: return nil
        }
    }

    private func releaseWarnings(in status: ClusterStatus) -> [String] {
        let replaced = self.hosts.flatMap(\.membersWithNewProgram)
        return self.cluster.members.compactMap { member in
            let restart = "tern restart \(member.name) -c \(self.cluster.name)"
            if let obstacle = self.releaseObstacle(to: member.name, in: status) { return obstacle }
            if let next = member.nextStore {
                return "\(member.name) is not yet on \(next.binary); upgrade it with \(restart)"
            }
            guard replaced.contains(member.name) else { return nil }
            return "\(member.name) changes its release at its next start; do that with \(restart)"
        }
    }

    /// The warnings that concern no single host.
    private func clusterWarnings(in status: ClusterStatus) -> [String] {
        let name = self.cluster.name
        var warnings = self.cluster.members.filter { $0.formerPeerURL != nil }.map {
            "the store does not list the new peer URL of \($0.name) yet; complete the change with tern up \(name)"
        }
        // The hosts have the client's certificate of tls: auto too.
        for path in Set(self.cluster.members.compactMap(\.client?.cert)).sorted() {
            guard let file = try? CertificateFile(path),
                let expiry = CertificateExpiry.clause(for: file, holdsAuthorities: false)
            else { continue }
            warnings.append(
                "the certificate \(path) of the lab's client \(expiry); replace that file"
            )
        }
        warnings += self.hosts.flatMap(\.stoppedMembers).map {
            "\($0) was stopped with tern stop; start it with tern start \($0) -c \(name)"
        }
        return warnings + [self.loss(in: status)].compactMap(\.self)
    }

    /// The supervisor's status with the warnings of the hosts.
    func added(to status: ClusterStatus) -> ClusterStatus {
        guard self.cluster.hasLastingUnits else { return status }
        var status = status
        let backups = self.hosts.flatMap(\.backupWarnings)
        status.backupWarning = backups.isEmpty ? nil : backups.joined(separator: "\n")
        // An operation changes units and data step by step, so their differences mean nothing yet.
        if status.activeFaults.contains(where: { $0.fault.operation != nil }) { return status }
        if let other = self.otherOperator {
            status.unitWarnings = ["\(other) is changing cluster \(self.cluster.name)"]
        } else if let pending = self.cluster.pendingOperation {
            status.unitWarnings = [
                "\(pending.fault) is unfinished; complete it with tern up \(self.cluster.name)"
            ]
        } else if let problem = self.deletion ?? self.hosts.outdatedState {
            status.unitWarnings = [problem]
        } else {
            status.unitWarnings =
                self.hosts.flatMap(\.unitWarnings) + self.releaseWarnings(in: status)
                + self.clusterWarnings(in: status)
        }
        return status
    }
}

extension ClusterDirectory {
    /// What `tern status` shows.
    package func fullStatus() async throws -> ClusterStatus {
        try await self.withReadOnlySession { client in
            let units = try await UnitStatus(of: self)
            try await client.noteLostHosts(of: units)
            return units.added(to: try await client.status())
        }
    }
}

extension ControlClient {
    /// Has the supervisor notice the hosts that have just gone or returned.
    func noteLostHosts(of units: UnitStatus) async throws {
        guard !units.hosts.isEmpty else { return }
        let noticed = try await self.status().processes.filter { $0.hostProblem != nil }
        guard noticed.map(\.member) != units.lostMembers.map(\.name) else { return }
        try await self.send(.lostHosts(units.hosts.lostHosts))
    }
}
