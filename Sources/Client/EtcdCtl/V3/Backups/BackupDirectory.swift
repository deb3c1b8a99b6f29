import BackupRules
import Basics
import DataDirectories
import Glibc
import Platform
import StoreBasics

/// The directory of `snapshot rotate`, which is locked while this value exists.
///
///     backup-NUMBER-TIME.db   a verified snapshot
///     backup-….db.damaged     one that failed a later verification
///     latest.db               a symbolic link to the newest one
///     series.json             the record of the series
///     series.lock             locked during a backup
///     incoming.RANDOM.part    a snapshot that is not verified yet
final class BackupDirectory: Sendable {
    private let root: String
    private let lock: Int32

    /// Creates the directory if it is missing, and waits for a backup that is in progress.
    init(locking root: String) async throws {
        var root = root
        while root.count > 1, root.hasSuffix("/") || root.hasSuffix("/.") { root.removeLast() }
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
        for path in [self.incomingPath, self.seriesPath] { PendingFile.removeLeftovers(of: path) }
    }

    deinit { close(self.lock) }

    func path(of name: String) -> String { "\(self.root)/\(name)" }
    var seriesPath: String { self.path(of: "series.json") }
    var incomingPath: String { self.path(of: "incoming") }
    private var linkPath: String { self.path(of: "latest.db") }

    /// Nil before the first backup.
    func readSeries() throws -> BackupSeries? {
        guard Files.exists(self.seriesPath) else { return nil }
        let bytes = try Files.read(self.seriesPath, bytesMax: Files.recordBytesMax)
        guard let series = JSONText(reading: bytes).flatMap(BackupSeries.init) else {
            throw Failure(
                "\(self.seriesPath) is not a record of backups; move it away to start a new series"
            )
        }
        return series
    }

    func write(_ series: BackupSeries) throws {
        let file = try PendingFile(self.seriesPath)
        try file.write(Array(series.json.pretty.utf8))
        try file.commit()
    }

    /// A name that sorts after all earlier ones, even if the clock has stepped back or they were moved.
    func newName(at seconds: Int) throws -> BackupName {
        let names = try Files.list(self.root) + [self.latest ?? ""]
        let highest = names.compactMap { BackupName(startOf: $0)?.number }.max() ?? 0
        guard let name = BackupName(number: highest + 1, at: seconds) else {
            throw Failure("\(self.root) has a backup with the highest possible number; rename it")
        }
        return name
    }

    /// Whether the entry's file is still the one that was saved, judging by its last bytes.
    func has(_ entry: BackupSeries.Entry) -> Bool {
        Self.checksum(of: self.path(of: entry.name)) == entry.checksum
    }

    /// Warns of a file that no longer counts as a backup, and renames it if it is damaged.
    func setAside(_ name: String) {
        let path = self.path(of: name)
        guard Files.exists(path) else { return }
        if let backup = try? Backup(path), backup.hasHash, (try? backup.status()) != nil {
            return Console.note("Warning: \(path) was replaced, and no longer counts as a backup")
        }
        var warning = "Warning: \(path) cannot be verified, and no longer counts as a backup"
        let isReadable = Files.isFile(path) && !Files.isLink(path) && access(path, R_OK) == 0
        if isReadable, !Files.exists("\(path).damaged"), rename(path, "\(path).damaged") == 0 {
            warning += ", so its name now ends in .damaged"
        }
        Console.note(warning)
    }

    /// Whether writing to a path would replace a backup or one of the other files here.
    func owns(_ path: String) -> Bool {
        let name = String(path.split(separator: "/").last ?? "")
        let isReserved = ["latest.db", "series.json", "series.lock"].contains(name)
        var (own, other) = (stat(), stat())
        guard isReserved || BackupName(name) != nil, stat(self.root, &own) == 0,
            stat(Files.parent(of: path), &other) == 0
        else { return false }
        return own.st_dev == other.st_dev && own.st_ino == other.st_ino
    }

    var latest: String? { try? Files.destination(ofLink: self.linkPath) }

    func markLatest(_ name: String) throws {
        guard rename(try self.makeFreshLink(to: name), self.linkPath) == 0 else {
            throw PlatformError("replacing", self.linkPath)
        }
        try Files.syncDirectory(self.root)
    }

    /// Without links every run would fail after it has saved its file, and before the deletions.
    func checkLinkSupport() throws {
        do {
            try Files.remove(self.makeFreshLink(to: "latest.db"))
        } catch {
            if error.isDiskFull { throw error }
            throw Failure(
                """
                cannot make a symbolic link in \(self.root): \(error.reason); use a directory on \
                another file system, and copy the backups from there
                """
            )
        }
    }

    private func makeFreshLink(to name: String) throws(PlatformError) -> String {
        let path = self.path(of: "incoming.link")
        if Files.isLink(path) { try Files.remove(path) }
        try Files.makeLink(path, to: name)
        return path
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
        guard BackupName(self.latest ?? "") == nil else { return }
        throw Failure("\(self.linkPath) is not a link to a backup of this command; rename it")
    }
}
