import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

/// In which order a member hands out what is due at once.
@Suite struct TurnTests {
    /// Two connections on one loop, which reads them in the order in which something came: the
    /// system names sockets in the order in which they became readable, however late it is asked.
    @Test(arguments: [0, 1])
    func `an event leaves before the answer to its put`(threads: Int) async throws {
        let fixture = try await ternd(flags: ["--client-threads=\(threads)"])
        let port = fixture.members[0].clientPort
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let watching = try await GRPCConnection.connect(host: "127.0.0.1", port: port, group: group)
        let putting = try await GRPCConnection.connect(host: "127.0.0.1", port: port, group: group)
        let heard = Mutex([String]())
        func hears(_ count: Int) async throws -> Bool {
            try await eventually { heard.withLock { $0.count } == count }
        }
        let watch = watching.stream(
            "/etcdserverpb.Watch/Watch",
            onMessage: { _ in heard.withLock { $0.append("watch") } },
            onEnd: { _ in heard.withLock { $0.append("end") } }
        )
        let create = WatchRequest(requestUnion: .createRequest(WatchCreateRequest(key: [1])))
        watch.send(ByteBuffer(bytes: create.encode()))
        try #require(try await hears(1))

        let rounds = 20
        let put = ByteBuffer(bytes: PutRequest(key: [1], value: [2]).encode())
        var eventsFirst = 0
        for _ in 0..<rounds {
            heard.withLock { $0 = [] }
            // Until the loop has looked at its sockets again, the last answer's stands first.
            try await group.next().scheduleTask(in: .milliseconds(2)) {}.futureResult.get()
            putting.unary("/etcdserverpb.KV/Put", put, deadline: nil) { _ in
                heard.withLock { $0.append("answer") }
            }
            try #require(try await hears(2))
            if heard.withLock({ $0 }) == ["watch", "answer"] { eventsFirst += 1 }
        }
        // A loop that is stopped just then may take the two the other way round.
        #expect(eventsFirst > rounds / 2, "\(eventsFirst) of \(rounds)")
        await watching.close()
        await putting.close()
        try await group.shutdownGracefully()
    }
}
