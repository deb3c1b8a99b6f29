/// A difference between the lab's slow, full or failing disk and a real one.
package enum DiskGap: Hashable, Comparable, Sendable {
    /// Requests of AIO were neither delayed nor failed.
    case aio
    case ioUring
    /// Writes that sync themselves were neither delayed nor failed.
    case synchronousWrites
    /// Writes to a shared mapping succeeded on a full disk.
    case mapping
    /// `io_submit` failed, although the kernel reports a full disk in the request's completion.
    case earlyAIOError
    /// A sync followed a failed one, and saved data that Linux may have dropped.
    case repeatedSync
}

/// The differences that a member has met, by the number of the fault.
struct DiskGapLog {
    private var gaps: [Int: Set<DiskGap>] = [:]
    /// On the wall clock, in nanoseconds since 1970.
    private var starts: [Int: Int64] = [:]
    /// Whether the current process has set up an io_uring, whose requests the lab does not see.
    private var hasIOUring = false
    /// The faults that have failed the current process's last sync of each file.
    private var failedSyncs: [FileID: [Int]] = [:]

    func gaps(of fault: Int) -> Set<DiskGap> { self.gaps[fault] ?? [] }

    func start(of fault: Int) -> Int64? { self.starts[fault] }

    mutating func begin(_ fault: Int, at time: Int64) {
        self.starts[fault] = time
        if self.hasIOUring { self.note(.ioUring, during: [fault]) }
    }

    mutating func note(_ gap: DiskGap, during faults: some Sequence<Int>) {
        for fault in faults { self.gaps[fault, default: []].insert(gap) }
    }

    mutating func noteIOUring(during faults: [Int]) {
        self.hasIOUring = true
        self.note(.ioUring, during: faults)
    }

    mutating func noteSync(of file: DiskCall.File, failedBy faults: [Int]) {
        guard !faults.isEmpty || !self.failedSyncs.isEmpty, let id = FileID(of: file) else {
            return
        }
        if faults.isEmpty {
            self.note(.repeatedSync, during: self.failedSyncs.removeValue(forKey: id) ?? [])
        } else {
            self.failedSyncs[id] = faults
        }
    }

    mutating func endProcess() {
        self.hasIOUring = false
        self.failedSyncs = [:]
    }
}
