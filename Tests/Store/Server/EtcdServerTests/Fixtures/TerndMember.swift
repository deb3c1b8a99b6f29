import EtcdAPI
import EtcdClient
import Glibc
import NIOPosix
import Platform
import TLS
import TestSupport
import Testing

func ternd(
    _ count: Int = 1,
    flags: [String] = [],
    security: ClusterSecurity = ClusterSecurity()
) async throws -> EtcdFixture {
    let programs = [String](repeating: try BuiltTool.path("ternd"), count: count)
    return try await security.start(programs, flags: flags)
}

/// A `ternd` with exactly these flags and a directory of its own, killed at the end.
func withTernd<Result>(
    _ flags: [String],
    _ body: (TemporaryDirectory) async throws -> Result
) async throws -> Result {
    let directory = try TemporaryDirectory()
    let program = try BuiltTool.path("ternd")
    let arguments = [program, "--data-dir=\(directory.path)/data"] + flags
    return try await withProcess(arguments, output: "\(directory.path)/log") {
        try await body(directory)
    }
}

func withProcess<Result>(
    _ arguments: [String],
    output: String,
    _ body: () async throws -> Result
) async throws -> Result {
    let pid = try ChildSpawner.shared.spawn(arguments, output: output)
    defer {
        kill(pid, SIGKILL)
        waitpid(pid, nil, 0)
        FixtureCleanup.shared.reaped(pid)
    }
    return try await body()
}

/// The status and the body of the answer to a request over HTTP/1.0.
func askHTTP(
    _ port: Int,
    _ line: String,
    headers: String = "",
    body: some Collection<UInt8> = []
) -> String {
    let head =
        "\(line) HTTP/1.0\r\nHost: 127.0.0.1\r\n\(headers)Content-Length: \(body.count)\r\n\r\n"
    let answer = String(
        decoding: PlainExchange.ask(port: port, Array(head.utf8) + body) ?? [],
        as: UTF8.self
    )
    let parts = answer.split(separator: "\r\n\r\n", maxSplits: 1)
    let status = answer.split(separator: " ").dropFirst().first ?? "nobody"
    return "\(status) \(parts.count > 1 ? parts[1] : "")"
}

extension EtcdMember {
    var etcdctl: Etcdctl { Etcdctl(endpoint: self.clientURL, flags: self.tls.client?.flags ?? []) }

    /// Reads a key through this member once it answers; empty when the key is not there.
    func read(_ key: String) async throws -> String {
        try await self.etcdctl.run(["get", key, "--print-value-only"]).trimmingNewline
    }

    /// Waits until the server log has each of the texts.
    func awaitLog(_ texts: String...) async throws {
        for text in texts {
            let isLogged = try await eventually { try Files.readText(self.logPath).contains(text) }
            try #require(isLogged, "\(self.name) does not log \(text)")
        }
    }

    func leads() async throws -> Bool {
        try await self.etcdctl.run(["endpoint", "status"]).contains(", true, false,")
    }

    static func leader(of members: [EtcdMember]) async throws -> EtcdMember {
        var leader: EtcdMember?
        _ = try await eventually {
            for member in members where try await member.leads() { leader = member }
            return leader != nil
        }
        return try #require(leader)
    }

    /// Asks this member alone, through a client that never retries.
    func asking<Answer: Sendable>(
        token: String? = nil,
        _ body: (EtcdClient) async throws -> Answer
    ) async throws -> Answer {
        var options = EtcdClientOptions(mode: .lab, timeout: .seconds(60))
        options.token = token
        options.connectTimeout = .seconds(60)
        options.tls = try self.tls.client.map { try TLSContext($0.settings) }
        let client = EtcdClient(
            endpoints: [try Endpoint(parsing: self.clientURL)],
            group: MultiThreadedEventLoopGroup.singleton,
            options: options
        )
        do {
            let answer = try await body(client)
            await client.shutdown()
            return answer
        } catch {
            await client.shutdown()
            throw error
        }
    }

    func status() async throws -> StatusResponse {
        try await self.asking { try await $0.status(StatusRequest()) }
    }
}

extension String {
    fileprivate var trimmingNewline: String {
        self.hasSuffix("\n") ? String(self.dropLast()) : self
    }
}
