import Checkers
import Histories
import LabEvents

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
        history.mapRevisions { revision, use in
            switch use {
            case .state: self.floor(revision)
            case .start: self.ceiling(revision)
            // A client may still compare with a revision that was rolled back.
            case .exact: self.isSkipped(revision) ? -1 : self.floor(revision)
            }
        }
    }
}
