import ClusterModel
import Clusters

extension UnitRenderer {
    /// The service and the timer of the key `backups`; none without it.
    func backupUnits() -> [Unit] {
        guard let schedule = self.cluster.backups, let command = BackupCommand(of: self.cluster)
        else { return [] }
        return [self.backupService(command), self.backupTimer(schedule)]
    }

    /// It runs under the manager's account, which owns the lab's credentials.
    private func backupService(_ command: BackupCommand) -> Unit {
        let directory = self.cluster.backupDirectory
        let start =
            self.cluster.keepsRecord
            ? BackupScript.unitLines(for: self.cluster) + [UnitText.commandWord(command.program)]
            : [UnitText.listItem(command.program)]
        let words = start + command.arguments.map(UnitText.commandWord)
        var lines = [
            "Description=backup of cluster \(self.cluster.name)",
            "StartLimitIntervalSec=0",
            "",
            "[Service]",
            "Type=oneshot",
            "ExecStartPre=+/bin/mkdir -p \(UnitText.commandWord(directory))",
            "ExecStart=\(words.joined(separator: " \\\n    "))",
            "TimeoutStartSec=\(Self.span(BackupSchedule.timeout))",
            "Slice=\(self.cluster.sliceName)",
            "NoNewPrivileges=yes",
        ]
        if self.cluster.systemd.isHardened, self.cluster.launcher != .systemdUser {
            // The snapshots may be a link to another disk. In ReadWritePaths=, systemd would drop their path
            // as redundant before it resolves the link.
            let snapshots = UnitText.bindPath("-" + self.cluster.snapshotDirectory)
            lines += [
                "ProtectSystem=strict", "ReadWritePaths=\(UnitText.listItem("-" + directory))",
                "BindPaths=\(snapshots)",
                "CapabilityBoundingSet=CAP_DAC_OVERRIDE",
            ]
        }
        return self.backupUnit(self.cluster.backupServiceName, lines)
    }

    /// A monotonic timer keeps its pace when the clock steps back.
    private func backupTimer(_ schedule: BackupSchedule) -> Unit {
        let lines = [
            "Description=regular backups of cluster \(self.cluster.name)",
            "",
            "[Timer]",
            "OnActiveSec=\(Self.span(schedule.firstDelay))",
            "OnUnitActiveSec=\(Self.span(schedule.period))",
            "AccuracySec=100ms",
            "",
            "[Install]",
            "WantedBy=\(self.cluster.targetName)",
        ]
        return self.backupUnit(self.cluster.backupTimerName, lines)
    }

    private func backupUnit(_ name: String, _ lines: [String]) -> Unit {
        let head = [
            "# \(name): rendered by `tern units render` from \(self.source); render it again instead of editing.",
            "[Unit]",
            "PartOf=\(self.cluster.targetName)",
        ]
        return Unit(name: name, text: (head + lines).joined(separator: "\n") + "\n")
    }

    private static func span(_ duration: Duration) -> String {
        TimeSpan.text(milliseconds: Int(duration / .milliseconds(1)))
    }
}
