import ClusterModel
import Glibc
import Platform

/// Some directories and all files and directories below them, at one moment.
///
/// It omits symbolic links, and the copies and markers that the lab keeps beside a member's own directory.
package struct DirectoryListing: Equatable, Sendable {
    /// By path.
    package private(set) var entries: [String: FileStatus] = [:]

    /// A directory with a later time may have changed again unnoticed, within one tick of the kernel's clock.
    private var settledBefore = Self.settledTime

    private static var settledTime: Duration {
        var now = timespec()
        clock_gettime(CLOCK_REALTIME, &now)
        return Duration(now) - .milliseconds(50)
    }

    package init(of directories: [String]) {
        for directory in directories { self.add(directory) }
    }

    package static func == (one: Self, other: Self) -> Bool { one.entries == other.entries }

    var files: [String: FileStatus] { self.entries.filter { !$0.value.isDirectory } }

    /// Adds the new names, and returns their entries with those of the directories that may have changed.
    ///
    /// It reads only those directories, so the entries of replaced and deleted files stay as they were.
    mutating func update(_ roots: [String]) -> [String: FileStatus] {
        var update = DirectoryListing(of: [])
        let changed = self.entries.filter { path, status in
            guard status.isDirectory else { return false }
            return status.modified >= self.settledBefore
                || FileStatus(of: path, followsLink: false) != status
        }
        for path in changed.keys + roots.filter({ self.entries[$0] == nil }) {
            update.add(path, skipping: self.entries)
        }
        self.entries.merge(update.entries) { $1 }
        self.settledBefore = update.settledBefore
        return update.entries
    }

    private mutating func add(_ path: String, skipping known: [String: FileStatus] = [:]) {
        guard let status = FileStatus(of: path, followsLink: false) else { return }
        self.entries[path] = status
        guard status.isDirectory, let names = try? Files.list(path) else { return }
        for name in names where !name.hasPrefix("\(StoreProfile.ownDirectory)+") {
            let child = "\(path)/\(name)"
            if known[child] == nil { self.add(child, skipping: known) }
        }
    }
}
