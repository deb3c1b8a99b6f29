import Glibc
import Platform
/// An intercepted call that concerns a member's data or WAL directory.
enum DiskCall {
    /// A path that leads to a file while the call waits, even if the file was deleted.
    typealias File = String

    case sync(File)
    case write(File, Range<Int>, isSynced: Bool)
    case allocate(File, sizeMin: Int)
    case truncate(File, size: Int)
    case create(String)
    case rename(String, to: String)
    case delete(String)
    /// A change to directories that the lab cannot revert, such as a rename into or out of them.
    case irreversible

    /// Whether it fails on a full disk.
    var needsSpace: Bool {
        switch self {
        case .write, .allocate, .create: true
        case .sync, .truncate, .rename, .delete, .irreversible: false
        }
    }

    /// Whether the name of one of its files matches a glob pattern.
    func concerns(_ pattern: String) -> Bool {
        let paths: [String] =
            switch self {
            case .sync(let file), .write(let file, _, _), .allocate(let file, _),
                .truncate(let file, _):
                (try? [Files.destination(ofLink: file)]) ?? []
            case .create(let path), .delete(let path): [path]
            case .rename(let source, let destination): [source, destination]
            case .irreversible: []
            }
        return paths.contains {
            fnmatch(pattern, String($0.split(separator: "/").last ?? ""), 0) == 0
        }
    }
}
