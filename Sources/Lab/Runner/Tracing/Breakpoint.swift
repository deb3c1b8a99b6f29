import CTracing
import Glibc
import Platform
import Synchronization

/// A hardware breakpoint in all threads of a process; its code is not changed.
///
/// A thread of the lab traces the process until the hit, and from then on only the held thread.
/// It belongs to the supervisor, because Yama's usual setting lets only ancestors trace.
///
/// Go's garbage collector stops all threads until each running goroutine has yielded, which a held one
/// cannot. A breakpoint that `yields` therefore holds the goroutine instead of its thread: when the
/// runtime asks, the goroutine runs into the stack check at the start of its function, yields there,
/// and later starts the function again on any thread, where it is caught again.
package final class Breakpoint: ThreadTrap {
    /// The time between two yields, which is Go's time slice.
    private static let slice = Duration.milliseconds(10)

    private let process: TracedProcess
    private let address: Int
    private let yields: Bool
    private let shared = Mutex((state: TrapState.arming, isReleased: false, isDetached: false))

    /// Starts to wait for the `count`-th execution of an address.
    ///
    /// `yields` requires a function that `TracedProcess.isPreemptible(at:)` accepts.
    package init(in process: TracedProcess, at address: Int, count: Int = 1, yields: Bool = false) {
        self.process = process
        self.address = address
        self.yields = yields
        DetachedThread.start {
            var held: Int32?
            do throws(PlatformError) {
                var remaining = count
                repeat {
                    try self.attach()
                    held = try self.awaitHit { _ in
                        remaining -= 1
                        return remaining == 0
                    }
                } while held == nil && self.outlastsStop()
                self.set(held == nil ? .missed : .holding)
            } catch {
                self.set(error.code == ESRCH ? .missed : .failed(error))
            }
            while let thread = self.detach(holding: held) { held = try? self.yield(thread) }
            self.shared.withLock { $0.isDetached = true }
        }
    }

    package var state: TrapState { self.shared.withLock { $0.state } }

    /// A thread whose call a disk fault holds is detached only later, so the wait has a limit.
    package func release() async {
        self.shared.withLock { $0.isReleased = true }
        for _ in 0..<500 where !self.shared.withLock({ $0.isDetached }) {
            try? await Task.sleep(for: .milliseconds(1))
        }
    }

    private var isReleased: Bool { self.shared.withLock { $0.isReleased } }

    private func set(_ state: TrapState) { self.shared.withLock { $0.state = state } }

    private func attach() throws(PlatformError) {
        var code = tern_trace_attach(self.process.pid)
        // The probe of a clock fault may be tracing the process for a moment.
        for _ in 0..<1_000 where code == EPERM && !self.isReleased {
            usleep(1_000)
            code = tern_trace_attach(self.process.pid)
        }
        guard code == 0 else {
            throw PlatformError("tracing", "process \(self.process.pid)", code: code)
        }
        self.attachThreads()
    }

    private func attachThreads() {
        // An untraced thread can create another meanwhile.
        while self.process.threads.count(where: { tern_trace_attach($0) == 0 }) > 0 {}
    }

    /// Lets a held goroutine yield, and returns the thread on which it is back at the breakpoint.
    private func yield(_ thread: Int32) throws(PlatformError) -> Int32? {
        let goroutine = tern_trace_goroutine(thread)
        self.attachThreads()
        tern_trace_continue(thread, 0)
        return try self.awaitHit { tern_trace_goroutine($0) == goroutine }
    }

    /// The first thread whose hit is wanted; nil if the process ends or stops first, or the breakpoint is released.
    private func awaitHit(where isWanted: (Int32) -> Bool) throws(PlatformError) -> Int32? {
        var stop = tern_trace_stop()
        while !self.isReleased {
            let status = tern_trace_next(&stop)
            guard status != EAGAIN else {
                self.shared.withLock { if $0.state == .arming { $0.state = .armed } }
                usleep(200)
                continue
            }
            guard status == 0 else { return nil }
            if stop.is_breakpoint, isWanted(stop.thread) { return stop.thread }
            let code = tern_trace_set_breakpoint(stop.thread, UInt64(self.address))
            guard code == 0, !stop.is_group_stop else {
                tern_trace_detach(stop.thread, stop.signal)
                if code == 0 { return nil }
                throw PlatformError("setting", "a hardware breakpoint", code: code)
            }
            tern_trace_continue(stop.thread, stop.signal)
        }
        return nil
    }

    /// Detaches, and returns whether the process soon runs again, as it does after a change of its clock.
    private func outlastsStop() -> Bool {
        self.detach(holding: nil)
        for _ in 0..<50 where !self.isReleased {
            usleep(10_000)
            guard let state = ProcessTable.state(of: self.process.pid), !state.isZombie else {
                break
            }
            if !state.isStopped { return true }
        }
        return false
    }

    /// Detaches from each thread at its next stop, and from the held one at the release.
    ///
    /// The kernel discards traced threads that have died when the tracing thread ends.
    ///
    /// - Returns: The held thread, still stopped, if it must yield before the release.
    @discardableResult
    private func detach(holding thread: Int32?) -> Int32? {
        var held = thread
        let sliceEnd = ContinuousClock.now + Self.slice
        for other in self.process.threads where other != held { tern_trace_interrupt(other) }
        var stop = tern_trace_stop()
        while true {
            if self.isReleased, let thread = held.take() { tern_trace_detach(thread, 0) }
            switch tern_trace_next(&stop) {
            case 0: tern_trace_detach(stop.thread, stop.signal)
            case EAGAIN:
                if self.yields, let held, .now >= sliceEnd, tern_trace_must_yield(held) {
                    return held
                }
                usleep(500)
            default: return nil
            }
        }
    }
}
