import ClusterModel
import Platform

/// Some directories and all files and directories below them, at one moment.
///
/// It omits symbolic links, and the copies and markers that the lab keeps beside a member's own directory.
package struct DirectoryListing: Equatable, Sendable {
    /// By path.
    package private(set) var entries: [String: FileStatus] = [:]

    package init(of directories: [String]) {
        for directory in directories { self.add(directory) }
    }

    var files: [String: FileStatus] { self.entries.filter { !$0.value.isDirectory } }

    private mutating func add(_ path: String) {
        guard let status = FileStatus(of: path, followsLink: false) else { return }
        self.entries[path] = status
        guard status.isDirectory, let names = try? Files.list(path) else { return }
        for name in names where !name.hasPrefix("\(StoreProfile.ownDirectory)+") {
            self.add("\(path)/\(name)")
        }
    }
}
