import NIOCore
import NIOPosix
import Synchronization

/// Threads for computations, which start with their first job.
final class ThreadPool: Sendable {
    typealias Job = @Sendable () -> Void

    private struct State {
        var isStarted = false
        var urgent = CircularBuffer<Job>()
        var ordinary = CircularBuffer<Job>()
    }

    private let name: String
    private let pool: NIOThreadPool
    private let state = Mutex(State())

    init(named name: String, count: Int) {
        self.name = name
        self.pool = NIOThreadPool(numberOfThreads: count)
    }

    deinit { self.pool.shutdownGracefully { _ in } }

    /// Urgent jobs start before all others that wait.
    func run(isUrgent: Bool = false, _ job: @escaping Job) {
        self.state.withLock { state in
            if !state.isStarted { self.pool.start() }
            state.isStarted = true
            if isUrgent { state.urgent.append(job) } else { state.ordinary.append(job) }
        }
        self.pool.submit { _ in
            ThreadName.set(self.name)
            let next = self.state.withLock { $0.urgent.popFirst() ?? $0.ordinary.removeFirst() }
            next()
        }
    }

    /// Runs a job for the current loop, on which `done` gets the result.
    func run<Result: Sendable>(
        _ job: @escaping @Sendable () -> Result,
        thenOn loop: any EventLoop,
        _ done: @escaping (Result) -> Void
    ) {
        let promise = loop.makePromise(of: Result.self)
        promise.futureResult.assumeIsolated().whenSuccess(done)
        self.run { promise.succeed(job()) }
    }
}
