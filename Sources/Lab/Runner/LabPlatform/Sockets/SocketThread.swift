import CPlatform
import Glibc
import Platform
import Synchronization

/// The thread behind the socket actor: it runs the actor's jobs, and between them waits for sockets.
final class SocketThread: SerialExecutor {
    private static let eventsMax: Int32 = 256
    /// What the bell is registered as; nobody else may be.
    private static let bellNumber = UInt64.max

    private let jobs = Mutex<[UnownedJob]>([])
    private let identity = Atomic<pthread_t>(0)
    private let epoll: Int32
    /// Rung to end the wait when another thread has a job.
    private let bell: (read: Int32, write: Int32)

    // Touched by the thread alone.
    private nonisolated(unsafe) let events: UnsafeMutablePointer<epoll_event>
    private nonisolated(unsafe) var batch: [UnownedJob] = []

    init() {
        var ends: [Int32] = [-1, -1]
        let code = tern_pipe(&ends)
        self.epoll = epoll_create1(Int32(EPOLL_CLOEXEC))
        precondition(self.epoll >= 0 && code == 0, "no epoll or no pipe: errno \(errno), \(code)")
        for end in ends { _ = fcntl(end, F_SETFL, O_NONBLOCK) }
        self.bell = (ends[0], ends[1])
        self.events = .allocate(capacity: Int(Self.eventsMax))
        self.change(EPOLL_CTL_ADD, self.bell.read, events: EPOLLIN.rawValue, as: Self.bellNumber)
        DetachedThread.start { [self] in
            self.identity.store(pthread_self(), ordering: .releasing)
            while true { self.turn() }
        }
    }

    /// Adds, changes or removes what is waited for on a descriptor; `number` comes back with it.
    func change(_ operation: Int32, _ descriptor: Int32, events: UInt32, as number: UInt64) {
        var event = epoll_event()
        event.events = events
        event.data.u64 = number
        let result = epoll_ctl(self.epoll, operation, descriptor, &event)
        precondition(result == 0, "epoll_ctl \(operation) of \(descriptor): errno \(errno)")
    }

    private func turn() {
        self.jobs.withLock { swap(&$0, &self.batch) }
        for job in self.batch { job.runSynchronously(on: self.asUnownedSerialExecutor()) }
        self.batch.removeAll(keepingCapacity: true)
        let isBusy = self.jobs.withLock { !$0.isEmpty }
        let count = epoll_wait(self.epoll, self.events, Self.eventsMax, isBusy ? 0 : -1)
        for event in UnsafeBufferPointer(start: self.events, count: Int(max(0, count))) {
            guard event.data.u64 != Self.bellNumber else {
                self.quieten()
                continue
            }
            SocketActor.assumeIsolated { SocketLoop.tell(event.data.u64, event.events) }
        }
    }

    private func quieten() {
        var bytes: UInt64 = 0
        while read(self.bell.read, &bytes, 8) > 0 {}
    }

    // What makes it an executor.

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        let isFirst = self.jobs.withLock { jobs in
            jobs.append(job)
            return jobs.count == 1
        }
        // The thread itself looks for jobs before it waits.
        guard isFirst && !self.isCurrent else { return }
        var byte: UInt8 = 0
        _ = write(self.bell.write, &byte, 1)
    }

    private var isCurrent: Bool { self.identity.load(ordering: .acquiring) == pthread_self() }

    func isIsolatingCurrentContext() -> Bool? { self.isCurrent }

    func checkIsolated() {
        precondition(self.isCurrent, "this is not the thread of the socket actor")
    }
}
