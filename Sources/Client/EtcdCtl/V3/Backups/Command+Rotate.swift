import BackupRules
import Platform

extension Command {
    static let snapshotRotate = Command(
        name: "rotate",
        operands: "DIR",
        summary: "Save and verify a snapshot, then delete the oldest ones",
        details: """
            The snapshot comes from the cluster that most endpoints belong to, and \
            DIR/latest.db links to it. Only files that this command wrote are deleted. When \
            the store loses most of its keys, the last backup with them is kept. If the \
            cluster was wiped, restored or replaced, the command fails until you delete \
            DIR/series.json. If --command-timeout is set, it limits the download from each \
            member.
            """,
        example: "snapshot rotate /var/backups/etcd --keep 24",
        options: [
            .keep, .keepDaily, .churnPrefix, .passwordFile, .metricsFile, .metricsJob, .ageMax,
        ],
        savesBackup: true
    ) { invocation in
        let path = try invocation.one("snapshot rotate expects one argument <directory>")
        let retention = try invocation.retention()
        guard invocation.duration(.ageMax) >= .seconds(1) else {
            throw Failure.usage("--max-age must be at least 1s")
        }
        let connection = try Connection(invocation.withPasswordFromFile())
        let knowsOfV2Data = try await Interruption.cancelling {
            let run = BackupRun(
                directory: try await BackupDirectory(locking: path),
                connection: connection,
                timeout: SnapshotDownload.limit(of: invocation),
                churnPrefixes: invocation.list(.churnPrefix)
            )
            try await invocation.rotate(in: run, keeping: retention)
            return run.knowsOfV2Data
        }
        await SnapshotDownload.checkV2Keys(
            in: "\(path)/latest.db",
            areKnown: knowsOfV2Data,
            invocation,
            connection
        )
    }
}

extension Invocation {
    fileprivate func rotate(
        in run: BackupRun,
        keeping retention: BackupSeries.Retention
    ) async throws {
        let metricsPath = try self.metricsPath(outside: run.directory)
        var series: BackupSeries?
        // The report comes last, because a failure to print ends the program.
        defer {
            run.discardDownload()
            run.report(series)
        }
        do {
            series = try await BackupRotation.run(in: run, keeping: retention)
        } catch {
            throw run.failure(for: error)
        }
        guard let metricsPath, let protected = series?.protectedEntries else { return }
        let metrics = BackupMetrics(
            job: self.text(.metricsJob),
            time: run.time,
            ageMax: self.duration(.ageMax),
            protectedCount: protected.count
        )
        try metrics.write(to: metricsPath)
    }

    fileprivate func retention() throws -> BackupSeries.Retention {
        let (newest, daily) = (Int(self.integer(.keep)), Int(self.integer(.keepDaily)))
        guard (1...10_000).contains(newest) else {
            throw Failure.usage("snapshot rotate needs --keep with a number from 1 to 10000")
        }
        guard (0...10_000).contains(daily) else {
            throw Failure.usage("--keep-daily must be a number from 0 to 10000")
        }
        return BackupSeries.Retention(newest: newest, daily: daily)
    }

    private func metricsPath(outside directory: BackupDirectory) throws -> String? {
        guard self.isGiven(.metricsFile) else { return nil }
        let path = self.text(.metricsFile)
        guard !directory.owns((try? OutputFile.replaceablePath(path)) ?? path) else {
            throw Failure.usage(
                "--metrics-file \(path) would overwrite a file of the backups; choose another name"
            )
        }
        return path
    }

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
    fileprivate static let keepDaily = Option(
        "keep-daily",
        .integer,
        "Also keep the last backup of this many days.",
        standard: "0"
    )
    fileprivate static let churnPrefix = Option(
        "churn-prefix",
        .list("PREFIXES"),
        "Prefixes of short-lived keys, whose deletion is no loss.",
        standard: "/registry/events/"
    )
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
