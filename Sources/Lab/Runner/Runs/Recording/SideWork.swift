import Dispatch
import Glibc

/// Repeated work on a growing history, which must not delay the clients that record it.
package struct SideWork: Sendable {
    /// How much longer than a piece of work the pause after it is: a small share of one processor is enough.
    private static let restShare = 15

    package let pauseMin: Duration

    package init(pauseMin: Duration) { self.pauseMin = pauseMin }

    /// When the next piece is due, if one that began at `begin` has just ended.
    func due(afterWorkFrom begin: ContinuousClock.Instant) -> ContinuousClock.Instant {
        self.due(afterWorkOf: .now - begin)
    }

    /// Computes a value as `compute` does, and says when the next piece is due.
    ///
    /// Only processor time counts, so that one stall of a busy machine does not become a long pause.
    package func paced<Value: Sendable>(
        _ body: @escaping @Sendable () -> Value
    ) async -> (value: Value, due: ContinuousClock.Instant) {
        await Self.compute {
            let begin = Self.threadTime()
            let value = body()
            return (value, self.due(afterWorkOf: Self.threadTime() - begin))
        }
    }

    /// Computes a value outside the few threads that the clients' tasks run on.
    package static func compute<Value: Sendable>(
        _ body: @escaping @Sendable () -> Value
    ) async -> Value {
        await withCheckedContinuation { continuation in
            DispatchQueue.global().async { continuation.resume(returning: body()) }
        }
    }

    private func due(afterWorkOf length: Duration) -> ContinuousClock.Instant {
        .now + max(self.pauseMin, length * Self.restShare)
    }

    private static func threadTime() -> Duration {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }
}
