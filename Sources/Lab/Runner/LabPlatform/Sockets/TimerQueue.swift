import CPlatform
import Glibc
import Platform

/// Runs callbacks at given times of the monotonic clock, on the socket actor's thread.
@SocketActor
package final class TimerQueue: SocketUser {
    package struct Handle: Hashable, Comparable, Sendable {
        /// When it is due, in nanoseconds of the monotonic clock.
        package let time: Int64
        fileprivate let number: UInt64

        package static func < (left: Handle, right: Handle) -> Bool {
            (left.time, left.number) < (right.time, right.number)
        }
    }

    package static let shared = TimerQueue()

    /// The soonest is the last.
    private var entries: [(key: Handle, body: @SocketActor () -> Void)] = []
    private var lastNumber: UInt64 = 0
    private let timer: Int32

    private init() {
        self.timer = timerfd_create(CLOCK_MONOTONIC, Int32(TFD_CLOEXEC | TFD_NONBLOCK))
        precondition(self.timer >= 0, "no timer: errno \(errno)")
        _ = SocketLoop.add(self.timer, .readable, for: self)
    }

    /// Does `body` at `time`, or as soon after it as the machine lets this thread run.
    package func make(at time: Int64, _ body: @escaping @SocketActor () -> Void) -> Handle {
        self.lastNumber += 1
        let key = Handle(time: time, number: self.lastNumber)
        let place = self.entries.firstIndex { $0.key < key } ?? self.entries.endIndex
        self.entries.insert((key, body), at: place)
        if place == self.entries.endIndex - 1 { self.arm() }
        return key
    }

    /// Cancels a timer; does nothing if it has already fired.
    package func cancel(_ handle: Handle) {
        self.entries.removeAll { $0.key == handle }
    }

    package func socketIsReady(_ events: SocketEvents) {
        var expirations: UInt64 = 0
        _ = read(self.timer, &expirations, 8)
        let now = MonotonicClock.now()
        while let next = self.entries.last, next.key.time <= now {
            self.entries.removeLast()
            next.body()
        }
        self.arm()
    }

    private func arm() {
        guard let next = self.entries.last else { return }
        // Zero would disarm the timer; a moment that has passed is due at once.
        let time = max(1, next.key.time)
        var setting = itimerspec()
        setting.it_value.tv_sec = Int(time / 1_000_000_000)
        setting.it_value.tv_nsec = Int(time % 1_000_000_000)
        let result = timerfd_settime(self.timer, Int32(TFD_TIMER_ABSTIME), &setting, nil)
        precondition(result == 0, "the timer refused \(time): errno \(errno)")
    }
}
