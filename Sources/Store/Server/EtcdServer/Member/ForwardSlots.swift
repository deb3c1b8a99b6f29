import NIOCore

/// Limits the requests that are on their way to a leader, since each takes a file descriptor.
///
/// Leaders are counted apart, so that requests to one that does not answer hold up none to its successor.
final class ForwardSlots {
    private let count: Int
    private let loop: any EventLoop
    private var leaders: [UInt64: (taken: Int, waiting: CircularBuffer<() -> Void>)] = [:]

    init(_ count: Int, on loop: any EventLoop) {
        self.count = count
        self.loop = loop
    }

    /// Calls `start` when there is a slot; `release` is to follow.
    func acquire(for leader: UInt64, _ start: @escaping () -> Void) {
        guard self.leaders[leader]?.taken != self.count else {
            self.leaders[leader]?.waiting.append(start)
            return
        }
        self.leaders[leader, default: (0, [])].taken += 1
        start()
    }

    func release(for leader: UInt64) {
        if let next = self.leaders[leader]?.waiting.popFirst() {
            // A request that fails at once releases its slot at once, which must not recurse.
            return self.loop.assumeIsolated().execute(next)
        }
        self.leaders[leader]?.taken -= 1
        if self.leaders[leader]?.taken == 0 { self.leaders[leader] = nil }
    }
}
