import Glibc
import Platform
import Synchronization

/// What SIGINT and SIGTERM do while something has to be given back; otherwise they end the program.
enum Interruption {
    /// What the next signal does instead.
    private static let pending = Mutex<(@Sendable (Int32) -> Void)?>(nil)

    private static let listening: Void = {
        for number in [SIGINT, SIGTERM] {
            try? Signals.handle(number) { number in
                guard let action = Self.pending.withLock({ $0.take() }) else {
                    Signals.exit(by: number)
                }
                action(number)
            }
        }
    }()

    /// Runs `body` in a task that the first signal cancels; a second one ends the program.
    static func cancelling<Value: Sendable>(
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let task = Task { try await body() }
        self.expect { _ in task.cancel() }
        defer { self.expect(nil) }
        return try await task.value
    }

    /// Runs `body`; a signal meanwhile ends the program after `cleanUp`.
    static func cleaningUp<Value>(
        _ cleanUp: @escaping @Sendable () -> Void,
        during body: () throws(Failure) -> Value
    ) throws(Failure) -> Value {
        self.expect {
            cleanUp()
            Signals.exit(by: $0)
        }
        defer { self.expect(nil) }
        return try body()
    }

    /// Makes a signal the good end of a command that has no other.
    static func endWell() { self.expect { _ in exit(0) } }

    /// Returns when the task is cancelled.
    static func wait() async {
        while (try? await Task.sleep(for: .year)) != nil {}
    }

    private static func expect(_ action: (@Sendable (Int32) -> Void)?) {
        self.pending.withLock { $0 = action }
        self.listening
    }
}
