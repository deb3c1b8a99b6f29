import Glibc
import Platform

/// The files that a restore has written, recorded before it renames them into place.
///
/// The next restore replaces only these, and only while they are unmodified: etcd ignores the marker of
/// an interrupted restore, and may have run on them since. One line a file:
///
///     <inode> <size> <seconds>.<nanoseconds of the last modification>
struct RestoreManifest {
    private let lines: Set<Substring>

    /// Reads the manifest of a staging directory; nil when there is none.
    init?(in staging: String) {
        guard let text = try? Files.readText("\(staging)/manifest") else { return nil }
        self.lines = Set(text.split(separator: "\n"))
    }

    /// Records the files in `directories`, durably.
    static func write(of directories: [String], in staging: String) throws {
        let text = try directories.flatMap(Self.lines(of:)).joined(separator: "\n")
        try Files.writeAtomically(text.utf8, to: "\(staging)/manifest", mode: 0o600)
        try Files.syncDirectory(staging)
    }

    /// Whether every file at or below `path` is recorded and unmodified.
    func covers(_ path: String) -> Bool {
        (try? Self.lines(of: path))?.allSatisfy { self.lines.contains($0[...]) } ?? false
    }

    private static func lines(of path: String) throws -> [String] {
        var file = stat()
        guard lstat(path, &file) == 0 else { throw PlatformError("inspecting", path) }
        guard file.st_mode & S_IFMT == S_IFDIR else {
            return ["\(file.st_ino) \(file.st_size) \(file.st_mtim.tv_sec).\(file.st_mtim.tv_nsec)"]
        }
        return try Files.list(path).flatMap { try Self.lines(of: "\(path)/\($0)") }
    }
}
