import GRPCTransport
import NIOCore

/// bcrypt and the signing of tokens, which take too long for the consensus thread.
final class PasswordWork {
    private typealias Job = (isWanted: () -> Bool, start: () -> Void, drop: () -> Void)

    private let loop: any EventLoop
    private let threads: ThreadPool
    private var idleThreads: Int
    private var waiting = CircularBuffer<Job>()

    /// Anybody may ask for a login.
    private static let waitingMax = 1_000

    init(threads: Int, on loop: any EventLoop) {
        self.threads = ThreadPool(named: "login", count: threads)
        self.idleThreads = threads
        self.loop = loop
    }

    /// Has `work` done for a call; `done` is called on the loop, with nil if the caller has left or too many wait.
    func run<Result: Sendable>(
        for call: Call,
        _ work: @escaping @Sendable () -> Result,
        done: @escaping (Result?) -> Void
    ) {
        self.run(while: { call.responder.isOpen }, work, done: done)
    }

    func run<Result: Sendable>(
        while isWanted: @escaping () -> Bool,
        _ work: @escaping @Sendable () -> Result,
        done: @escaping (Result?) -> Void
    ) {
        guard self.waiting.count < Self.waitingMax else { return done(nil) }
        self.waiting.append((isWanted, { self.runNext(work, done: done) }, { done(nil) }))
        self.startNext()
    }

    /// Skips the queue, for the next step of a job that has had its turn.
    func runNext<Result: Sendable>(
        _ work: @escaping @Sendable () -> Result,
        done: @escaping (Result) -> Void
    ) {
        self.idleThreads -= 1
        self.threads.run(work, thenOn: self.loop) { result in
            self.idleThreads += 1
            done(result)
            self.startNext()
        }
    }

    private func startNext() {
        while self.idleThreads > 0, let job = self.waiting.popFirst() {
            if job.isWanted() { job.start() } else { job.drop() }
        }
    }
}
