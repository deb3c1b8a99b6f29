import CTracing
import Glibc
import Platform
import Synchronization

/// A hardware breakpoint in all threads of a process; its code is not changed.
///
/// A thread of the lab traces the process until the hit, and from then on only the held thread.
package final class Breakpoint: ThreadTrap {
    private let process: TracedProcess
    private let shared = Mutex((state: TrapState.arming, isReleased: false, isDetached: false))

    /// Starts to wait for the `count`-th execution of an address.
    package init(in process: TracedProcess, at address: Int, count: Int = 1) {
        self.process = process
        DetachedThread.start {
            var held: Int32?
            do throws(PlatformError) {
                var remaining = count
                repeat {
                    try self.attach()
                    held = try self.awaitHit(at: address, remaining: &remaining)
                } while held == nil && self.outlastsStop()
                self.set(held == nil ? .missed : .holding)
            } catch {
                self.set(error.code == ESRCH ? .missed : .failed(error))
            }
            self.detach(holding: held)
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
        // An untraced thread can create another meanwhile.
        while self.process.threads.count(where: { tern_trace_attach($0) == 0 }) > 0 {}
    }

    /// The thread that hit; nil if the process ends or stops first, or the breakpoint is released.
    private func awaitHit(at address: Int, remaining: inout Int) throws(PlatformError) -> Int32? {
        var stop = tern_trace_stop()
        while !self.isReleased {
            let status = tern_trace_next(&stop)
            guard status != EAGAIN else {
                self.set(.armed)
                usleep(200)
                continue
            }
            guard status == 0 else { return nil }
            if stop.is_breakpoint { remaining -= 1 }
            if remaining == 0 { return stop.thread }
            let code = tern_trace_set_breakpoint(stop.thread, UInt64(address))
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
    private func detach(holding thread: Int32?) {
        var held = thread
        for other in self.process.threads where other != held { tern_trace_interrupt(other) }
        var stop = tern_trace_stop()
        while true {
            if self.isReleased, let thread = held.take() { tern_trace_detach(thread, 0) }
            switch tern_trace_next(&stop) {
            case 0: tern_trace_detach(stop.thread, stop.signal)
            case EAGAIN: usleep(500)
            default: return
            }
        }
    }
}
