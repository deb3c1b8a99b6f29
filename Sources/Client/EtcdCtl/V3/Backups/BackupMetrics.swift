import Glibc
import Platform

/// The state of the backups, for the textfile collector of Prometheus' node exporter.
struct BackupMetrics {
    /// The Prometheus job that scrapes the cluster.
    let job: String
    /// Seconds since the epoch.
    let time: Int
    let ageMax: Duration
    /// The number of backups that are kept because of a loss of keys.
    let protectedCount: Int

    func write(to path: String) throws {
        guard let target = try OutputFile.replaceablePath(path) else {
            throw PlatformError("creating", path, reason: "it is not a regular file")
        }
        let file = try PendingFile(target)
        try file.write(Array(self.text.utf8))
        // The exporter runs under another account.
        guard chmod(file.temporary, 0o644) == 0 else { throw PlatformError("sharing", path) }
        try file.commit()
    }

    private var text: String {
        let job = self.job.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
            .replacing("\n", with: "\\n")
        return """
            # HELP tern_backup_timestamp_seconds The start of the newest verified backup.
            # TYPE tern_backup_timestamp_seconds gauge
            tern_backup_timestamp_seconds{cluster_job="\(job)"} \(self.time)
            # HELP tern_backup_max_age_seconds The age at which that backup is too old.
            # TYPE tern_backup_max_age_seconds gauge
            tern_backup_max_age_seconds{cluster_job="\(job)"} \(self.ageMax.components.seconds)
            # HELP tern_backup_key_loss Backups that are kept because the store lost most of their keys.
            # TYPE tern_backup_key_loss gauge
            tern_backup_key_loss{cluster_job="\(job)"} \(self.protectedCount)

            """
    }
}
