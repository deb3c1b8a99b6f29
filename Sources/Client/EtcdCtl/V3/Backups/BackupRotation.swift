import DataDirectories
import EtcdAPI
import EtcdClient
import Platform

/// Adds a verified snapshot to a series, and then deletes the oldest ones.
///
/// The order of the steps is record, file, link, deletions. A kill between any two leaves the link on a
/// verified backup, and no backup outside the record.
struct BackupRotation: Sendable {
    let connection: Connection
    let directory: BackupDirectory
    let keep: Int
    /// Seconds since the epoch.
    ///
    /// The backup has every write that was acknowledged before.
    let time = Int(MonotonicClock.wallSeconds())

    /// A member that has served a linearizable read, and so is up to date.
    private struct Source: Sendable {
        let client: EtcdClient
        let clusterID: String
        let revision: Int64
    }

    /// A failure that another member may not have.
    private struct MemberFailure: Error {
        let cause: Failure
    }

    /// Tries the members in the order in which they answer.
    func run() async throws {
        let series = try self.directory.readSeries()
        if let reason = series?.refusal { throw self.refusal(reason) }
        try await withThrowingTaskGroup(of: Asked<Source>.self) { group in
            for endpoint in self.connection.endpoints {
                group.addTask { await self.connection.ask(endpoint, Self.source) }
            }
            defer { group.cancelAll() }
            var lastProblem = ""
            while let answer = try await group.next() {
                do {
                    let source = try answer.result.mapError(MemberFailure.init).get()
                    return try await self.backUp(from: source, after: series)
                } catch let failure as MemberFailure {
                    try Task.checkCancellation()
                    lastProblem = "\(answer.endpoint): \(failure.cause)"
                    if !group.isEmpty { Console.note("Warning: \(lastProblem)") }
                }
            }
            throw Failure("no member sent a valid, up-to-date snapshot; \(lastProblem)")
        }
    }

    private static func source(_ client: EtcdClient) async throws -> Source {
        var request = RangeRequest()
        request.key = Array("health".utf8)
        guard let header = try await client.range(request).header else {
            throw Failure("its response has no header")
        }
        return Source(
            client: client,
            clusterID: String(header.clusterID, radix: 16),
            revision: header.revision
        )
    }

    private func backUp(from source: Source, after earlier: BackupSeries?) async throws {
        var series = earlier ?? BackupSeries(clusterID: source.clusterID, revision: 1)
        guard series.clusterID == source.clusterID else {
            throw self.refusal(
                "the cluster ID changed from \(series.clusterID) to \(source.clusterID)"
            )
        }
        let file = try PendingFile(self.directory.path(of: "incoming"))
        let (entry, revision) = try await self.fetch(from: source, into: file)
        if revision < series.revision {
            series.refusal = "the cluster's revision fell from \(series.revision) to \(revision)"
        } else {
            try self.compare(Backup(file.temporary), with: &series)
        }
        if let reason = series.refusal {
            try self.directory.write(series)
            throw self.refusal(reason)
        }
        series.revision = revision
        series.entries.append(entry)
        try self.directory.write(series)
        let path = self.directory.path(of: entry.name)
        try file.commit(to: path)
        try self.directory.markLatest(entry.name)
        Console.print("Saved \(path) at revision \(revision)")
        // The next run drops their entries.
        for old in series.surplus(keeping: self.keep) {
            let path = self.directory.path(of: old.name)
            guard BackupDirectory.checksum(of: path) == old.checksum else { continue }
            try Files.remove(path)
            Console.print("Deleted \(path)")
        }
    }

    /// Downloads a snapshot, and verifies the file as `snapshot status` does.
    private func fetch(
        from source: Source,
        into file: borrowing PendingFile
    ) async throws -> (entry: BackupSeries.Entry, revision: Int64) {
        let name = try self.directory.newName(at: self.time)
        do {
            _ = try await SnapshotDownload.run(from: source.client, into: file)
            file.unlock()
            let backup = try Backup(file.temporary)
            let keys = try backup.status().keys
            guard backup.hasHash, let checksum = BackupDirectory.checksum(of: file.temporary) else {
                throw Failure("its snapshot has no checksum")
            }
            let revision = try backup.storeRevision()
            guard revision >= source.revision else {
                throw Failure(
                    "it served revision \(source.revision), but its snapshot ends at \(revision)"
                )
            }
            return (BackupSeries.Entry(name: name, checksum: checksum, keys: keys), revision)
        } catch let error as PlatformError {
            throw error
        } catch {
            throw MemberFailure(cause: Failure(error))
        }
    }

    /// Checks a snapshot against the newest intact backup.
    ///
    /// Damaged ones leave the series.
    private func compare(_ backup: Backup, with series: inout BackupSeries) throws {
        while let entry = series.entries.last {
            let path = self.directory.path(of: entry.name)
            guard let earlier = try? Backup(path), (try? earlier.status()) != nil else {
                Console.note(
                    "Warning: \(path) cannot be verified, and no longer counts as a backup"
                )
                series.entries.removeLast()
                continue
            }
            switch try backup.ancestry(from: earlier) {
            case .continues: break
            case .diverges:
                series.refusal = "the cluster's history differs from that in \(entry.name)"
            case .unknown:
                if series.pin(entry) {
                    Console.note("Warning: no key of \(path) is left, so that file will be kept")
                } else {
                    Console.note("Warning: no key of \(path) is left; copy that file to keep it")
                }
            }
            return
        }
    }

    private func refusal(_ reason: String) -> Failure {
        Failure(
            """
            \(reason), so nothing was saved or deleted; if the cluster has the right data, \
            delete \(self.directory.seriesPath) to start a new series beside the old backups
            """
        )
    }
}
