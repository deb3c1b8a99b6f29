import CDiskCalls
import Glibc
import Platform

/// The timer descriptors of a member, whose deadlines the kernel keeps on the true clock.
enum TimerFiles {
    /// Applies a step of the wall clock, in nanoseconds, and returns what a real step would have done besides.
    static func step(by step: Int64, in processes: [Int32]) -> Set<ClockGap> {
        var gaps: Set<ClockGap> = []
        var copies: [Int32] = []
        defer { for copy in copies { close(copy) } }
        let failure = ClockGap.deadlines(call: "timerfd_settime")
        for process in processes {
            for descriptor in self.descriptors(of: process) {
                let copy = tern_clock_copy_descriptor(process, descriptor)
                guard copy >= 0 else {
                    if errno != EBADF, errno != ESRCH { gaps.insert(failure) }
                    continue
                }
                // A fork shares its parent's timers, which must move only once.
                let comparisons = copies.map { tern_clock_is_same_file($0, copy) }
                if comparisons.contains(-1) { gaps.insert(failure) }
                guard comparisons.allSatisfy({ $0 == 0 }) else {
                    close(copy)
                    continue
                }
                copies.append(copy)
                switch tern_clock_step_timer(copy, step) {
                case .TERN_CLOCK_TIMER_FOLLOWED: break
                case .TERN_CLOCK_TIMER_NOT_CANCELLED: gaps.insert(.timerCancellation)
                case .TERN_CLOCK_TIMER_FAILED: gaps.insert(failure)
                }
            }
        }
        return gaps
    }

    private static func descriptors(of process: Int32) -> [Int32] {
        let directory = "/proc/\(process)/fd"
        return ((try? Files.list(directory)) ?? []).filter {
            (try? Files.destination(ofLink: "\(directory)/\($0)")) == "anon_inode:[timerfd]"
        }
        .compactMap { Int32($0) }
    }
}
