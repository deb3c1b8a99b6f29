import CDiskCalls
import Glibc

/// The identity of a regular file or a directory, which no rename, link or mount changes.
struct FileID: Hashable {
    var device: dev_t
    var inode: ino_t
    /// A new file often gets the inode number of a deleted one.
    var created: Duration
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

    init?(of path: String, followsLink: Bool = true) {
        var status = tern_disk_status()
        guard tern_disk_stat(path, followsLink, &status) else { return nil }
        let kind = status.mode & S_IFMT
        guard kind == S_IFREG || kind == S_IFDIR else { return nil }
        self.id = FileID(
            device: dev_t(status.device),
            inode: ino_t(status.inode),
            created: Duration(status.created)
        )
        self.isDirectory = kind == S_IFDIR
        self.size = Int(status.size)
        self.modified = Duration(status.modified)
    }

    /// Whether it is the same file as an earlier one, and no shorter.
    package func continues(_ earlier: FileStatus) -> Bool {
        self.id == earlier.id && (self.isDirectory || self.size >= earlier.size)
    }

    package var hasData: Bool { !self.isDirectory && self.size > 0 }
}
