import Glibc
package import NIOCore
import NIOPosix

/// Spreads bulk work over the iterations of one event loop, so that the loop keeps polling its sockets.
///
/// SwiftNIO polls only when no task is due. Timers cannot ensure that: while one producer works,
/// another's timer expires. So deferred steps wait for a byte that the pacer sends to itself through a
/// socket pair, which arrives only by a poll. All producers share one budget between two polls.
///
/// Confined to the loop.
package final class LoopPacer {
    /// How many bytes all producers together may write between two polls.
    private static let budgetBytes = 2 << 20
    /// How long queued steps may run after one poll.
    private static let roundTime: TimeAmount = .milliseconds(3)

    private let loop: any EventLoop
    private let sender: Int32
    private var urgent: [() -> Void] = []
    private var queue = CircularBuffer<() -> Void>()
    private var spentBytes = 0
    private var isAwaitingPoll = false
    private var isYieldScheduled = false

    /// Makes a pacer, on its loop.
    ///
    /// - Throws: When the process gets no socket pair.
    package init(on loop: any EventLoop) throws {
        var pair: [Int32] = [0, 0]
        guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue) | O_CLOEXEC, 0, &pair) == 0 else {
            throw IOError(errnoCode: errno, reason: "socketpair")
        }
        self.loop = loop
        self.sender = pair[0]
        let receiver = NIOLoopBound(Receiver(self), eventLoop: loop)
        ClientBootstrap(group: loop)
            .channelInitializer { channel in
                loop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(receiver.value)
                }
            }
            .withConnectedSocket(pair[1])
            .whenFailure { preconditionFailure("the event loop refuses a socket pair: \($0)") }
    }

    deinit { close(self.sender) }

    /// Whether bulk output has to wait for `afterPoll`.
    package var isExhausted: Bool { self.spentBytes >= Self.budgetBytes }

    /// Counts output against the budget.
    package func spend(_ bytes: Int) {
        self.spentBytes += bytes
        if self.isExhausted { self.awaitPoll() }
    }

    /// Runs a step after a poll, behind the steps that were queued earlier.
    package func afterPoll(_ step: @escaping () -> Void) {
        self.queue.append(step)
        self.awaitPoll()
    }

    /// Runs a step after the next poll, however many are queued.
    package func afterNextPoll(_ step: @escaping () -> Void) {
        self.urgent.append(step)
        self.awaitPoll()
    }

    /// Lets threads that wait for a processor run, once, behind the tasks that are due.
    ///
    /// Input gathers meanwhile. With a processor to spare, the loop goes on at once.
    package func yieldProcessor() {
        guard !self.isYieldScheduled else { return }
        self.isYieldScheduled = true
        self.loop.assumeIsolated().execute {
            self.isYieldScheduled = false
            sched_yield()
        }
    }

    private func awaitPoll() {
        guard !self.isAwaitingPoll else { return }
        self.isAwaitingPoll = true
        var byte: UInt8 = 0
        while send(self.sender, &byte, 1, Int32(MSG_NOSIGNAL)) < 0, errno == EINTR {}
    }

    private func runRound() {
        self.isAwaitingPoll = false
        self.spentBytes = 0
        // Steps that this round queues belong to the next.
        var left = self.queue.count
        let urgent = self.urgent
        self.urgent = []
        for step in urgent { step() }
        let end = NIODeadline.now() + Self.roundTime
        while left > 0 {
            left -= 1
            self.queue.removeFirst()()
            if self.isExhausted || .now() >= end { break }
        }
        if !self.queue.isEmpty { self.awaitPoll() }
    }

    private final class Receiver: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private weak var pacer: LoopPacer?

        init(_ pacer: LoopPacer) { self.pacer = pacer }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            guard let pacer = self.pacer else { return }
            // As a task it runs behind the other events of this poll.
            pacer.loop.assumeIsolated().execute { pacer.runRound() }
        }
    }
}
