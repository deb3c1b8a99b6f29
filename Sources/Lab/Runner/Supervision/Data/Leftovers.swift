import Glibc
import LabPlatform
import Platform

/// Paths that must not outlive this process, such as scratch stores and copies of a user's snapshot.
///
/// They are listed in a file of the state directory, which the process keeps locked. If it dies before
/// it has deleted them, the next command finds the file unlocked. That command deletes paths with
/// unique names, and only reports others, because the user may have put files there since.
///
///     PID-RANDOM[.unique].leftovers   absolute paths, each followed by a zero byte
package struct Leftovers: Sendable {
    private static let suffix = ".leftovers"
    private static let uniqueSuffix = ".unique" + Self.suffix
    private static var directory: String { Files.parent(of: LabState.root()) }

    private let paths: [String]
    private let record: String
    private let lock: FileLock?

    /// Records the paths, before anything is written to them.
    ///
    /// Without a writable state directory, only `delete` removes them.
    package init(_ paths: [String], haveUniqueNames: Bool) {
        self.paths = paths
        let stem = "\(Self.directory)/\(getpid())-\(UInt64.random(in: .min ... .max))"
        self.record = stem + (haveUniqueNames ? Self.uniqueSuffix : Self.suffix)
        // The file gets its name only when it is complete and locked.
        do {
            try Files.makeDirectories(Self.directory)
            let list = try paths.map { try Files.absolute($0) + "\0" }.joined()
            try Files.writeAtomically(list.utf8, to: stem)
            self.lock = try FileLock.take(stem)
            rename(stem, self.record)
        } catch {
            self.lock = nil
        }
    }

    /// Deletes the paths, and returns the errors of those that remain for a later command.
    @discardableResult
    package func delete() -> [String] {
        let failures = Self.delete(self.paths)
        withExtendedLifetime(self.lock) { if failures.isEmpty { unlink(self.record) } }
        return failures
    }

    /// Deletes what this process has recorded, just before it exits in the middle of its work.
    ///
    /// The records stay, because its children may still write.
    package static func deleteOwn() {
        for record in self.records where record.hasPrefix("\(self.directory)/\(getpid())-") {
            _ = self.delete(self.existingPaths(in: record))
        }
    }

    /// Deletes or reports what dead processes have recorded, and returns a sentence for each path.
    package static func sweep() -> [String] {
        self.records.flatMap { record -> [String] in
            guard let lock = try? FileLock.take(record) else { return [] }
            let paths = self.existingPaths(in: record)
            let isUnique = record.hasSuffix(self.uniqueSuffix)
            let failures = isUnique ? self.delete(paths) : []
            withExtendedLifetime(lock) { if failures.isEmpty { unlink(record) } }
            guard isUnique else {
                return paths.map {
                    "warning: a killed run left \($0), which may hold data or secrets of its snapshot"
                }
            }
            return paths.filter { !Files.exists($0) }
                .map { "note: deleted \($0), which a killed command had left" }
                + failures.map { "warning: files of a killed command remain: \($0)" }
        }
    }

    private static var records: [String] {
        let names = (try? Files.list(self.directory)) ?? []
        return names.filter { $0.hasSuffix(self.suffix) }.map { "\(self.directory)/\($0)" }
    }

    private static func existingPaths(in record: String) -> [String] {
        let list = (try? Files.readText(record)) ?? ""
        return self.existing(list.split(separator: "\0").map(String.init))
    }

    /// The paths that exist, and the files FILE.RANDOM.part that an interrupted backup leaves beside them.
    private static func existing(_ paths: [String]) -> [String] {
        paths.flatMap { path in
            let parent = Files.parent(of: path)
            let siblings = ((try? Files.list(parent)) ?? []).map { "\(parent)/\($0)" }
            return [path].filter(Files.exists)
                + siblings.filter { $0.hasSuffix(".part") && $0.hasPrefix("\(path).") }
        }
    }

    private static func delete(_ paths: [String]) -> [String] {
        self.existing(paths).compactMap { path in
            do {
                try Files.remove(path)
                return nil
            } catch {
                return "\(error)"
            }
        }
    }
}
