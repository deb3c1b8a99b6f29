import BackupRules
import DataDirectories
import EtcdAPI
import Glibc
import Platform
import StoreBasics

/// The real files and members of one run of `snapshot rotate`.
final class BackupRun: BackupEnvironment {
    /// Seconds since the epoch.
    ///
    /// The backup has every write that was acknowledged before.
    let time = Int(MonotonicClock.wallSeconds())
    let directory: BackupDirectory
    private(set) var deletedPaths: [String] = []
    /// Whether a member has said that it has data of API v2.
    private(set) var knowsOfV2Data = false
    private let connection: Connection
    /// The user's limit for the download from each member.
    private let timeout: Duration?
    private let churnPrefixes: [[UInt8]]
    private var incoming: IncomingSnapshot?
    private var incomingAlarms: [String] = []

    init(
        directory: BackupDirectory,
        connection: Connection,
        timeout: Duration?,
        churnPrefixes: [String]
    ) {
        self.directory = directory
        self.connection = connection
        self.timeout = timeout
        self.churnPrefixes = churnPrefixes.map { Array($0.utf8) }
    }

    func readSeries() throws -> BackupSeries? {
        guard var series = try self.directory.readSeries() else { return nil }
        let changed = series.entries.filter { !self.directory.has($0) }
        for entry in changed { self.directory.setAside(entry.name) }
        let names = Set(changed.map(\.name))
        series.entries.removeAll { names.contains($0.name) }
        return series
    }

    func write(_ series: BackupSeries) throws { try self.directory.write(series) }

    func content(of entry: BackupSeries.Entry) -> SnapshotContent? {
        let content = try? self.content(of: Backup(self.directory.path(of: entry.name)))
        if content == nil { self.directory.setAside(entry.name) }
        return content
    }

    var latest: String? { self.directory.latest }

    func markLatest(_ entry: BackupSeries.Entry) throws {
        try self.directory.markLatest(entry.name)
    }

    func delete(_ entry: BackupSeries.Entry) throws {
        guard self.directory.has(entry) else { return }
        let path = self.directory.path(of: entry.name)
        try Files.remove(path)
        self.deletedPaths.append(path)
    }

    func isDiskFull(_ error: any Error) -> Bool { (error as? PlatformError)?.isDiskFull ?? false }

    func poll() async throws -> EndpointPoll {
        let poll = try await self.connection.poll()
        self.knowsOfV2Data = poll.answers.values.contains(where: \.backsUpV2Data)
        return poll
    }

    func download(
        from source: EndpointAnswer,
        acceptsSlow: Bool
    ) async throws -> (entry: BackupSeries.Entry, content: SnapshotContent) {
        self.discardDownload()
        let name = try self.directory.newName(at: self.time)
        let incoming = try IncomingSnapshot(self.directory.incomingPath)
        try self.directory.checkLinkSupport()
        let slowest: IncomingSnapshot.Pace? = self.timeout == nil ? .slow : nil
        let pace = acceptsSlow ? slowest : .fast
        do {
            try await within(self.timeout ?? .year) { [connection = self.connection] in
                try await incoming.fetch(from: source.endpoint, over: connection, pace: pace)
            }
            let path = incoming.file.temporary
            let backup = try Backup(path)
            guard backup.hasHash, let checksum = BackupDirectory.checksum(of: path) else {
                throw Failure("its snapshot has no checksum")
            }
            let content = try self.content(of: backup)
            self.incoming = incoming
            // A snapshot whose alarms cannot be read still has all keys.
            self.incomingAlarms = (try? backup.alarms()) ?? []
            var entry = BackupSeries.Entry(name: name.text, checksum: checksum, day: name.day)
            entry.hasV2Data = backup.hasV2Store
            return (entry, content)
        } catch {
            try Task.checkCancellation()
            if error is PlatformError || error is SourceFailure { throw error }
            throw SourceFailure(Failure(error).description)
        }
    }

    func commit(_ entry: BackupSeries.Entry) throws {
        guard let incoming = self.incoming else {
            preconditionFailure("\(entry.name) has no download")
        }
        try incoming.file.commit(to: self.directory.path(of: entry.name))
        for alarm in self.incomingAlarms {
            Console.note(
                """
                Warning: the cluster has a \(alarm) alarm, which a restore of this backup keeps \
                unless you add --disarm-alarms
                """
            )
        }
    }

    func discardDownload() { self.incoming = nil }

    private static func lifetime(
        of pair: KeyValue,
        churnPrefixes: [[UInt8]]
    ) -> SnapshotContent.Lifetime {
        if churnPrefixes.contains(where: { pair.key.starts(with: $0) }) { return .short }
        return pair.lease == 0 ? .permanent : .leased
    }

    /// Verifies the file as `snapshot status` does.
    private func content(of backup: Backup) throws -> SnapshotContent {
        _ = try backup.status()
        let (revision, compacted) = try backup.revisions()
        let prefixes = self.churnPrefixes
        return try SnapshotContent(revision: revision, compactRevision: compacted) { limit in
            var keys: SnapshotContent.Keys = [:]
            try backup.forEachChange(through: limit) { pair, isDeletion in
                let state = SnapshotContent.KeyState(
                    createRevision: pair.createRevision,
                    modRevision: pair.modRevision,
                    valueHash: CRC32C.update(0, pair.value),
                    lifetime: Self.lifetime(of: pair, churnPrefixes: prefixes)
                )
                keys[pair.key] = isDeletion ? nil : state
            }
            return keys
        }
    }
}

extension PlatformError {
    var isDiskFull: Bool { self.code == ENOSPC || self.code == EDQUOT }
}
