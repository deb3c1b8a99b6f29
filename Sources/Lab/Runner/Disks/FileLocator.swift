import Glibc
import LabPlatform
import Platform
import Synchronization

/// Finds the lab's path of a file that a process may know by another, as behind a bind mount.
final class FileLocator: Sendable {
    /// The path is part of the key, because inode numbers are reused.
    private struct Directory: Hashable {
        let id: FileID
        let path: String
    }

    private struct Cache {
        var listing = DirectoryListing(of: [])
        /// The paths of that listing, which may be outdated.
        var paths: [FileID: String] = [:]
        var outside: Set<Directory> = []

        mutating func index(_ entries: [String: FileStatus]) {
            let paths = Dictionary(entries.map { ($0.value.id, $0.key) }, uniquingKeysWith: min)
            self.paths.merge(paths) { $1 }
        }

        func path(of id: FileID) -> String? {
            self.paths[id].flatMap { FileStatus(of: $0)?.id == id ? $0 : nil }
        }
    }

    private static let outsideMax = 4_096

    /// Canonical paths.
    let directories: [String]
    private let cache = Mutex(Cache())
    /// Gets the start of each listing that a lookup has needed, on the monotonic clock.
    private let didList: @Sendable (_ start: Int64) -> Void

    init(directories: [String], didList: @escaping @Sendable (Int64) -> Void = { _ in }) {
        self.directories = directories
        self.didList = didList
    }

    /// Starts from a listing, so that no call of the process has to wait for a full one.
    func adopt(_ listing: DirectoryListing) {
        self.cache.withLock { cache in
            cache.listing = listing
            cache.index(listing.entries)
        }
    }

    /// Whether a path of the lab is one of the directories, or below one.
    func contains(_ path: String) -> Bool {
        self.directories.contains { path == $0 || path.hasPrefix("\($0)/") }
    }

    /// Prefixes a path that `/proc` shows for a thread, so that it leads through that thread's mounts.
    static func handle(of path: String, in thread: pid_t) -> String {
        let link = "/proc/\(thread)/root"
        guard let root = try? Files.destination(ofLink: link) else { return path }
        // After a chroot, the path begins with the new root.
        return link + (path.hasPrefix("\(root)/") ? String(path.dropFirst(root.count)) : path)
    }

    /// The lab's path of an open or mapped file, which `/proc` shows as `shown`; nil if it is outside.
    func path(of handle: String, shownAs shown: String, in thread: pid_t) -> String? {
        if self.contains(shown) { return shown }
        guard let status = FileStatus(of: handle) else { return nil }
        if status.isDirectory { return self.path(of: Directory(id: status.id, path: shown)) }
        if let path = self.path(ofEntry: Self.handle(of: shown, in: thread)), self.contains(path) {
            return path
        }
        // A single file can be linked or mounted too.
        return self.cache.withLock { $0.path(of: status.id) }
    }

    /// A path for the lab to a directory entry, which need not exist or be inside.
    func path(ofEntry handle: String) -> String? {
        let parts = handle.split(separator: "/")
        guard let name = parts.last else { return nil }
        let parent = "/" + parts.dropLast().joined(separator: "/")
        let shown = Files.canonical(parent)
        guard let id = FileStatus(of: parent)?.id else { return nil }
        let isShared = FileStatus(of: shown)?.id == id
        if isShared, self.contains(shown) { return "\(shown)/\(name)" }
        if let path = self.path(of: Directory(id: id, path: shown)) { return "\(path)/\(name)" }
        return isShared ? "\(shown)/\(name)" : handle
    }

    private func path(of directory: Directory) -> String? {
        self.cache.withLock { cache in
            if let path = cache.path(of: directory.id) { return path }
            guard !cache.outside.contains(directory) else { return nil }
            let start = MonotonicClock.now()
            let entries = cache.listing.update(self.directories)
            cache.index(entries)
            self.didList(start)
            if let path = cache.path(of: directory.id) { return path }
            if cache.outside.count == Self.outsideMax { cache.outside = [] }
            cache.outside.insert(directory)
            return nil
        }
    }
}
