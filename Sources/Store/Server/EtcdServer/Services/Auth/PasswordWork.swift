import GRPCTransport
import NIOCore

/// bcrypt, which takes too long for the loop, on threads that are made when they are needed.
final class PasswordWork {
    private let loop: any EventLoop
    private var idle: [WorkThread] = []
    /// One core is left to the loop.
    private var unmade = max(1, System.coreCount - 1)
    private var waiting = CircularBuffer<(isWanted: () -> Bool, start: (WorkThread?) -> Void)>()

    /// Anybody may ask for a login.
    private static let waitingMax = 1_000

    init(on loop: any EventLoop) {
        self.loop = loop
    }

    /// Has `work` done for a call; `done` is called on the loop, with nil if the caller has left or too many wait.
    func run<Result: Sendable>(
        for call: Call,
        _ work: @escaping @Sendable () -> Result,
        done: @escaping (Result?) -> Void
    ) {
        self.run(while: { call.way.isOpen }, work, done: done)
    }

    func run<Result: Sendable>(
        while isWanted: @escaping () -> Bool,
        _ work: @escaping @Sendable () -> Result,
        done: @escaping (Result?) -> Void
    ) {
        guard self.waiting.count < Self.waitingMax else { return done(nil) }
        let loop = self.loop
        let bound = NIOLoopBound((self, done), eventLoop: loop)
        let start: (WorkThread?) -> Void = { thread in
            guard let thread else { return done(nil) }
            thread.run {
                let result = work()
                loop.execute {
                    let (pool, done) = bound.value
                    pool.idle.append(thread)
                    pool.startNext()
                    done(result)
                }
            }
        }
        self.waiting.append((isWanted, start))
        self.startNext()
    }

    private func startNext() {
        if self.idle.isEmpty, self.unmade > 0 {
            self.unmade -= 1
            self.idle.append(WorkThread())
        }
        while !self.idle.isEmpty, let (isWanted, start) = self.waiting.popFirst() {
            start(isWanted() ? self.idle.removeLast() : nil)
        }
    }
}
