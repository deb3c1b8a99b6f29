import Histories

/// Removes the revisions that `--bump-revision` skipped, because the checkers need consecutive ones.
struct RevisionMap: Sendable {
    /// The skipped revisions, ascending.
    ///
    /// The last of each range is the restored store's first.
    private let skipped: [ClosedRange<Int64>]

    init(_ restores: [RestoreEvent]) {
        self.skipped = restores.filter { $0.bump > 0 }.map { $0.revision + 1...$0.startRevision }
    }

    /// The sum of the bumps.
    var bump: Int64 { self.skipped.reduce(0) { $0 + $1.upperBound - $1.lowerBound + 1 } }

    /// Whether a revision is one at which nothing was written.
    func isSkipped(_ revision: Int64) -> Bool { self.skipped.contains { $0.contains(revision) } }

    /// Whether any revision from `first` through `last` is skipped.
    func skips(from first: Int64, through last: Int64) -> Bool {
        first <= last && self.skipped.contains { $0.overlaps(first...last) }
    }

    /// The consecutive revision with the same state: that of the last write at or below it.
    func floor(_ revision: Int64) -> Int64 {
        self.skipped.reduce(revision) { result, range in
            guard revision >= range.lowerBound else { return result }
            return result - (min(revision, range.upperBound) - range.lowerBound + 1)
        }
    }

    /// The consecutive revision of the first write at or above it.
    func ceiling(_ revision: Int64) -> Int64 {
        self.floor(revision) + (self.isSkipped(revision) ? 1 : 0)
    }

    /// Converts every revision of a history.
    func apply(to history: inout History) {
        guard !self.skipped.isEmpty else { return }
        for id in history.operations.indices {
            history.operations[id].revision = self.floor(history.operations[id].revision)
            guard history.operations[id].kind == .compaction else { continue }
            history.operations[id].argument = self.floor(history.operations[id].argument)
        }
        for index in history.steps.indices {
            guard case .range(var range) = history.steps[index] else { continue }
            range.revision = self.floor(range.revision)
            history.steps[index] = .range(range)
        }
        for index in history.comparisons.indices { self.apply(to: &history.comparisons[index]) }
        for index in history.keyValues.indices { self.apply(to: &history.keyValues[index]) }
        self.applyToWatches(of: &history)
    }

    private func applyToWatches(of history: inout History) {
        for index in history.watches.indices {
            history.watches[index].startRevision = self.ceiling(
                history.watches[index].startRevision
            )
        }
        for index in history.watchBatches.indices {
            let batch = history.watchBatches[index]
            history.watchBatches[index].revision = self.floor(batch.revision)
            history.watchBatches[index].compactRevision = self.floor(batch.compactRevision)
        }
        for index in history.watchEvents.indices {
            self.apply(to: &history.watchEvents[index].keyValue)
            guard var previous = history.watchEvents[index].previous else { continue }
            self.apply(to: &previous)
            history.watchEvents[index].previous = previous
        }
    }

    private func apply(to keyValue: inout KeyValue) {
        keyValue.createRevision = self.floor(keyValue.createRevision)
        keyValue.modRevision = self.floor(keyValue.modRevision)
    }

    /// Preserves the result: a client may still compare with a revision that was rolled back.
    private func apply(to comparison: inout Comparison) {
        guard comparison.target == .modRevision || comparison.target == .createRevision else {
            return
        }
        let number = comparison.number
        comparison.number =
            switch comparison.relation {
            case .greater: self.floor(number)
            case .less: self.ceiling(number)
            case .equal, .notEqual: self.isSkipped(number) ? -1 : self.floor(number)
            }
    }
}
