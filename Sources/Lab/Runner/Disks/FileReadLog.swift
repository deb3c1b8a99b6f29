package import Faults

/// The lab's reads of one member's files, on the monotonic clock.
package struct FileReadLog: Sendable {
    /// The due time of a member that is to stay down for the rest of the load.
    static let finalHeal = Int64.max

    /// The duration of the last complete read, in nanoseconds.
    package private(set) var lastLength: Int64 = 0
    private var finished: [FileRead] = []
    private var start: Int64?
    /// The earliest time at which the member is wanted back.
    private var due: Int64?

    /// The read in progress, and the complete ones that are long enough to matter.
    package var reads: [FileRead] { self.finished + [self.current].compactMap(\.self) }

    package var isStartExpected: Bool { self.due != nil }

    private var current: FileRead? {
        guard let start = self.start else { return nil }
        guard let due = self.due, due != Self.finalHeal else {
            return FileRead(start: start, downtime: nil)
        }
        return FileRead(start: start, downtime: max(0, due - start))
    }

    mutating func expectStart(at time: Int64) { self.due = min(self.due ?? .max, time) }

    mutating func cancelExpectedStart() { self.due = nil }

    /// Begins a read, or continues the one in progress.
    mutating func begin(at time: Int64) { self.start = self.start ?? time }

    mutating func end(at time: Int64) {
        guard var read = self.current else { return }
        self.start = nil
        self.lastLength = time - read.start
        read.length = self.lastLength
        if self.lastLength >= DelayLog.lengthMin { self.finished.append(read) }
    }
}
