import Glibc
import Platform
import TestSupport
import Testing

/// Programs that run in one directory, each under a name, and are killed when it goes.
final class Stage {
    private let directory: TemporaryDirectory
    private var pids: [String: Int32] = [:]
    /// What every command is run through.
    var prefix: [String] = []

    init() throws {
        self.directory = try TemporaryDirectory()
    }

    deinit {
        for name in Array(self.pids.keys) { self.end(name, by: SIGKILL) }
    }

    var path: String { self.directory.path }

    @discardableResult
    func start(_ name: String, _ command: [String]) throws -> Int32 {
        let pid = try ChildSpawner.shared.spawn(
            self.prefix + ["/usr/bin/env", "-C", self.path] + command,
            output: "\(self.path)/\(name).log"
        )
        self.pids[name] = pid
        return pid
    }

    func end(_ name: String, by signal: Int32) {
        guard let pid = self.pids.removeValue(forKey: name) else { return }
        kill(pid, signal)
        waitpid(pid, nil, 0)
        FixtureCleanup.shared.reaped(pid)
    }

    func run(_ command: [String]) async throws -> ToolResult {
        let whole = self.prefix + ["/usr/bin/env", "-C", self.path] + command
        return try await BuiltTool.run(whole[0], Array(whole.dropFirst()))
    }

    func etcdctl(_ endpoint: String, _ words: String...) async throws -> String {
        let result = try await self.run(
            [try ToolLookup.etcdctl(), "--endpoints=\(endpoint)", "--command-timeout=60s"] + words
        )
        try #require(result.status == 0, "\(words): \(result.errors)")
        return result.output
    }

    /// Waits until the program's log has said the words so often.
    func hear(_ name: String, _ words: String, times: Int = 1) async throws {
        let log = { try Files.readText("\(self.path)/\(name).log") }
        let isSaid = try await eventually { try log().ranges(of: words).count >= times }
        let said = try log()
        try #require(isSaid, "\(name) does not say \(words): \(said.suffix(3_000))")
    }

    /// A member's command line; it listens where it is reached.
    static func member(_ program: String, _ name: String, client: String, peer: String) -> [String]
    {
        [
            program, "--name=\(name)", "--listen-client-urls=\(client)",
            "--advertise-client-urls=\(client)", "--listen-peer-urls=\(peer)",
            "--initial-advertise-peer-urls=\(peer)",
        ]
    }

    static let ready = "ready to serve client requests"
}
