package import Histories

/// How a revision is used, which decides how to convert one that a new numbering lacks.
package enum RevisionUse {
    /// It names a state of the store, or bounds revisions from above.
    case state
    /// It bounds revisions from below.
    case start
    /// A comparison tests for exactly this revision.
    case exact
}

extension History {
    /// Converts every revision of the key-value requests, their responses and the watches.
    package mutating func mapRevisions(_ convert: (Int64, RevisionUse) -> Int64) {
        for id in self.operations.indices {
            self.operations[id].revision = convert(self.operations[id].revision, .state)
            guard self.operations[id].kind == .compaction else { continue }
            self.operations[id].argument = convert(self.operations[id].argument, .state)
        }
        for index in self.steps.indices {
            guard case .range(var range) = self.steps[index] else { continue }
            range.revision = convert(range.revision, .state)
            self.steps[index] = .range(range)
        }
        for index in self.comparisons.indices { self.comparisons[index].mapRevision(convert) }
        for index in self.keyValues.indices { self.keyValues[index].mapRevisions(convert) }
        for index in self.watches.indices {
            self.watches[index].startRevision = convert(self.watches[index].startRevision, .start)
        }
        for (index, batch) in self.watchBatches.enumerated() {
            self.watchBatches[index].revision = convert(batch.revision, .state)
            self.watchBatches[index].compactRevision = convert(batch.compactRevision, .state)
        }
        for index in self.watchEvents.indices {
            self.watchEvents[index].keyValue.mapRevisions(convert)
            self.watchEvents[index].previous?.mapRevisions(convert)
        }
    }
}

extension KeyValue {
    fileprivate mutating func mapRevisions(_ convert: (Int64, RevisionUse) -> Int64) {
        self.createRevision = convert(self.createRevision, .state)
        self.modRevision = convert(self.modRevision, .state)
    }
}

extension Comparison {
    fileprivate mutating func mapRevision(_ convert: (Int64, RevisionUse) -> Int64) {
        guard self.target == .modRevision || self.target == .createRevision else { return }
        let use: RevisionUse =
            switch self.relation {
            case .greater: .state
            case .less: .start
            case .equal, .notEqual: .exact
            }
        self.number = convert(self.number, use)
    }
}
