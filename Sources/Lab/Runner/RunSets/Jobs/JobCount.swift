/// The number of concurrent runs, which falls while the lab is late, and slowly rises again.
package struct JobCount: Sendable {
    package static let limitMax = 256
    /// A run spends more than half of its time waiting.
    private static let perProcessor = 2
    private static let bytesPerJob = 1 << 30

    package let limit: Int
    package let isFixed: Bool
    package private(set) var current: Int
    /// The runs that were in progress at the last fall, and so say nothing about the new number.
    private var outdatedRuns = 0
    private var punctualRuns = 0

    package init(fixed count: Int) {
        self.limit = count
        self.current = count
        self.isFixed = true
    }

    package init(processors: Int, memoryBytes: Int?) {
        let byMemory = (memoryBytes ?? .max) / Self.bytesPerJob
        self.limit = max(1, min(processors * Self.perProcessor, byMemory, Self.limitMax))
        self.current = self.limit
        self.isFixed = false
    }

    package mutating func noteRun(wasLate: Bool) {
        guard !self.isFixed else { return }
        if self.outdatedRuns > 0 {
            self.outdatedRuns -= 1
        } else if wasLate {
            self.outdatedRuns = self.current - 1
            self.punctualRuns = 0
            self.current = max(1, self.current * 3 / 4)
        } else {
            self.punctualRuns += 1
            guard self.punctualRuns >= self.current else { return }
            self.punctualRuns = 0
            self.current = min(self.current + 1, self.limit)
        }
    }
}
