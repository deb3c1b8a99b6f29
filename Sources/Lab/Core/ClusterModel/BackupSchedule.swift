/// The key `backups` of a cluster file.
package struct BackupSchedule: Codable, Hashable, Sendable {
    package var period = Duration.seconds(3_600)
    /// The number of backups that are kept.
    package var keep = 24
    /// The number of days of which one backup is kept besides; nil for none.
    package var keepDaily: Int?
    /// The prefixes of keys whose deletion is no loss; nil for the default of `ternctl`.
    package var churnPrefixes: [String]?

    package init() {}

    /// The time from the timer's start to its first backup, so that frequent reboots cannot prevent all.
    package var firstDelay: Duration { min(self.period, .seconds(60)) }

    /// The age above which the newest backup is overdue.
    package var ageMax: Duration { self.period * 3 }

    /// The time after which a backup is killed.
    package static let timeout = Duration.seconds(3_600)
}

extension ResolvedCluster {
    /// Whether the timer runs on this machine.
    ///
    /// Otherwise it runs on each of the other hosts.
    package var backsUpLocally: Bool { self.members.allSatisfy(\.isLocal) }

    /// The directory of the snapshots and the metrics file, on the hosts of the timer.
    package var backupDirectory: String {
        "\(self.backsUpLocally ? self.stateDirectory : self.hostDirectory)/tern-backups"
    }

    /// That directory, if the cluster has it on this machine.
    package var localBackupStorage: [String] {
        self.backups != nil && self.backsUpLocally ? [self.backupDirectory] : []
    }

    /// The action that `tern down -v` asks the user to confirm.
    package func deletionText(keepsBackups: Bool) -> String {
        guard self.backsUpLocally else {
            // The hosts also lose the backups of a timer that the cluster file no longer has.
            return
                "Delete these units, their data, and any backups in \(self.backupDirectory) on their hosts"
        }
        guard self.backups != nil, !keepsBackups else { return "Delete these units and their data" }
        return "Delete these units, their data, and all backups in \(self.backupDirectory)"
    }

    /// The directory of `ternctl snapshot rotate`.
    package var snapshotDirectory: String { "\(self.backupDirectory)/snapshots" }
    package var latestBackupPath: String { "\(self.snapshotDirectory)/latest.db" }
    package var backupSeriesPath: String { "\(self.snapshotDirectory)/series.json" }
    package var backupMetricsPath: String { "\(self.backupDirectory)/backup.prom" }

    /// The dot keeps the name apart from those of members.
    package var backupServiceName: String { "\(self.unitPrefix).backup.service" }
    package var backupTimerName: String { "\(self.unitPrefix).backup.timer" }
}
