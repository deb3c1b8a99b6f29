import Basics
import Glibc
import Platform
import StoreBasics

/// The directory of `snapshot rotate`, which is locked while this value exists.
///
///     backup-NUMBER-TIME.db   a verified snapshot
///     latest.db               a symbolic link to the newest one
///     series.json             the record of the series
///     series.lock             locked during a backup
///     incoming.RANDOM.part    a snapshot that is not verified yet
final class BackupDirectory: Sendable {
    private let root: String
    private let lock: Int32

    /// Creates the directory if it is missing, and waits for a backup that is in progress.
    init(locking root: String) async throws {
        let root = root.count > 1 && root.hasSuffix("/") ? String(root.dropLast()) : root
        try Files.makeDirectories(Files.parent(of: root))
        guard mkdir(root, 0o700) == 0 || errno == EEXIST else {
            throw PlatformError("making the directory", root)
        }
        let path = "\(root)/series.lock"
        let lock = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0o600)
        guard lock >= 0 else { throw PlatformError("opening", path) }
        self.root = root
        self.lock = lock
        try self.checkOwner()
        var hasWaited = false
        while flock(lock, LOCK_EX | LOCK_NB) != 0 {
            guard errno == EWOULDBLOCK else { throw PlatformError("locking", path) }
            if !hasWaited { Console.note("Waiting for another backup into \(root)") }
            hasWaited = true
            try await Task.sleep(for: .milliseconds(50))
        }
        try self.checkLink()
    }

    deinit { close(self.lock) }

    func path(of name: String) -> String { "\(self.root)/\(name)" }
    var seriesPath: String { self.path(of: "series.json") }
    private var linkPath: String { self.path(of: "latest.db") }

    /// The series without the files that were deleted, renamed or replaced; nil before the first backup.
    func readSeries() throws -> BackupSeries? {
        guard Files.exists(self.seriesPath) else { return nil }
        let bytes = try Files.read(self.seriesPath, bytesMax: Files.recordBytesMax)
        guard var series = JSONText(reading: bytes).flatMap(BackupSeries.init) else {
            throw Failure(
                "\(self.seriesPath) is not a record of backups; move it away to start a new series"
            )
        }
        series.entries.removeAll { Self.checksum(of: self.path(of: $0.name)) != $0.checksum }
        return series
    }

    func write(_ series: BackupSeries) throws {
        let file = try PendingFile(self.seriesPath)
        try file.write(Array(series.json.pretty.utf8))
        try file.commit()
    }

    /// A name that sorts after all earlier ones, even if the clock has stepped back.
    func newName(at seconds: Int) throws -> String {
        let highest = try Files.list(self.root).compactMap(Self.number(in:)).max() ?? 0
        guard highest < 999_999_999 else {
            throw Failure("\(self.root) has a backup with the highest possible number; rename it")
        }
        var time = time_t(seconds)
        var parts = tm()
        gmtime_r(&time, &parts)
        var stamp = [CChar](repeating: 0, count: 32)
        let length = strftime(&stamp, stamp.count, "%Y%m%dT%H%M%SZ", &parts)
        let number = String(1_000_000_001 + highest).dropFirst()
        return "backup-\(number)-\(stamp.prefix(length).map(UInt8.init(bitPattern:)).text).db"
    }

    func markLatest(_ name: String) throws {
        let fresh = self.path(of: "incoming.link")
        if Files.isLink(fresh) { try Files.remove(fresh) }
        try Files.makeLink(fresh, to: name)
        guard rename(fresh, self.linkPath) == 0 else {
            throw PlatformError("replacing", self.linkPath)
        }
        try Files.syncDirectory(self.root)
    }

    static func number(in name: String) -> Int? {
        name.wholeMatch(of: /backup-([0-9]{9})-[0-9]+T[0-9]{6}Z\.db/).flatMap { Int($0.1) }
    }

    /// The last bytes of a regular file in hexadecimal; nil if they cannot be read.
    static func checksum(of path: String) -> String? {
        let descriptor = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        let count = SnapshotDownload.hashBytes
        var tail = [UInt8](repeating: 0, count: count)
        guard lseek(descriptor, -count, SEEK_END) >= 0, read(descriptor, &tail, count) == count
        else { return nil }
        return tail.map { GoValue.hex($0, digits: 2) }.joined()
    }

    /// Files of root would lock the timer's account out of its own series.
    private func checkOwner() throws {
        // NFS maps root to nobody.
        let rootIDs: [uid_t] = [0, 65_534]
        var status = stat()
        guard geteuid() == 0, fstat(self.lock, &status) == 0, !rootIDs.contains(status.st_uid)
        else { return }
        throw Failure(
            "the backups in \(self.root) belong to user \(status.st_uid); run this as that user"
        )
    }

    private func checkLink() throws {
        guard Files.exists(self.linkPath) || Files.isLink(self.linkPath) else { return }
        let target = try? Files.destination(ofLink: self.linkPath)
        guard target.flatMap(Self.number(in:)) == nil else { return }
        throw Failure("\(self.linkPath) is not a link to a backup of this command; rename it")
    }
}
