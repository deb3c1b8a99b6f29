import NIOCore
import NIOPosix
import Synchronization

/// Threads for computations, which start with their first job.
final class ThreadPool: Sendable {
    private let name: String
    private let pool: NIOThreadPool
    private let isStarted = Mutex(false)

    init(named name: String, count: Int) {
        self.name = name
        self.pool = NIOThreadPool(numberOfThreads: count)
    }

    deinit { self.pool.shutdownGracefully { _ in } }

    func run(_ job: @escaping @Sendable () -> Void) {
        self.isStarted.withLock { isStarted in
            if !isStarted { self.pool.start() }
            isStarted = true
        }
        self.pool.submit { [name = self.name] _ in
            ThreadName.set(name)
            job()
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
