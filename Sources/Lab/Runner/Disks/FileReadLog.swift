package import Faults

/// The lab's reads of one member's files, on the monotonic clock.
package struct FileReadLog: Sendable {
    /// The duration of the last complete read, in nanoseconds.
    package private(set) var lastLength: Int64 = 0
    private var finished: [FileRead] = []
    private var start: Int64?
    /// The earliest time at which the member is wanted back.
    private var due: Int64?
    /// Whether a fault decides when the member comes back.
    package private(set) var hasPlannedDowntime = false
    /// That fault's duration, which counts from the exit.
    private var plannedDowntime: Int64?

    /// The read in progress, and the complete ones that are long enough to matter.
    package var reads: [FileRead] { self.finished + [self.current].compactMap(\.self) }

    private var current: FileRead? {
        guard let start = self.start else { return nil }
        return FileRead(start: start, downtime: self.due.map { max(0, $0 - start) })
    }

    mutating func expectStart(at time: Int64) { self.due = min(self.due ?? .max, time) }

    mutating func planDowntime(_ length: Int64?) {
        self.hasPlannedDowntime = true
        self.plannedDowntime = length
    }

    mutating func cancelExpectedStart() {
        self.due = nil
        self.hasPlannedDowntime = false
        self.plannedDowntime = nil
    }

    mutating func begin(atExit time: Int64) {
        if let downtime = self.plannedDowntime { self.expectStart(at: time + downtime) }
        self.begin(at: time)
    }

    /// Begins a read, or continues the one in progress.
    mutating func begin(at time: Int64) { self.start = self.start ?? time }

    /// Notes a read for which a call of the running member had to wait.
    mutating func noteWait(_ time: Range<Int64>) {
        let length = Int64(time.count)
        guard length >= DelayLog.lengthMin else { return }
        self.finished.append(FileRead(start: time.lowerBound, length: length, downtime: 0))
    }

    mutating func end(at time: Int64) {
        guard var read = self.current else { return }
        self.start = nil
        self.lastLength = time - read.start
        read.length = self.lastLength
        if self.lastLength >= DelayLog.lengthMin { self.finished.append(read) }
    }
}
