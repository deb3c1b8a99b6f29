import ClusterModel
import Clusters

extension UnitInstaller {
    package var hasBackupTimer: Bool {
        self.cluster.backups != nil && (self.cluster.backsUpLocally || self.shell.host != nil)
    }

    /// The timer comes first, so that it cannot start a service that was just stopped.
    var backupUnits: [String] { [self.cluster.backupTimerName, self.cluster.backupServiceName] }

    /// The script that prints why the host cannot take backups, and nothing if it can.
    package var backupObstacleScript: String {
        guard self.hasBackupTimer, let command = BackupCommand(of: self.cluster) else { return ":" }
        return """
            program=\(ShellWord.quoted(command.program))
            "$program" snapshot rotate --help 2>/dev/null | grep -q -e --keep-daily ||
                echo "$program is missing or too old; install this release of Tern there"
            for file in \(ShellWord.line(command.files)); do
                [ -r "$file" ] || echo "$file is missing; copy it there"
            done
            """
    }

    /// Starts the timer, after a check that the host has the program and the files of its service.
    package func startBackupTimer() async throws {
        guard self.hasBackupTimer, !self.isFormer else { return }
        let script = """
            obstacle=$(\(self.backupObstacleScript))
            [ -z "$obstacle" ] || { echo "$obstacle" >&2; exit 1; }
            systemctl $manager reset-failed \(self.cluster.backupServiceName) 2>/dev/null || true
            systemctl $manager restart \(self.cluster.backupTimerName)
            """
        try await self.shell.run(script, for: "starting the backup timer")
    }

    /// Makes the next backup the first of a new series.
    ///
    /// The earlier backups stay.
    package func endBackupSeries() async throws {
        // A backup in progress would write the old series again.
        let script = """
            \(self.script(stopping: [self.cluster.backupServiceName]))
            rm -f \(ShellWord.quoted(self.cluster.backupSeriesPath))
            """
        try await self.shell.run(script, for: "ending the series of backups")
    }
}
