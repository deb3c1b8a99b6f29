import Glibc

/// The identity of a regular file or a directory, which no rename, link or mount changes.
struct FileID: Hashable {
    var device: dev_t
    var inode: ino_t
}

extension FileID {
    /// The regular file at a path; nil for anything else.
    init?(of path: String) {
        guard let status = FileStatus(of: path), !status.isDirectory else { return nil }
        self = status.id
    }
}

/// The metadata that shows whether a regular file or a directory has changed.
package struct FileStatus: Equatable, Sendable {
    let id: FileID
    let isDirectory: Bool
    let size: Int
    /// The time of the last change to its content, since 1970.
    let modified: Duration

    /// The current time on the clock of `modified`.
    static var now: Duration {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Duration(time)
    }

    init?(of path: String, followsLink: Bool = true) {
        var status = stat()
        let result = followsLink ? stat(path, &status) : lstat(path, &status)
        let kind = status.st_mode & S_IFMT
        guard result == 0, kind == S_IFREG || kind == S_IFDIR else { return nil }
        self.id = FileID(device: status.st_dev, inode: status.st_ino)
        self.isDirectory = kind == S_IFDIR
        self.size = status.st_size
        self.modified = Duration(status.st_mtim)
    }

    /// Whether it is the same file as an earlier one, and no shorter.
    package func continues(_ earlier: FileStatus) -> Bool {
        self.id == earlier.id && (self.isDirectory || self.size >= earlier.size)
    }

    package var hasData: Bool { !self.isDirectory && self.size > 0 }
}
