import CDiskCalls
import Glibc
import Tracing

/// Finds interrupted calls by the numbers that are missing among those of a listener.
///
/// The kernel does not say whose call is missing. Go's handlers have `SA_RESTART`, so its frequent preemption
/// signals fail no call. A missing number therefore counts once another program makes a call soon after it.
struct InterruptionDetector {
    private static let delayMax: Int64 = 1_000_000_000

    private var nextID: UInt64?
    /// When the last missing number was noticed, unless it has been counted.
    private var missingSince: Int64?
    private var isGo: [FileID: Bool] = [:]

    /// Takes each call in turn; true if a call of its program may have failed with EINTR.
    mutating func followsInterruption(_ call: tern_disk_call, at time: Int64) -> Bool {
        if let nextID = self.nextID, call.id != nextID { self.missingSince = time }
        self.nextID = call.id &+ 1
        guard let since = self.missingSince, time - since <= Self.delayMax,
            self.mayFailCalls(call.thread)
        else { return false }
        self.missingSince = nil
        return true
    }

    private mutating func mayFailCalls(_ thread: Int32) -> Bool {
        // A program may be hidden from the lab, but a thread that has ended has none.
        guard let program = FileID(of: "/proc/\(thread)/exe") else { return errno == EACCES }
        let isGo = self.isGo[program] ?? TracedProcess(thread: thread).isGo
        self.isGo[program] = isGo
        return !isGo
    }
}
