import CDiskCalls
import Glibc
import Platform
import Synchronization
import Tracing

/// Performs waits for a deadline on a shifted wall clock, by holding their calls until that clock reaches it.
///
/// The deadline cannot be corrected in the caller's memory, which the program may use again. A held wait for a
/// futex misses the wake-up, so its word is polled. It also returns at intervals, as futex(2) allows: the
/// thread then handles its signals, tests its condition and repeats the call.
final class HeldWaits: Sendable {
    private struct Wait {
        let call: tern_disk_call
        let listener: CallListener
        /// On the monotonic clock.
        var nextBreak: Int64
    }

    private struct State {
        /// The distance of the member's clock from the true time.
        var offset: Int64 = 0
        var waits: [Wait] = []
        var isPolling = false
        /// The last wait of each thread that was left to the kernel, which may have ended since.
        var released: [Int32: tern_disk_call] = [:]
        /// Threads end without notice, so their entries are looked for at this number.
        var releasedMax = 1_000

        /// The more threads wait, the rarer they return, so that their calls leave time for the others.
        var breakInterval: Int64 { max(20_000_000, Int64(self.waits.count) * 2_000_000) }

        mutating func release(_ call: tern_disk_call, _ listener: CallListener) {
            if self.released.count >= self.releasedMax {
                self.released = self.released.filter { Files.exists("/proc/\($0.key)") }
                self.releasedMax = max(self.releasedMax, 2 * self.released.count)
            }
            self.released[call.thread] = call
            tern_disk_continue(listener.descriptor, call.id)
        }
    }

    /// The number of waits above which their polling slows a member down.
    private static let crowdSize = 100

    private static let pollMicroseconds: UInt32 = 1_000
    /// The kernel's ERESTARTNOHAND: EINTR if a handler runs, and otherwise the call begins again.
    private static let restartUnlessHandled: Int32 = 514

    private let state = Mutex(State())

    var isCrowded: Bool { self.state.withLock { $0.waits.count > Self.crowdSize } }

    func holds(_ thread: Int32) -> Bool {
        self.state.withLock { $0.waits.contains { $0.call.thread == thread } }
    }

    /// Holds a wait, or leaves it to the kernel if the clock is true or the lab cannot perform it.
    func serve(_ call: tern_disk_call, _ listener: CallListener) {
        self.state.withLock { state in
            guard state.offset != 0, call.clock.action != .TERN_CLOCK_OTHER_WAIT else {
                return state.release(call, listener)
            }
            let nextBreak = MonotonicClock.now() + state.breakInterval
            state.waits.append(Wait(call: call, listener: listener, nextBreak: nextBreak))
            if !state.isPolling { DetachedThread.start { self.poll() } }
            state.isPolling = true
        }
    }

    /// Applies a step of the clock to the held waits, and returns those that may be running in the kernel.
    func step(to offset: Int64) -> [tern_disk_call] {
        self.state.withLock { state in
            state.offset = offset
            guard offset != 0 else {
                for wait in state.waits { state.release(wait.call, wait.listener) }
                state.waits = []
                return []
            }
            defer { state.released = [:] }
            let now = WallTime.now()
            return state.released.values.filter { $0.clock.deadline > now }
        }
    }

    private func poll() {
        while self.state.withLock({ Self.endWaits(in: &$0) }) { usleep(Self.pollMicroseconds) }
    }

    /// Answers the waits that are over; false if none is left.
    private static func endWaits(in state: inout State) -> Bool {
        let now = MonotonicClock.now()
        let shiftedNow = WallTime.now() + state.offset
        var remaining: [Wait] = []
        for var wait in state.waits {
            let isBreak = now >= wait.nextBreak
            if isBreak { wait.nextBreak = now + state.breakInterval }
            let isDue = shiftedNow >= wait.call.clock.deadline
            if let error = Self.result(of: wait, isDue: isDue, isBreak: isBreak) {
                tern_disk_answer(wait.listener.descriptor, wait.call.id, error)
            } else {
                remaining.append(wait)
            }
        }
        state.waits = remaining
        state.isPolling = !remaining.isEmpty
        return state.isPolling
    }

    /// The call's error or zero; nil while the wait goes on.
    private static func result(of wait: Wait, isDue: Bool, isBreak: Bool) -> Int32? {
        let call = wait.call
        guard call.clock.action == .TERN_CLOCK_WAIT_FOR_FUTEX else {
            if isDue { return 0 }
            return isBreak ? Self.interruption(of: wait) : nil
        }
        var word: UInt32 = 0
        guard tern_clock_read_word(call.thread, call.clock.address, &word) else { return 0 }
        if word != call.clock.value { return 0 }
        if isDue { return ETIMEDOUT }
        return isBreak ? Self.interruption(of: wait) ?? 0 : nil
    }

    /// The error for a thread that has been killed, or has a signal to handle.
    private static func interruption(of wait: Wait) -> Int32? {
        guard tern_disk_is_waiting(wait.listener.descriptor, wait.call.id) else { return EINTR }
        let thread = TracedProcess(thread: wait.call.thread)
        func signals(_ field: String) -> UInt64 {
            thread.status(field).flatMap { UInt64($0, radix: 16) } ?? 0
        }
        let (own, shared) = (signals("SigPnd"), signals("ShdPnd"))
        guard own | shared != 0 else { return nil }
        let unblocked = ~signals("SigBlk")
        // The kernel hides this error only from a thread that it has chosen for a signal, and prefers the first.
        let isFirst = thread.processID == wait.call.thread
        if (isFirst ? own | shared : own) & unblocked != 0 { return Self.restartUnlessHandled }
        return shared & unblocked & signals("SigCgt") != 0 ? EINTR : nil
    }
}
