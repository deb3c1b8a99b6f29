import Reports

/// The seeds of one shard that have no result yet, in order.
struct SeedQueue {
    private let seeds: ClosedRange<UInt64>
    private let shard: SearchRecord.Shard
    private let finished: Set<UInt64>
    /// The runs that an earlier attempt began, which are due even if the time is over.
    private let begun: Int
    /// The runs that were taken or skipped so far.
    private var passed = 0

    init(_ seeds: ClosedRange<UInt64>, of shard: SearchRecord.Shard, continuing set: RunSet) {
        self.seeds = seeds
        self.shard = shard
        self.finished = Set(set.runs.compactMap(\.seed))
        self.begun = min(max(1, set.planned), SetRunner.runsMax)
    }

    /// The number of runs that must have a result, and the seed of the last.
    var planned: Int { max(self.passed, self.begun) }
    var lastSeed: UInt64 { self.seed(ofRun: self.planned) }

    /// The next seed and its place in the whole search.
    mutating func take(hasTime: Bool) -> (seed: UInt64, number: Int)? {
        while self.passed < (hasTime ? SetRunner.runsMax : self.begun) {
            let seed = self.seed(ofRun: self.passed + 1)
            guard self.seeds.contains(seed) else { return nil }
            self.passed += 1
            if !self.finished.contains(seed) { return (seed, self.shard.place(ofRun: self.passed)) }
        }
        return nil
    }

    private func seed(ofRun run: Int) -> UInt64 {
        self.seeds.lowerBound + UInt64(self.shard.place(ofRun: run) - 1)
    }
}
