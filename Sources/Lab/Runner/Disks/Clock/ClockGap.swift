/// A difference between the lab's jump of a wall clock and a real one.
package enum ClockGap: Hashable, Comparable, Sendable {
    /// The deadlines of this call stayed on the true clock.
    case deadlines(call: String)
    /// A wait could not be taken back from the kernel.
    case runningWait
    /// The lab performed so many waits at once that it slowed the member down.
    case manyWaits
    /// A timer has `TFD_TIMER_CANCEL_ON_SET`.
    case timerCancellation
    case adjtimex
    case socketTimes
    case ioUring
    /// The lab cannot answer `stat` for a process with other user IDs than its own.
    case fileTimes
}
