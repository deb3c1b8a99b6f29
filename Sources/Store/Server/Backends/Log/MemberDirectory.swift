import Glibc
package import Platform
package import Storage

/// The directory of one member, held by this process alone for as long as the value lives.
///
///     <data-dir>/member/snap/db            the database
///                           /*.snap        snapshots' metadata
///                      /wal/*.wal          the log, unless it has a directory of its own
///
/// Laid out as etcd's. The lock is on the directory `member` itself, so that taking it changes
/// nothing, and it is gone when the process is, however it ended.
package final class MemberDirectory: Sendable {
    /// `<data-dir>/member`.
    package let path: String
    /// What somebody should know who looks after the machine; one sentence each.
    package let warnings: [String]
    let walPath: String
    private let locks: [Int32]

    /// Opens the directory of a member, making what is missing of it, durably.
    ///
    /// - Parameters:
    ///   - dataDirectory: The member's data directory.
    ///   - walDirectory: Where the log is, when it is not with the rest.
    /// - Throws: When something else is there, it cannot be written, or another process has it.
    package init(dataDirectory: String, walDirectory: String? = nil) throws(PlatformError) {
        let path = "\(dataDirectory)/member"
        let walPath = walDirectory ?? "\(path)/wal"
        self.path = path
        self.walPath = walPath
        for directory in [dataDirectory, path, "\(path)/snap", walPath] {
            try Self.make(directory)
            try Self.checkAccess(directory)
        }
        self.warnings = Self.warnings(dataDirectory)
        var locks: [Int32] = []
        do throws(PlatformError) {
            for directory in walDirectory == nil ? [path] : [path, walPath] {
                locks.append(try Self.lock(directory))
            }
        } catch {
            for lock in locks { close(lock) }
            throw error
        }
        self.locks = locks
    }

    deinit {
        self.locks.forEach(Self.unlock)
    }

    package var databasePath: String { "\(self.path)/snap/db" }

    package func path(of directory: StoredFile.Directory) -> String {
        switch directory {
        case .wal: self.walPath
        case .snap: "\(self.path)/snap"
        }
    }

    package func path(of file: StoredFile) -> String {
        "\(self.path(of: file.directory))/\(file.name)"
    }

    /// Whether a member's log is there; looks without touching anything.
    package static func holdsMember(
        dataDirectory: String,
        walDirectory: String? = nil
    ) throws(PlatformError) -> Bool {
        try Files.list(walDirectory ?? "\(dataDirectory)/member/wal").contains {
            if case .segment = StoredFile(name: $0, in: .wal) { true } else { false }
        }
    }

    /// How many bytes this process may still write, on the fullest of the disks it writes to.
    package func freeBytes() throws(PlatformError) -> Int {
        try Self.freeBytes(self.path, self.walPath)
    }

    /// How many bytes a member would find there, before anything of it is made.
    package static func freeBytes(
        dataDirectory: String,
        walDirectory: String? = nil
    ) throws(PlatformError) -> Int {
        func existing(_ path: String) -> String {
            var path = path
            while !Files.isDirectory(path), path.contains("/"), path != "/" {
                path = Files.parent(of: path)
            }
            return Files.isDirectory(path) ? path : "."
        }
        return try self.freeBytes(existing(dataDirectory), existing(walDirectory ?? dataDirectory))
    }

    private static func freeBytes(_ directories: String...) throws(PlatformError) -> Int {
        var least = Int.max
        for directory in directories {
            var status = statvfs()
            guard statvfs(directory, &status) == 0 else {
                throw PlatformError("checking the free space of", directory)
            }
            least = min(least, Int(status.f_bavail) * Int(status.f_frsize))
        }
        return least
    }

    /// Makes a directory that only its owner enters, and its name durable.
    ///
    /// Missing parents are made first and synced last, so that a kill during a sync leaves all of them.
    private static func make(_ path: String) throws(PlatformError) {
        let missing = Array(
            sequence(first: path, next: Files.parent).prefix { !Files.isDirectory($0) && $0 != "." }
        )
        for path in missing.reversed() {
            guard mkdir(path, 0o700) == 0 || errno == EEXIST else {
                throw PlatformError("creating the directory", path)
            }
            guard Files.isDirectory(path) else {
                throw PlatformError(
                    "opening",
                    path,
                    reason: "it is not a directory; use another path"
                )
            }
        }
        for path in missing { try Files.syncDirectory(Files.parent(of: path)) }
    }

    private static func checkAccess(_ path: String) throws(PlatformError) {
        guard access(path, R_OK | W_OK | X_OK) == 0 else {
            throw PlatformError("opening the directory", path)
        }
    }

    package static func unlock(_ descriptor: Int32) {
        // Closing alone would leave the lock with a child that is being forked at this moment.
        flock(descriptor, LOCK_UN)
        close(descriptor)
    }

    /// Takes a directory's lock, for `unlock`; fails when another process has it.
    package static func lock(_ path: String) throws(PlatformError) -> Int32 {
        let descriptor = try Files.openDirectory(path)
        if flock(descriptor, LOCK_EX | LOCK_NB) == 0 { return descriptor }
        let code = errno
        close(descriptor)
        if code == EBADF || code == ENOLCK || code == EOPNOTSUPP {
            // NFS locks only what is open for writing, which no directory can be.
            throw PlatformError(
                "locking",
                path,
                reason: """
                    its file system does not support the required locks (as with NFS); use a \
                    directory on a local disk
                    """
            )
        }
        guard code == EWOULDBLOCK else { throw PlatformError("locking", path, code: code) }
        throw PlatformError(
            "locking",
            path,
            reason: "another process is using it; stop that process or use another data directory"
        )
    }

    private static func warnings(_ dataDirectory: String) -> [String] {
        var warnings: [String] = []
        var status = stat()
        if stat(dataDirectory, &status) == 0, status.st_mode & 0o777 != 0o700 {
            let mode = String(status.st_mode & 0o777, radix: 8)
            warnings.append(
                """
                \(dataDirectory) has mode \(mode) and is accessible to other users; mode 700 \
                is recommended
                """
            )
        }
        let known = ["member", "fixtures", "proxy", "lost+found"]
        for name in (try? Files.list(dataDirectory)) ?? [] where !known.contains(name) {
            let hint =
                name == "wal"
                ? ". If it is a member's WAL, set --data-dir to the parent directory" : ""
            warnings.append(
                "ignoring unexpected file \(dataDirectory)/\(name)\(hint)"
            )
        }
        return warnings
    }
}
