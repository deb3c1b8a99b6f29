import CPlatform
import Glibc
import Platform

/// What is to be done at which moment of the monotonic clock, on the socket actor's thread.
@SocketActor
package final class Appointments: SocketUser {
    package struct Appointment: Hashable, Comparable, Sendable {
        /// When it is due, in nanoseconds of the monotonic clock.
        package let time: Int64
        fileprivate let number: UInt64

        package static func < (left: Appointment, right: Appointment) -> Bool {
            (left.time, left.number) < (right.time, right.number)
        }
    }

    package static let shared = Appointments()

    /// The soonest is the last.
    private var entries: [(key: Appointment, body: @SocketActor () -> Void)] = []
    private var lastNumber: UInt64 = 0
    private let timer: Int32

    private init() {
        self.timer = timerfd_create(CLOCK_MONOTONIC, Int32(TFD_CLOEXEC | TFD_NONBLOCK))
        precondition(self.timer >= 0, "no timer: errno \(errno)")
        _ = SocketLoop.add(self.timer, .readable, for: self)
    }

    /// Does `body` at `time`, or as soon after it as the machine lets this thread run.
    package func make(at time: Int64, _ body: @escaping @SocketActor () -> Void) -> Appointment {
        self.lastNumber += 1
        let key = Appointment(time: time, number: self.lastNumber)
        let place = self.entries.firstIndex { $0.key < key } ?? self.entries.endIndex
        self.entries.insert((key, body), at: place)
        if place == self.entries.endIndex - 1 { self.arm() }
        return key
    }

    /// Forgets an appointment; one that is over already is no mistake.
    package func cancel(_ appointment: Appointment) {
        self.entries.removeAll { $0.key == appointment }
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
