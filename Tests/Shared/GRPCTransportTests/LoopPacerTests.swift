import GRPCTransport
import NIOCore
import NIOPosix
import Synchronization
import Testing

@Suite struct LoopPacerTests {
    /// A step that takes a millisecond and queues itself again, until it is told to stop.
    private static func produce(_ pacer: LoopPacer, while goesOn: @escaping () -> Bool) {
        let end = NIODeadline.now() + .milliseconds(1)
        while .now() < end {}
        if goesOn() { pacer.afterPoll { Self.produce(pacer, while: goesOn) } }
    }

    @Test func `producers that always have work leave the loop time for its sockets`() async throws
    {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let loop = group.next()
        let steps = Atomic(0)
        let isOver = Atomic(false)
        let server = try await GRPCServer.bind(
            host: "127.0.0.1",
            port: 0,
            group: loop,
            handlers: [
                .deferredUnary("/test.Pacer/Steps") { _, responder in
                    responder.succeed(ByteBuffer(integer: steps.load(ordering: .relaxed)))
                }
            ]
        )
        // The client shares the loop, so a call takes a few polls however busy the machine is.
        let client = try await GRPCConnection.connect(
            host: "127.0.0.1",
            port: server.port,
            group: loop
        )
        let answer = loop.makePromise(of: ByteBuffer.self)
        try await loop.submit {
            let pacer = try LoopPacer(on: loop)
            for _ in 0..<100 {
                pacer.afterPoll {
                    Self.produce(pacer) {
                        let count = steps.add(1, ordering: .relaxed).newValue
                        if count == 5 {
                            client.unary("/test.Pacer/Steps", ByteBuffer(), deadline: nil) {
                                answer.completeWith($0.mapError { $0 })
                            }
                        }
                        return count < 1_000 && !isOver.load(ordering: .relaxed)
                    }
                }
            }
        }.get()
        let count = try #require(
            try await answer.futureResult.get().getInteger(at: 0, as: Int.self)
        )
        isOver.store(true, ordering: .relaxed)
        #expect(count < 20, "the request was read after \(count) steps")
        await client.close()
        await server.shutDown(grace: .zero)
        try await group.shutdownGracefully()
    }
}
