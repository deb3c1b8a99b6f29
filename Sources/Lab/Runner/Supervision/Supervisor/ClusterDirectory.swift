package import Launchers
package import ClusterModel
import Clusters
import FoundationEssentials
package import Platform

/// What a supervisor leaves on disk about itself, so that others find it, or clean up after it.
package struct SupervisorRecord: Codable, Hashable, Sendable {
    package var cluster: String
    package var supervisor: ProcessIdentity
    package var guardian: ProcessIdentity?
    package var members: [String: ProcessIdentity]
    /// Whether it ends together with the run that started it.
    package var isOwnedByRun: Bool
    /// When it started, in seconds since the epoch, for people.
    package var startedAt: Double
    /// The release of its program; nil up to 0.6.0.
    package var release: String?
}

package enum Supervision: Hashable, Sendable {
    case running(SupervisorRecord)
    /// That supervisor did, and ended without cleaning up: it was killed, or the machine restarted.
    case stale(SupervisorRecord)
    case none
}

/// The directory of one cluster: its definition, its units, its supervisor's traces, logs and data.
///
///     cluster.resolved.json   what is running: the resolved cluster
///     host-record.json        the last known record of an installed cluster's hosts
///     units/                  the rendered units, which the launcher executes
///     supervisor.json         who supervises it, and the members' processes
///     supervisor.lock         held by the supervisor while it lives
///     control.sock            where it answers
///     supervisor.log          what it said
///     steps.jsonl             the planner's steps, each with the observation that led to it
///     notify/                 where the members say that they are ready, and ssh's sockets
///     faults-allowed          the user's consent to faults on an installed cluster
///     first-start-pending     no member of a new installed or remote cluster has served yet
///     cleanup-pending         a host could not be reached to remove its units
///     quota-filled            the cluster has not recovered from a fault that filled its quota
///     logs/                   the members' output
///     tern-secrets/           certificates, keys and root's password, where the lab makes them
///     data/                   the members' data, unless the cluster file puts it elsewhere
package struct ClusterDirectory: Hashable, Sendable {
    /// Where it is: an absolute path.
    package let path: String

    /// The directory at `path`, whether it exists or not.
    package init(path: String) {
        self.path = path
    }

    package var clusterPath: String { "\(self.path)/\(ResolvedCluster.recordName)" }
    package var unitsPath: String { "\(self.path)/units" }
    package var logsPath: String { "\(self.path)/logs" }
    package var dataPath: String { "\(self.path)/data" }
    package var controlPath: String { "\(self.path)/\(LabState.controlName)" }
    package var supervisorLogPath: String { "\(self.path)/supervisor.log" }
    package var secretsPath: String { "\(self.path)/\(ClusterSecrets.name)" }
    var stepsPath: String { "\(self.path)/steps.jsonl" }
    var recordPath: String { "\(self.path)/supervisor.json" }
    var hostRecordPath: String { "\(self.path)/host-record.json" }
    var lockPath: String { "\(self.path)/supervisor.lock" }
    /// Exists while the units of a cluster that is down may be left on a host.
    package var cleanupPath: String { "\(self.path)/cleanup-pending" }
    /// Exists from the start of a fault that fills the quota to its recovery: the alarm outlives the supervisor.
    package var quotaAlarmPath: String { "\(self.path)/quota-filled" }
    /// Exists until a member of a new cluster is seen to have served.
    ///
    /// After that, a member without data has lost it.
    package var firstStartPath: String { "\(self.path)/first-start-pending" }
    /// Exists once the user has allowed faults on an installed cluster.
    package var consentPath: String { "\(self.path)/faults-allowed" }
    /// Names the members whose logs a failed first start has left, in a directory that the user has named.
    package var failurePath: String { "\(self.path)/tern-start-failed" }
    package var runtimePath: String { "\(self.path)/notify" }

    /// Where it can be read why a cluster did not come up.
    package var logs: [String] { [self.supervisorLogPath, self.logsPath, self.failurePath] }

    /// Everything that the lab makes in it.
    package var parts: [String] {
        [
            self.clusterPath, self.unitsPath, self.recordPath, self.lockPath, self.controlPath,
            self.runtimePath, self.dataPath, self.secretsPath, self.consentPath, self.cleanupPath,
            self.quotaAlarmPath, self.firstStartPath, self.hostRecordPath, self.stepsPath,
        ] + self.logs
    }

    /// Throws when somebody else's files are where the lab would make its own, and later delete them.
    ///
    /// Every start leaves its record or its marker, so that what lies there without either is not the lab's.
    package func checkIsOwn() throws(ControlError) {
        guard !Files.exists(self.clusterPath) else { return }
        let allowed =
            [self.dataPath, self.secretsPath] + (Files.exists(self.failurePath) ? self.logs : [])
        let places = self.parts.filter { !allowed.contains($0) }
        guard let taken = places.first(where: Files.exists) else { return }
        throw ControlError(
            "\(taken) already exists and was not created by tern up, which needs this"
                + " path; set stateDirectory to another directory, or delete it if an earlier cluster left it",
            exitCode: 64
        )
    }

    /// Removes one of the parts, except for the files that others have put into it.
    package func removeOwn(_ part: String, members: [String] = []) throws {
        guard [self.unitsPath, self.logsPath, self.dataPath].contains(part) else {
            return try Files.remove(part)
        }
        let failed = ((try? Files.readText(self.failurePath)) ?? "").split(separator: "\n").map(
            String.init
        )
        let logs = (members + failed).flatMap { ["\($0).log", "\($0).log.1"] }
        for name in (try? Files.list(part)) ?? [] {
            let log = name.replacing(/\.times$/, with: "")
            // `tern add` numbers its members, and they may have been removed since.
            let isLog = logs.contains(log) || log.wholeMatch(of: /n\d+\.log(\.1)?/) != nil
            if part == self.logsPath && isLog || part == self.unitsPath && name.hasPrefix("tern-") {
                try Files.remove("\(part)/\(name)")
            }
        }
        if (try? Files.list(part).isEmpty) == true { try Files.remove(part) }
    }

    package var client: ControlClient { ControlClient(path: self.controlPath) }

    /// Writes down what is to run: the resolved cluster, its secrets and its rendered units.
    ///
    /// - Parameters:
    ///   - cluster: What is to run; its state directory is this one.
    ///   - source: What the units say they were rendered from.
    /// - Throws: `PlatformError` when the directory cannot be written.
    package func prepare(_ cluster: ResolvedCluster, source: String) throws {
        try Files.makeDirectories(self.path)
        if let shared = cluster.systemDirectory { try Files.makeDirectories(shared) }
        try ClusterSecrets(cluster).prepare()
        try self.removeOwn(self.unitsPath)
        try self.writeUnits(of: cluster, source: source)
        try self.write(cluster)
    }

    /// Renders the units again after a change of members, and issues or deletes their certificates.
    func follow(_ cluster: ResolvedCluster, after before: ResolvedCluster) throws {
        let secrets = ClusterSecrets(cluster)
        if cluster.tls != nil { try secrets.issueMissingCertificates() }
        try self.writeUnits(of: cluster, source: ResolvedCluster.recordName)
        for member in before.members where cluster[member.name] == nil {
            let unit = cluster.unitName(of: member)
            for name in [unit, UnitRenderer.Unit.variablesName(of: unit)] {
                try Files.remove("\(self.unitsPath)/\(name)")
            }
            try secrets.removeCertificate(of: member)
        }
    }

    /// Removes the differences in the hosts' unit files, and returns a sentence for each change.
    package func convergeUnits(
        of cluster: ResolvedCluster,
        on hosts: [HostComparison]
    ) async throws -> [String] {
        if let problem = hosts.outdatedState { throw ControlError(problem) }
        guard try self.cluster()?.members == cluster.members else {
            throw ControlError("an operation has just changed cluster \(cluster.name); try again")
        }
        try self.noteService(on: hosts)
        try await self.repairRecords(of: cluster, on: hosts)
        if hosts.contains(where: \.lacksFiles) { try self.follow(cluster, after: cluster) }
        let tasks = hosts.map { host in
            Task {
                if self.hasServed { try await host.markMembers() }
                return try await host.removeObsoleteUnits() + host.writeUnits(from: self.unitsPath)
            }
        }
        return try await tasks.values().flatMap(\.self)
    }

    /// Writes the unit that a member has waited for until its restart, and returns a sentence for each change.
    package func writeUnit(of member: String, on host: HostComparison) async throws -> [String] {
        try self.writeUnits(of: host.installer.cluster, source: ResolvedCluster.recordName)
        return try await host.writeUnit(of: member, from: self.unitsPath)
    }

    /// Whether the cluster's first start is over, so that a member without data has lost it.
    package var hasServed: Bool { !Files.exists(self.firstStartPath) }

    /// Remembers that the first start is over, if a host shows that.
    package func noteService(on hosts: [HostComparison]) throws {
        if hosts.contains(where: \.hasServed) { try Files.remove(self.firstStartPath) }
    }

    func writeUnits(of cluster: ResolvedCluster, source: String) throws {
        try Files.makeDirectories(self.unitsPath)
        for unit in UnitRenderer(cluster, source: source).all() {
            let path = "\(self.unitsPath)/\(unit.name)"
            try Files.writeAtomically(unit.text.utf8, to: path)
            let variables = "\(self.unitsPath)/\(UnitRenderer.Unit.variablesName(of: unit.name))"
            if let text = unit.variables {
                try Files.writeAtomically(text.utf8, to: variables, mode: 0o600)
            } else {
                try Files.remove(variables)
            }
        }
    }

    /// What is running here, or ran last; nil when nothing ever did.
    package func cluster() throws -> ResolvedCluster? {
        try self.read(ResolvedCluster.self, from: self.clusterPath)
    }

    package func supervision() -> Supervision {
        guard let record = try? self.read(SupervisorRecord.self, from: self.recordPath) else {
            return .none
        }
        return record.supervisor.isAlive ? .running(record) : .stale(record)
    }

    /// Removes what a dead supervisor left, and ends whatever of it still runs; returns the names of
    /// the members that did.
    ///
    /// A record from before a reboot names no living process: the boot is part of an identity.
    @discardableResult
    package func cleanUpAfterDeath(of record: SupervisorRecord) throws -> [String] {
        let survivors = ProcessLauncher.killSurvivors(among: record.members)
        // The temporary files of atomic writes that the kill interrupted.
        for path in [self.recordPath, self.clusterPath] {
            try Files.remove("\(path).\(record.supervisor.pid).new")
        }
        try self.removeTraces()
        return survivors
    }

    /// Removes what says that somebody supervises the cluster.
    func removeTraces() throws {
        try Files.remove(self.controlPath)
        // An earlier copy of /etc/hosts is a mount point, which cannot be deleted while the supervisor runs.
        try? Files.remove(self.runtimePath)
        try Files.remove(self.recordPath)
    }

    /// The members' variables may be secret, except in a cluster for tests, whose runs others may collect.
    package func write(_ cluster: ResolvedCluster) throws {
        try self.write(cluster, to: self.clusterPath, mode: cluster.protectsData ? 0o600 : 0o644)
    }

    func write(_ value: some Encodable, to path: String, mode: UInt32 = 0o600) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        try Files.writeAtomically(try encoder.encode(value), to: path, mode: mode)
    }

    func read<Value: Decodable>(_ type: Value.Type, from path: String) throws -> Value? {
        guard Files.exists(path) else { return nil }
        return try JSONDecoder().decode(
            type,
            from: Data(try Files.read(path, bytesMax: Files.recordBytesMax))
        )
    }
}
