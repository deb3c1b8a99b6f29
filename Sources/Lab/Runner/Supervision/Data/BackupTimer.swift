package import ClusterModel
import Clusters
import Glibc
import LabPlatform
import Launchers
import Platform

/// Runs the backups of a cluster file: through the timer unit under systemd, and by itself otherwise.
package actor BackupTimer {
    private var loop: Task<Void, any Error>?
    private var watch: Task<Void, any Error>?
    private var latestName: String?
    /// The monotonic time at which the newest backup was first seen.
    ///
    /// It is after the backup was complete, and before the next restore.
    package private(set) var latestTime: Int64?
    /// When the watch began or last saw a new backup.
    private var lastProgress: ContinuousClock.Instant?
    private var hasFailed = false

    package init() {}

    func start(for roster: Roster, journal: SupervisorJournal) async throws {
        let cluster = await roster.cluster
        guard let schedule = cluster.backups else { return }
        if cluster.backsUpLocally {
            _ = try Ternctl.path()
            self.watchLatest(of: cluster)
        }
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
                    let backup = try await Self.backUp(roster.cluster)
                    journal.write("saved the backup \(backup.name)")
                    for line in backup.output.split(separator: "\n") {
                        journal.write("ternctl: \(line)")
                    }
                } catch {
                    journal.write("\(error)")
                    self.noteFailure()
                }
            }
        }
    }

    package func noteFailure() { self.hasFailed = true }

    /// A backup in progress ends with the supervisor.
    package func stop() {
        self.loop?.cancel()
        self.watch?.cancel()
    }

    /// The problems of the supervisor's own timer.
    ///
    /// Under systemd, `HostComparison` asks the hosts instead.
    package func warning(
        for cluster: ResolvedCluster,
        at now: ContinuousClock.Instant = .now
    ) -> String? {
        guard !cluster.usesSystemd, let lastProgress = self.lastProgress else { return nil }
        var health = BackupHealth(local: cluster)
        health.hasFailed = self.hasFailed
        health.age = lastProgress.duration(to: now)
        let warnings = health.warnings(for: cluster, on: nil)
        return warnings.isEmpty ? nil : warnings.joined(separator: "\n")
    }

    /// Polls the link, because systemd does not tell the supervisor of its backups.
    package func watchLatest(of cluster: ResolvedCluster) {
        guard self.watch == nil else { return }
        self.lastProgress = ContinuousClock.now
        self.watch = Task {
            while true {
                self.noteLatest(of: cluster)
                try await Task.sleep(for: .milliseconds(100))
            }
        }
    }

    /// Runs the timer's command on this machine, and returns the name of the newest backup and the output.
    static func backUp(_ cluster: ResolvedCluster) async throws -> (name: String, output: String) {
        guard let command = BackupCommand(of: cluster) else {
            throw ControlError("the cluster file lacks the key backups", exitCode: 64)
        }
        let output: String
        do {
            output = try await CapturedCommand.output(
                of: ProcessPlan(command.program, command.arguments, environment: [:]),
                for: "taking a backup",
                within: BackupSchedule.timeout
            )
        } catch let error as ClustersError {
            let reason = String(error.reason.trimmingPrefix("Error: "))
            throw ClustersError(error.operation, reason, exitCode: error.exitCode)
        }
        return (try Files.destination(ofLink: cluster.latestBackupPath), output)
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
        guard let name = try? Files.destination(ofLink: cluster.latestBackupPath),
            name != self.latestName
        else { return }
        self.latestName = name
        self.latestTime = MonotonicClock.now()
        self.hasFailed = false
        if self.watch != nil { self.lastProgress = ContinuousClock.now }
    }

    /// Lets the backups go on after a deliberate rollback.
    ///
    /// The earlier ones stay.
    static func startNewSeries(of cluster: ResolvedCluster) async throws {
        // A cluster without a timer may have had one, and may get one again.
        guard !cluster.backsUpLocally else { return try Files.remove(cluster.backupSeriesPath) }
        for installer in try cluster.installers() where !installer.isFormer {
            try await installer.endBackupSeries()
        }
    }
}
