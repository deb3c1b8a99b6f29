import Glibc
package import Platform

/// A directory in which a process has a file open or locked.
///
/// Files are compared by device and inode, since a process in another mount namespace knows them by
/// other paths. /proc shows neither other users' open files nor other pid namespaces, so the locks that
/// the stores hold are tried as well: `ternd` locks its directories, etcd its WAL and its database.
package struct DirectoryUse: Sendable, CustomStringConvertible {
    private struct FileID: Hashable {
        var device: dev_t
        var inode: ino_t

        init(_ status: stat) {
            (self.device, self.inode) = (status.st_dev, status.st_ino)
        }
    }

    package let directory: String
    /// The process; nil when only its lock is visible from here.
    package let process: ProcessState?

    /// The first of these directories that is in use; nil when none is.
    ///
    /// - Throws: When one cannot be read, so that it cannot be told.
    package static func first(among directories: [String]) throws(PlatformError) -> DirectoryUse? {
        var homes: [FileID: String] = [:]
        var locked: String?
        for directory in directories {
            // The final "/." follows a link to the directory; links inside it are not followed.
            for (path, id) in try self.files(at: "\(directory)/.") {
                homes[id] = homes[id] ?? directory
                if locked == nil, self.isLocked(path) { locked = directory }
            }
        }
        guard !homes.isEmpty else { return nil }
        for process in ProcessTable.all() where process.pid != getpid() {
            if let home = self.openFiles(of: process.pid).lazy.compactMap({ homes[$0] }).first {
                return DirectoryUse(directory: home, process: process)
            }
        }
        return locked.map { DirectoryUse(directory: $0, process: nil) }
    }

    package var description: String {
        let holder = self.process.map { "\($0.command) (pid \($0.pid))" } ?? "another process"
        return "\(self.directory) is in use by \(holder)"
    }

    /// The regular files and directories at and below a path.
    private static func files(at path: String) throws(PlatformError) -> [(String, FileID)] {
        var status = stat()
        guard lstat(path, &status) == 0 else {
            if errno == ENOENT || errno == ENOTDIR { return [] }
            throw PlatformError("inspecting", path)
        }
        let kind = status.st_mode & S_IFMT
        guard kind == S_IFDIR else { return kind == S_IFREG ? [(path, FileID(status))] : [] }
        var files = [(path, FileID(status))]
        for name in try Files.list(path) { files += try self.files(at: "\(path)/\(name)") }
        return files
    }

    private static func openFiles(of pid: Int32) -> [FileID] {
        let directory = "/proc/\(pid)/fd"
        return ((try? Files.list(directory)) ?? []).compactMap { name in
            var status = stat()
            return stat("\(directory)/\(name)", &status) == 0 ? FileID(status) : nil
        }
    }

    /// Whether a file has a lock of either kind, `flock` or `fcntl`.
    private static func isLocked(_ path: String) -> Bool {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        var range = flock()
        range.l_type = Int16(F_WRLCK)
        if fcntl(descriptor, F_GETLK, &range) == 0, range.l_type != Int16(F_UNLCK) { return true }
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else { return errno == EWOULDBLOCK }
        flock(descriptor, LOCK_UN)
        return false
    }
}
