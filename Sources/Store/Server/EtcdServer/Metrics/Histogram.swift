/// How many spans of time fell below each of some bounds.
struct Histogram {
    /// In nanoseconds, ascending.
    let bounds: [Int64]
    /// For each bound those above the one before; last, those above all.
    private(set) var counts: [Int]
    private(set) var sum: Int64 = 0

    init(bounds: [Int64]) {
        self.bounds = bounds
        self.counts = Array(repeating: 0, count: bounds.count + 1)
    }

    /// Each bound twice the one before, as most of etcd's are.
    init(from first: Int64, count: Int) {
        self.init(bounds: (0..<count).map { first << $0 })
    }

    var isEmpty: Bool { self.counts.allSatisfy { $0 == 0 } }

    mutating func add(_ nanoseconds: Int64) {
        self.counts[self.bounds.firstIndex { nanoseconds <= $0 } ?? self.bounds.count] += 1
        self.sum &+= nanoseconds
    }
}
