import EtcdAPI
import EtcdClient
import Glibc
import NIOPosix
import Platform
import TestSupport
import Testing

/// The only member of a cluster, whose directory either store is started on.
final class MovingMember {
    let stage: Stage
    let client: String
    let peer: String
    private var starts = 0
    /// How many bytes of values were put.
    private var written = 0

    init() throws {
        self.stage = try Stage()
        let ports = try FreePorts.pick(2)
        (self.client, self.peer) = ("http://127.0.0.1:\(ports[0])", "http://127.0.0.1:\(ports[1])")
    }

    var data: String { "\(self.stage.path)/n1.etcd" }
    var database: String { "\(self.data)/member/snap/db" }

    /// What it is founded with, for a start or a restore.
    var founding: [String] {
        [
            "--name=n1", "--initial-cluster=n1=\(self.peer)",
            "--initial-advertise-peer-urls=\(self.peer)",
        ]
    }

    /// The command line of "etcd" or "ternd".
    func command(_ store: String, _ flags: [String] = []) throws -> [String] {
        let program = try store == "etcd" ? ToolLookup.etcd() : BuiltTool.path(store)
        return Stage.member(program, "n1", client: self.client, peer: self.peer) + [
            "--initial-cluster=n1=\(self.peer)", "--heartbeat-interval=10",
            "--election-timeout=100",
        ] + flags
    }

    /// Starts a store and waits until it serves.
    func start(_ store: String, _ flags: String...) async throws {
        self.starts += 1
        try self.stage.start("\(self.starts)", try self.command(store, flags))
        try await self.stage.hear("\(self.starts)", Stage.ready)
    }

    /// Starts `ternd`; false when its log has `refusal` instead of saying that it serves.
    func start(unless refusal: String, _ flags: [String]) async throws -> Bool {
        self.starts += 1
        try self.stage.start("\(self.starts)", try self.command("ternd", flags))
        let log = { try Files.readText("\(self.stage.path)/\(self.starts).log") }
        let hasAnswered = try await eventually {
            try [Stage.ready, refusal].contains(where: log().contains)
        }
        let said = try log()
        try #require(hasAnswered, "\(said.suffix(3_000))")
        return said.contains(Stage.ready)
    }

    func end(by signal: Int32 = SIGKILL) {
        self.stage.end("\(self.starts)", by: signal)
        shortenLog(in: self.data, to: 65_536 + self.written)
    }

    func ask<Answer: Sendable>(_ body: (EtcdClient) async throws -> Answer) async throws -> Answer {
        let client = EtcdClient(
            endpoints: [try Endpoint(parsing: self.client)],
            group: MultiThreadedEventLoopGroup.singleton,
            options: EtcdClientOptions(mode: .lab, timeout: .seconds(60))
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

    func put(_ numbers: Range<Int>, bytes: Int = 10) async throws {
        self.written += numbers.count * bytes
        let value = [UInt8](repeating: 0x78, count: bytes)
        try await self.ask { client in
            for number in numbers {
                _ = try await client.put(PutRequest(key: Array("k\(number)".utf8), value: value))
            }
        }
    }

    /// How many keys there are, and the revision.
    func count() async throws -> [Int64] {
        let all = RangeRequest(key: [0], rangeEnd: [0], countOnly: true)
        let answer = try await self.ask { try await $0.range(all) }
        return [answer.count, answer.header?.revision ?? 0]
    }

    func hash() async throws -> UInt32 {
        _ = try await self.count()
        return try await self.ask { try await $0.hashKV(HashKVRequest()).hash }
    }

    func members() async throws -> MemberListResponse {
        try await self.ask { try await $0.memberList(MemberListRequest()) }
    }

    /// The names in one of its directories.
    func files(_ directory: String) throws -> [String] {
        try Files.list("\(self.data)/member/\(directory)")
    }

    func run(_ command: String...) async throws {
        let result = try await self.stage.run(command)
        try #require(result.status == 0, "\(command): \(result.errors)")
    }
}

/// Takes most zeros off the segment that etcd has prepared, which a debug build reads for seconds.
func shortenLog(in data: String, to bytes: Int = 65_536) {
    for name in (try? Files.list("\(data)/member/wal")) ?? [] {
        let path = "\(data)/member/wal/\(name)"
        if Files.size(path) == 64_000_000 { #expect(truncate(path, bytes) == 0) }
    }
}
