import Platform

extension Command {
    static let snapshotRotate = Command(
        name: "rotate",
        operands: "DIR",
        summary: "Save and verify a snapshot, then delete the oldest ones",
        details: """
            The snapshot comes from a member that is up to date, and DIR/latest.db links to \
            it. Only files that this command wrote are deleted. If the cluster was wiped, \
            restored or replaced, the command fails until you delete DIR/series.json. The \
            download has no timeout unless --command-timeout is set.
            """,
        example: "snapshot rotate /var/backups/etcd --keep 24",
        options: [.keep, .passwordFile, .metricsFile, .metricsJob, .ageMax]
    ) { invocation in
        let path = try invocation.one("snapshot rotate expects one argument <directory>")
        let keep = Int(invocation.integer(.keep))
        guard (1...10_000).contains(keep) else {
            throw Failure.usage("snapshot rotate needs --keep with a number from 1 to 10000")
        }
        guard invocation.duration(.ageMax) >= .seconds(1) else {
            throw Failure.usage("--max-age must be at least 1s")
        }
        let connection = try Connection(invocation.withPasswordFromFile())
        try await Interruption.cancelling {
            let directory = try await BackupDirectory(locking: path)
            defer { withExtendedLifetime(directory) {} }
            let rotation = BackupRotation(connection: connection, directory: directory, keep: keep)
            try await within(SnapshotDownload.limit(of: invocation)) { try await rotation.run() }
            guard invocation.isGiven(.metricsFile) else { return }
            let metrics = BackupMetrics(
                job: invocation.text(.metricsJob),
                time: rotation.time,
                ageMax: invocation.duration(.ageMax)
            )
            try metrics.write(to: invocation.text(.metricsFile))
        }
        await SnapshotDownload.warnOfV2Keys(invocation, connection)
    }
}

extension Invocation {
    fileprivate func withPasswordFromFile() throws -> Invocation {
        guard self.isGiven(.passwordFile) else { return self }
        let path = self.text(.passwordFile)
        let text = try Files.readText(path, bytesMax: Files.smallFileBytesMax)
        let password = text.prefix { !$0.isNewline }
        guard !password.isEmpty, !self.text(.user).isEmpty else {
            throw Failure.usage("--password-file needs --user, and a password in its first line")
        }
        var invocation = self
        try invocation.set(.password, to: Array(password.utf8), by: path)
        return invocation
    }
}

extension Option {
    fileprivate static let keep = Option("keep", .integer, "Number of backups to keep; required.")
    fileprivate static let passwordFile = Option(
        "password-file",
        .text("FILE"),
        "File with the password of --user."
    )
    fileprivate static let metricsFile = Option(
        "metrics-file",
        .text("FILE"),
        "File for Prometheus metrics, written after each successful backup."
    )
    fileprivate static let metricsJob = Option(
        "metrics-job",
        .text("NAME"),
        "Prometheus job that scrapes the cluster.",
        standard: "tern"
    )
    fileprivate static let ageMax = Option(
        "max-age",
        .duration,
        "Age of the newest backup at which the alert fires.",
        standard: "3h"
    )
}
