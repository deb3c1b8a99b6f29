import Foundation
import Platform
import TestSupport
import Testing

/// `tern`, run with a state directory of its own, which is taken down at the end.
struct Shell: Sendable {
    let scratch: TemporaryDirectory
    let environment: [String: String]

    /// Lets `body` use a shell, and takes down whatever it left, also when it throws.
    static func use(_ body: (Shell) async throws -> Void) async throws {
        let shell = try Shell()
        do {
            try await body(shell)
        } catch {
            _ = try? await shell.tern("down", "--all", "-v")
            throw error
        }
        #expect(try await shell.tern("down", "--all", "-v").status == 0)
        #expect(try shell.left().isEmpty)
    }

    private init() throws {
        self.scratch = try TemporaryDirectory()
        var environment = Environment.all()
        environment["XDG_STATE_HOME"] = "\(self.scratch.path)/state"
        environment["TERN_ETCD"] = try ToolLookup.etcd()
        self.environment = environment
    }

    var root: String { "\(self.scratch.path)/state/tern/clusters" }

    func tern(_ arguments: String..., with more: [String: String] = [:]) async throws -> ToolResult
    {
        try await self.tern(arguments, with: more)
    }

    func tern(_ arguments: [String], with more: [String: String] = [:]) async throws -> ToolResult {
        try await BuiltTool.tern(
            arguments,
            environment: self.environment.merging(more) { $1 },
            directory: self.scratch.path
        )
    }

    /// The clusters that have left anything.
    func left() throws -> [String] {
        try Files.list(self.root)
    }

    func json(_ result: ToolResult) throws -> [String: Any] {
        let value = try JSONSerialization.jsonObject(with: Data(result.output.utf8))
        return try #require(value as? [String: Any])
    }

    /// Expects `tern status` to tell where clients connect, and what is behind the links only with -v.
    func expectAddresses(_ status: [String: Any]) async throws {
        let members = try #require(status["members"] as? [[String: Any]])
        let plain = try await self.tern("status").output
        let verbose = try await self.tern("status", "-v").output
        for member in members {
            let client = try #require(member["clientURL"] as? String)
            let inner = try #require(member["listenClientURL"] as? String)
            #expect(plain.contains(client) && !plain.contains(inner), "\(plain)")
            #expect(verbose.contains(client) && verbose.contains(inner), "\(verbose)")
        }
    }

    /// Has a shell do what a command has printed after "use it:", as `change` leaves it.
    func paste(
        _ printed: ToolResult,
        _ change: (String) -> String = { $0 }
    ) async throws -> ToolResult {
        let lines = printed.output.split(separator: "\n")
        let line = try #require(lines.first { $0.hasPrefix("use it:") }, "\(printed.errors)")
        let command = change(String(line.dropFirst("use it:".count)))
        return try await BuiltTool.run("/bin/sh", ["-c", command], environment: self.environment)
    }

    func write(_ text: String, to name: String) throws {
        try Files.writeAtomically(Array(text.utf8), to: "\(self.scratch.path)/\(name)")
    }

    /// Has a shell script stand in for etcd, which is asked for its version first; what names it to `tern`.
    func playEtcd(_ script: String) throws -> [String: String] {
        let path = "\(self.scratch.path)/etcd"
        let version = "[ \"$1\" = --version ] && echo etcd Version: 3.4.0 && exit"
        let text = "#!/bin/sh\n\(version)\n\(script)\n"
        try Files.writeAtomically(Array(text.utf8), to: path, mode: 0o755)
        return ["TERN_ETCD": path]
    }
}
