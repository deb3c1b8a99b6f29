import CDiskCalls
import Glibc
import Platform

/// An intercepted call that concerns a member's data or WAL directory.
enum DiskCall {
    /// A path that leads to a file while the call waits, even if the file was deleted.
    typealias File = String

    /// The data that a sync makes durable.
    enum Scope {
        case file(File)
        case mappings([SharedMapping])
        /// All files. `syncfs` reports errors, and `sync` cannot.
        case disk(canFail: Bool)

        var canFail: Bool { if case .disk(let canFail) = self { canFail } else { true } }
    }

    case sync(Scope)
    /// Its place depends on the calls before it, so `FileWrite` reads that at the last moment.
    case write(File, tern_disk_call)
    /// The creation of a writable shared mapping.
    case map(File)
    /// Writes or syncs through AIO, whose completion the lab does not see.
    case asynchronous([File], written: [File])
    /// A call after which any file may be synced unseen, such as the setup of an io_uring.
    case opaque
    case allocate(File, sizeMin: Int, zeroed: Range<Int>)
    case truncate(File, size: Int)
    case create(String)
    case rename(String, to: String)
    case delete(String)
    /// A change to directories that the lab cannot revert, such as a rename into or out of them.
    case irreversible

    /// The file whose content or size it changes.
    var changedFile: File? {
        switch self {
        case .write(let file, _), .allocate(let file, _, _), .truncate(let file, _): file
        default: nil
        }
    }

    /// Whether it fails on a full disk.
    var needsSpace: Bool {
        switch self {
        case .write, .allocate, .create: true
        case .asynchronous(_, let written): !written.isEmpty
        case .sync, .truncate, .rename, .delete, .irreversible, .map, .opaque: false
        }
    }

    /// Whether the last part of a path matches a glob pattern.
    static func matches(_ path: String, _ pattern: String) -> Bool {
        fnmatch(pattern, String(path.split(separator: "/").last ?? ""), 0) == 0
    }

    /// Whether the name of one of its files matches a glob pattern.
    func concerns(_ pattern: String) -> Bool {
        func matches(_ path: String) -> Bool { Self.matches(path, pattern) }
        func hasMatchingName(_ file: File) -> Bool {
            (try? Files.destination(ofLink: file)).map(matches) ?? false
        }
        switch self {
        case .sync(.file(let file)), .write(let file, _), .allocate(let file, _, _),
            .truncate(let file, _):
            return hasMatchingName(file)
        case .asynchronous(let files, _): return files.contains(where: hasMatchingName)
        case .sync(.mappings(let mappings)): return mappings.contains { matches($0.path) }
        case .sync(.disk): return true
        case .create(let path), .delete(let path): return matches(path)
        case .rename(let source, let destination): return matches(source) || matches(destination)
        case .irreversible, .map, .opaque: return false
        }
    }
}

extension tern_disk_action {
    var isSync: Bool {
        switch self {
        case .TERN_DISK_SYNC, .TERN_DISK_SYNC_MAPPING, .TERN_DISK_SYNC_FILE_SYSTEM,
            .TERN_DISK_SYNC_ALL:
            true
        default: false
        }
    }
}
