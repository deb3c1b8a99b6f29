/// The number of concurrent runs: one for each processor, and more while the processors have room.
///
/// Its ceiling falls while the lab is late, and slowly rises again.
package struct JobCount: Sendable {
    package static let limitMax = 256
    /// Enough for a light system, whose run takes a fifth of a processor.
    private static let perProcessorMax = 4
    /// The rest is for the bursts, as when members start.
    private static let utilisationMax = 2.0 / 3
    private static let bytesPerJob = 1 << 30

    package let limit: Int
    package let isFixed: Bool
    private let processors: Int
    /// The number that the processors have room for.
    private var room: Int
    /// The number at which the lab is thought to be punctual.
    private var ceiling: Int
    /// The runs that were in progress at the last fall, and so say nothing about the new number.
    private var outdatedRuns = 0
    private var punctualRuns = 0

    package init(fixed count: Int) {
        (self.limit, self.ceiling) = (count, count)
        (self.processors, self.room) = (count, count)
        self.isFixed = true
    }

    package init(processors: Int, memoryBytes: Int?) {
        let byMemory = (memoryBytes ?? .max) / Self.bytesPerJob
        self.limit = max(1, min(processors * Self.perProcessorMax, byMemory, Self.limitMax))
        self.ceiling = self.limit
        (self.processors, self.room) = (processors, processors)
        self.isFixed = false
    }

    package var current: Int { min(self.room, self.ceiling) }

    /// Takes the share of the processors' time that was in use with this many runs.
    ///
    /// Without room, the next run that ends is not replaced.
    package mutating func noteUtilisation(_ share: Double, running: Int) {
        let change = share < Self.utilisationMax ? max(1, self.processors / 2) : -1
        self.room = max(self.processors, running + change)
    }

    /// A late run lowers the number by a quarter, and each round of punctual runs raises the ceiling by one.
    package mutating func noteRun(wasLate: Bool) {
        guard !self.isFixed else { return }
        if self.outdatedRuns > 0 {
            self.outdatedRuns -= 1
        } else if wasLate {
            self.outdatedRuns = self.current - 1
            self.punctualRuns = 0
            self.ceiling = max(1, self.current * 3 / 4)
        } else {
            self.punctualRuns += 1
            guard self.punctualRuns >= self.current else { return }
            self.punctualRuns = 0
            self.ceiling = min(self.ceiling + 1, self.limit)
        }
    }
}
