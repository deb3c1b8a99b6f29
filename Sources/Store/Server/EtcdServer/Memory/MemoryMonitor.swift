import Platform
import StorePlatform

/// A thread that measures how much memory the process could still take, and returns freed memory to the system.
enum MemoryMonitor {
    /// Below this there is little to return.
    private static let trimmedBytesMin = 32 << 20
    /// Nanoseconds between trims while memory is plentiful, because a busy member takes the pages again.
    private static let trimPause: Int64 = 10_000_000_000

    /// Calls `report` with the free bytes once a second, for as long as the process runs.
    static func start(report: @escaping @Sendable (_ freeBytes: Int) -> Void) {
        WorkThread().run {
            ThreadName.set("memory")
            var nextTrim: Int64 = 0
            while true {
                let memory = OwnMemory()
                let freeBytes = memory.freeBytes()
                report(freeBytes)
                let isDue = MonotonicClock.now() >= nextTrim || freeBytes < memory.anonymous
                if isDue, memory.anonymous >= Self.trimmedBytesMin {
                    Allocator.trim()
                    nextTrim = MonotonicClock.now() + Self.trimPause
                }
                Pause.milliseconds(1_000)
            }
        }
    }
}
