import Platform
import StorePlatform

/// A thread that measures how much memory the process could still take, and returns freed memory to the system.
enum MemoryMonitor {
    /// Below this there is little to return.
    private static let trimmedBytesMin = 32 << 20
    /// The pause after a trim is so many times as long as the trim took, up to a limit in nanoseconds.
    private static let trimPauseFactor: Int64 = 200
    private static let trimPauseMax: Int64 = 30_000_000_000

    /// Calls `report` with the free bytes once a second, for as long as the process runs.
    static func start(report: @escaping @Sendable (_ freeBytes: Int) -> Void) {
        WorkThread().run {
            ThreadName.set("memory")
            var nextTrim: Int64 = 0
            while true {
                let memory = OwnMemory()
                report(memory.freeBytes())
                Pause.milliseconds(1_000)
                guard memory.anonymous >= Self.trimmedBytesMin, MonotonicClock.now() >= nextTrim
                else { continue }
                let before = OwnUsage.threadProcessorTime
                Allocator.trim()
                let took = OwnUsage.threadProcessorTime - before
                nextTrim =
                    MonotonicClock.now() + min(took * Self.trimPauseFactor, Self.trimPauseMax)
            }
        }
    }
}
