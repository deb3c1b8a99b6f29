import Histories
import LabEvents
import Timelines

/// The operations of one epoch that a backup contains.
///
/// A backup is a prefix of the Raft log. Its revision decides for key-value operations. Grants, role
/// changes and compactions take no revision, so only their times can place them in that prefix.
struct Backup: Sendable {
    enum Content {
        case included
        case excluded
        case unknown
    }

    let revision: Int64
    /// An operation that returned before this time precedes a write of the backup.
    private let includedBefore: Int64
    /// An operation that was called after this time is newer than the backup.
    let excludedAfter: Int64

    init(_ origin: Epochs.Origin, of history: History, _ epochs: Epochs, _ placed: EpochPlacement) {
        self.revision = origin.restore.revision
        var includedBefore = Int64.min
        var excludedAfter = min(origin.restore.backupTime ?? .max, epochs[origin.source].end)
        for (id, operation) in history.operations.enumerated()
        where placed.operations[id] == origin.source && operation.isEvidence {
            if operation.revision > origin.restore.revision {
                excludedAfter = min(excludedAfter, operation.ret)
            } else if history.wrote(operation) {
                includedBefore = max(includedBefore, operation.call)
            }
        }
        self.includedBefore = includedBefore
        self.excludedAfter = excludedAfter
    }

    /// Whether the backup reflects a completed operation of its epoch.
    func content(_ operation: Operation) -> Content {
        if operation.kind == .transaction {
            let isIncluded = operation.outcome == .ok && operation.revision <= self.revision
            return isIncluded ? .included : .excluded
        }
        if operation.kind == .compaction, operation.argument > self.revision { return .excluded }
        if operation.ret < self.includedBefore { return .included }
        return operation.call > self.excludedAfter ? .excluded : .unknown
    }
}
