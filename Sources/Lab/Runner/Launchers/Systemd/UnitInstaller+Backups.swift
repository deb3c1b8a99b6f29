import ClusterModel
import Clusters

extension UnitInstaller {
    package var hasBackupTimer: Bool {
        self.cluster.backups != nil && (self.cluster.backsUpLocally || self.shell.host != nil)
    }

    /// The timer comes first, so that it cannot start a service that was just stopped.
    var backupUnits: [String] { [self.cluster.backupTimerName, self.cluster.backupServiceName] }

    /// The script that removes an installed timer which the cluster file no longer has.
    var staleTimerRemoval: String {
        guard !self.hasBackupTimer else { return "" }
        return """
            if [ -e \(ShellWord.quoted(self.path(of: self.cluster.backupTimerName))) ]; then
            \(self.script(removing: self.backupUnits))
            fi

            """
    }

    /// Starts the timer, after a check that the host has the program and the files of its service.
    package func startBackupTimer() async throws {
        guard self.hasBackupTimer, !self.isFormer, let command = BackupCommand(of: self.cluster)
        else { return }
        let script = """
            program=\(ShellWord.quoted(command.program))
            if ! "$program" snapshot --help 2>/dev/null | grep -q rotate; then
                echo "$program is missing or too old; install this release of Tern there" >&2
                exit 1
            fi
            for file in \(ShellWord.line(command.files)); do
                [ -r "$file" ] || { echo "$file is missing; copy it there" >&2; exit 1; }
            done
            systemctl $manager start \(self.cluster.backupTimerName)
            """
        try await self.shell.run(script, for: "starting the backup timer")
    }
}
