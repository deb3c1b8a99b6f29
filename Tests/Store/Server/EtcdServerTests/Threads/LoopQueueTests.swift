import EtcdServer
import GRPCTransport
import NIOCore
import NIOPosix
import Testing

@Suite struct LoopQueueTests {
    @Test func `keeps its order, and lets a flooded receiver poll`() async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let loop = group.next()
        let pacer = try await loop.submit { NIOLoopBound(try LoopPacer(on: loop), eventLoop: loop) }
            .get()
        let queue = LoopQueue(from: pacer, to: pacer, bytesMax: .max)
        let seen = NIOLoopBoundBox<[Int]>.makeBoxSendingValue([], eventLoop: loop)
        let (polled, done) = (loop.makePromise(of: Int.self), loop.makePromise(of: [Int].self))
        // Each item sends another, so the loop never runs out of tasks by itself.
        @Sendable func send(_ number: Int) {
            queue.send {
                seen.value.append(number)
                if number == 999 { done.succeed(seen.value) }
                if number < 998 { send(number + 2) }
            }
        }
        loop.execute {
            pacer.value.afterNextPoll { polled.succeed(seen.value.count) }
            send(0)
            loop.execute { send(1) }
        }
        #expect(try await done.futureResult.get() == Array(0..<1_000))
        #expect(try await polled.futureResult.get() < 100)
        try await group.shutdownGracefully()
    }

    @Test func `a window opens once, when both the queue and the connection have room`() {
        let window = SendWindow()
        window.add(SendWindow.bytesMax)
        #expect(!window.isOpen)
        #expect(!window.update(isPortWritable: true))
        #expect(!window.update(passed: SendWindow.bytesMax, isPortWritable: false))
        #expect(window.update(isPortWritable: true))
        #expect(!window.update(isPortWritable: true))
        #expect(window.isOpen)
    }
}
