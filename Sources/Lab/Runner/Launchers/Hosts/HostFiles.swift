import Glibc
import Platform

/// The files and programs of the machine that runs a member.
package protocol HostFiles: Sendable {
    func exists(_ path: String) async throws -> Bool
    /// Deletes a file or a tree, if it exists.
    func remove(_ path: String) async throws
    /// Renames a file or a directory atomically.
    func move(_ path: String, to destination: String) async throws
    /// Runs a program to its end and returns its standard output.
    ///
    /// - Throws: `ClustersError` with the program's last message if it fails.
    func run(_ program: String, _ arguments: [String]) async throws -> String
    /// Makes a directory of this machine available at `path`, owned by `user` or `user:group`.
    ///
    /// For a member of this machine, both paths are the same.
    func receive(_ directory: String, at path: String, owner: String?) async throws
}

extension HostFiles {
    /// Renames a directory to `PATH.old-SECONDS` and returns that path; nil if it does not exist.
    package func moveAside(_ path: String) async throws -> String? {
        guard try await self.exists(path) else { return nil }
        var seconds = Int(MonotonicClock.wallSeconds())
        while try await self.exists("\(path).old-\(seconds)") { seconds += 1 }
        let aside = "\(path).old-\(seconds)"
        try await self.move(path, to: aside)
        return aside
    }
}

/// The files of this machine, as the current user.
package struct LocalFiles: HostFiles {
    package init() {}

    package func exists(_ path: String) -> Bool { Files.exists(path) }

    @concurrent
    package func remove(_ path: String) async throws { try Files.remove(path) }

    package func move(_ path: String, to destination: String) throws {
        guard rename(path, destination) == 0 else { throw PlatformError("renaming", path) }
        try Files.syncDirectory(Files.parent(of: destination))
    }

    package func run(_ program: String, _ arguments: [String]) async throws -> String {
        // The caller's ETCDCTL_ and ETCD_ variables must not change what the arguments mean.
        let plan = ProcessPlan(program, arguments, environment: [:])
        return try await CapturedCommand.output(of: plan, for: "running \(program)")
    }

    /// The process launcher ignores `User=`, so there is nothing to do.
    package func receive(_ directory: String, at path: String, owner: String?) {}
}
