import ClusterModel
import Clusters
import Glibc
import LabPlatform
import Launchers
import Platform

/// Runs the backups of a cluster file: through the timer unit under systemd, and by itself otherwise.
actor BackupTimer {
    private var loop: Task<Void, any Error>?
    /// For each backup by name, the time of the first `hold` that found it.
    private var times: [String: Int64] = [:]
    /// A monotonic time after the newest backup was complete, and before the next restore.
    private(set) var latestTime: Int64?

    func start(for roster: Roster, journal: SupervisorJournal) async throws {
        let cluster = await roster.cluster
        guard let schedule = cluster.backups else { return }
        if cluster.backsUpLocally { _ = try Ternctl.path() }
        guard !cluster.usesSystemd else {
            for installer in try cluster.installers() { try await installer.startBackupTimer() }
            return
        }
        guard self.loop == nil else { return }
        self.loop = Task {
            var next = ContinuousClock.now + schedule.firstDelay
            while true {
                try await Task.sleep(until: next)
                next = .now + schedule.period
                do {
                    journal.write("saved the backup \(try await Self.backUp(roster.cluster))")
                } catch {
                    journal.write("\(error)")
                }
            }
        }
    }

    /// A backup in progress ends with the supervisor.
    func stop() { self.loop?.cancel() }

    /// Runs the timer's command on this machine, and returns the name of the newest backup.
    static func backUp(_ cluster: ResolvedCluster) async throws -> String {
        guard let command = BackupCommand(of: cluster) else {
            throw ControlError("the cluster file lacks the key backups", exitCode: 64)
        }
        _ = try await CapturedCommand.output(
            of: ProcessPlan(command.program, command.arguments, environment: [:]),
            for: "taking a backup",
            within: BackupSchedule.timeout
        )
        return try Files.destination(ofLink: cluster.latestBackupPath)
    }

    /// Delays the backups on this machine while the lock exists.
    ///
    /// A restore then gives all members the same file, and no backup spans two epochs.
    func hold(_ cluster: ResolvedCluster, within limit: Duration) async throws -> FileLock? {
        guard cluster.backups != nil, cluster.backsUpLocally else { return nil }
        try Files.makeDirectories(cluster.backupDirectory)
        mkdir(cluster.snapshotDirectory, 0o700)
        let deadline = ContinuousClock.now + limit
        while ContinuousClock.now < deadline {
            if let lock = try FileLock.take("\(cluster.snapshotDirectory)/series.lock") {
                self.noteLatest(of: cluster)
                return lock
            }
            try await Task.sleep(for: .milliseconds(2))
        }
        throw ControlError(
            "a backup into \(cluster.snapshotDirectory) is still running; retry later"
        )
    }

    private func noteLatest(of cluster: ResolvedCluster) {
        self.latestTime = nil
        guard let name = try? Files.destination(ofLink: cluster.latestBackupPath) else { return }
        self.latestTime = self.times[name] ?? MonotonicClock.now()
        self.times[name] = self.latestTime
    }

    /// Lets the backups go on after a deliberate rollback.
    ///
    /// The earlier ones stay.
    static func startNewSeries(of cluster: ResolvedCluster) async throws {
        guard cluster.backups != nil else { return }
        let record = "\(cluster.snapshotDirectory)/series.json"
        guard !cluster.backsUpLocally else { return try Files.remove(record) }
        for installer in try cluster.installers()
        where installer.hasBackupTimer && !installer.isFormer {
            try await installer.shell.remove(record)
        }
    }
}
