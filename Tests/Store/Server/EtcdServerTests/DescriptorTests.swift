import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import NIOPosix
import Platform
import TestSupport
import Testing

/// A member that has more connections waiting than file descriptors.
@Suite struct DescriptorTests {
    private static func connect(_ count: Int, to port: Int) async throws -> [any Channel] {
        var channels: [any Channel] = []
        for _ in 0..<count {
            channels.append(
                try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                    .connect(host: "127.0.0.1", port: port).get()
            )
        }
        return channels
    }

    /// How long the threads of a process have run, in nanoseconds.
    private static func processorTime(_ pid: Int32) throws -> Int {
        try Files.list("/proc/\(pid)/task").reduce(0) { sum, task in
            let text = (try? Files.readText("/proc/\(pid)/task/\(task)/schedstat")) ?? ""
            return sum + (Int(text.prefix(while: \.isNumber)) ?? 0)
        }
    }

    @Test(arguments: ["client", "metrics", "peer"])
    func `idle connections take no descriptors from the WAL or from other ports`(
        flooded: String
    ) async throws {
        let stage = try Stage()
        let free = try FreePorts.pick(3)
        let (client, metrics, peer) = (free[0], free[1], free[2])
        let command = Stage.member(
            try BuiltTool.path("ternd"),
            "a",
            client: "http://127.0.0.1:\(client)",
            peer: "http://127.0.0.1:\(peer)"
        )
        let pid = try stage.start(
            "a",
            ["prlimit", "--nofile=128:128"] + command + [
                "--snapshot-count=10", "--listen-metrics-urls=http://127.0.0.1:\(metrics)",
            ]
        )
        try await stage.hear("a", Stage.ready)
        let port = flooded == "client" ? client : flooded == "peer" ? peer : metrics
        let writer = try await GRPCConnection.connect(
            host: "127.0.0.1",
            port: client,
            group: MultiThreadedEventLoopGroup.singleton
        )
        let idle = try await Self.connect(150, to: port)

        let put = ByteBuffer(bytes: PutRequest(key: [1]).encode())
        for _ in 0..<40 {
            _ = try await writer.unary(RPC.put, put, deadline: .now() + .seconds(60))
        }
        try await stage.hear("a", "saved snapshot", times: 2)
        #expect(try Files.list("/proc/\(pid)/fd").count < 100)
        if port == client {
            #expect(try await eventually { idle.last?.isActive == false }, "it is not refused")
        }
        // Idle connections make way for a probe or a peer.
        for other in [client, metrics, peer] where other != port || other != client {
            #expect(
                askHTTP(other, other == metrics ? "GET /health" : "GET /version").hasPrefix("200 ")
            )
        }
        let sleeps = try await eventually(within: .seconds(10)) {
            let before = try Self.processorTime(pid)
            try await Task.sleep(for: .milliseconds(200))
            return try Self.processorTime(pid) - before < 5_000_000
        }
        #expect(sleeps)

        for channel in idle { channel.close(promise: nil) }
        let request = port == metrics ? "GET /health" : "GET /version"
        #expect(try await eventually { askHTTP(port, request).hasPrefix("200 ") })
        await writer.close()
    }

    @Test func `a follower passes on more requests at once than it has descriptors`() async throws {
        let directory = try TemporaryDirectory()
        let program = "\(directory.path)/ternd"
        let script =
            "#!/bin/sh\nexec prlimit --nofile=192:192 '\(try BuiltTool.path("ternd"))' \"$@\"\n"
        try Files.writeAtomically(script.utf8, to: program, mode: 0o700)
        let fixture = try await EtcdFixture.start(
            members: 2,
            program: program,
            timeout: .seconds(120)
        )
        let leader = try await EtcdMember.leader(of: fixture.members)
        let follower = try #require(fixture.members.first { $0 !== leader })
        let connection = try await GRPCConnection.connect(
            host: "127.0.0.1",
            port: follower.clientPort,
            group: MultiThreadedEventLoopGroup.singleton
        )
        let pid = try #require(follower.pid)
        // Each is a request of its own to the leader, which answers none while it is paused.
        leader.pause()
        let start = ContinuousClock.now
        var calls: [GRPCClientStream] = []
        for _ in 0..<300 {
            let call = try await connection.openStream(RPC.leaseTimeToLive)
            try await call.send(ByteBuffer(bytes: LeaseTimeToLiveRequest(id: 1).encode()))
            await call.finish()
            calls.append(call)
        }
        let local = ByteBuffer(bytes: RangeRequest(key: [1], serializable: true).encode())
        for _ in 0..<3 { _ = try await connection.unary(RPC.range, local, deadline: nil) }
        let open = try Files.list("/proc/\(pid)/fd").count
        leader.resume()
        #expect(open < 100)
        for call in calls {
            do {
                let answer = try await call.next()
                #expect(answer != nil)
            } catch {
                // On a slow machine, the last ones reach the member's request timeout.
                let isLate = ContinuousClock.now - start >= .seconds(7)
                try #require(isLate && "\(error)".contains("request timed out"), "\(error)")
            }
        }
        await connection.close()
        _ = directory.path
    }
}
