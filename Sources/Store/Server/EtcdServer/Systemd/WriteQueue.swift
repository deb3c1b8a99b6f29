import Platform
import Synchronization

/// Performs writes to another process in order on its own thread, so that a reader that has
/// stalled cannot block the event loop.
///
/// Callers limit the backlog by `pendingBytes`.
final class WriteQueue: Sendable {
    private static let flushNanosecondsMax: Int64 = 1_000_000_000

    private let thread = WorkThread()
    private let pending = Atomic(0)

    /// The total size of the writes that have not finished.
    var pendingBytes: Int { self.pending.load(ordering: .acquiring) }

    func submit(bytes: Int, _ write: @escaping @Sendable () -> Void) {
        self.pending.add(bytes, ordering: .relaxed)
        self.thread.run {
            write()
            self.pending.subtract(bytes, ordering: .releasing)
        }
    }

    /// Waits for the pending writes, for at most a second.
    ///
    /// Call it before the process exits.
    func flush() {
        let deadline = MonotonicClock.now() + Self.flushNanosecondsMax
        while self.pendingBytes > 0, MonotonicClock.now() < deadline { Pause.milliseconds(1) }
    }
}
