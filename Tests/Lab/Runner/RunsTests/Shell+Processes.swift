import Foundation
import Platform
import Supervision
import TestSupport

extension Shell {
    /// Runs `tern` as the user nobody if the tests run as root.
    func ternWithoutRoot(_ command: String) async throws -> ToolResult {
        let arguments = command.split(separator: " ").map(String.init)
        guard geteuid() == 0 else { return try await self.tern(arguments) }
        // That user may be unable to enter the build directory and root's home.
        let programs = try [
            "tern": BuiltTool.path("tern"), "ternd": BuiltTool.path("ternd"),
            "etcd": ToolLookup.etcd(),
        ]
        for (name, path) in programs where !Files.exists(self.path(name)) {
            let source = URL(filePath: path).resolvingSymlinksInPath().path
            if link(source, self.path(name)) != 0 {
                try FileManager.default.copyItem(atPath: source, toPath: self.path(name))
            }
        }
        chmod(self.scratch.path, 0o777)
        return try await BuiltTool.run(
            "/usr/bin/setpriv",
            ["--reuid=65534", "--regid=65534", "--clear-groups", self.path("tern")] + arguments,
            environment: [
                "PATH": "/usr/bin:/bin", "HOME": self.scratch.path,
                "XDG_STATE_HOME": self.path("state"),
                "TERN_ETCD": self.path("etcd"), "TERN_TERND": self.path("ternd"),
            ],
            directory: self.scratch.path
        )
    }

    /// The process of a member of the cluster `ops`.
    func pid(of member: String) -> Int32? {
        guard case .running(let record) = self.directory.supervision() else { return nil }
        return record.members[member].flatMap { $0.isAlive ? $0.pid : nil }
    }

    /// The processes that work in this shell's directory or name it, whether or not the lab recorded them.
    func processes() -> [Int32] {
        ((try? Files.list("/proc")) ?? []).compactMap { Int32($0) }.filter { pid in
            let traces = [
                try? Files.destination(ofLink: "/proc/\(pid)/cwd"),
                try? Files.readText("/proc/\(pid)/cmdline"),
            ]
            return traces.contains { $0?.contains(self.scratch.path) == true }
        }
    }
}
