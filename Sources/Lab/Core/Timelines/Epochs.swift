package import Faults
package import Histories
package import LabEvents

/// The parts into which restores divide a run.
///
/// Each epoch but the first starts from a backup of an earlier one, so the epochs form a tree.
package struct Epochs: Sendable {
    /// The backup that an epoch starts from.
    package struct Origin: Sendable {
        package var restore: RestoreEvent
        /// The epoch in which the backup was taken.
        package var source: Int
    }

    package struct Epoch: Sendable {
        /// The time of its restore; `Int64.min` for the first epoch.
        package var start: Int64
        /// The time of the next restore; `Int64.max` for the last epoch.
        package var end = Int64.max
        /// Nil for the first epoch, and for one whose initial state is unknown.
        package var origin: Origin?

        package var startRevision: Int64 { self.origin?.restore.startRevision ?? 1 }
    }

    package private(set) var all = [Epoch(start: .min)]
    /// The reasons why the initial state of some epochs is unknown.
    package private(set) var doubts: [String] = []
    /// False if the history has requests whose effects `EpochHistory` cannot divide among epochs.
    private var isDivisible = true

    package init(of history: History, faults: [FaultRecord]) {
        var restores = history.events.filter { $0.name == RestoreEvent.eventName }
            .map { (time: $0.time, event: RestoreEvent($0)) }
        // A restore without its event may have replaced the data at any time since its request.
        for fault in faults where fault.isRestore {
            let window = fault.window(until: .max)
            if restores.contains(where: { window.contains($0.time) }) { continue }
            restores.append((fault.requestedStart, nil))
        }
        // A restore can also revive a released lock, and reuse its fencing revision.
        let divisible: [OperationKind] = [.transaction, .compaction, .lease, .access]
        if !restores.isEmpty, history.operations.contains(where: { !divisible.contains($0.kind) }) {
            self.isDivisible = false
            self.doubts = [
                "Locks and elections cannot be checked in a run with a restore, because their"
                    + " responses do not show which holders and waiters the backup contains."
            ]
        }
        for (time, event) in restores.sorted(by: { $0.time < $1.time }) {
            self.all[self.all.count - 1].end = time
            let origin = event.flatMap { self.origin(of: $0, at: time, in: history) }
            self.all.append(Epoch(start: time, origin: origin))
            guard origin == nil, self.isDivisible else { continue }
            self.doubts.append(
                "The operations after the restore at \(history.clock.moment(time)) cannot be checked:"
                    + " the history does not identify its backup."
            )
        }
    }

    package subscript(_ index: Int) -> Epoch { self.all[index] }

    /// The epoch in progress at a time.
    package func index(at time: Int64) -> Int {
        max(0, self.all.countInFront { $0.start < time } - 1)
    }

    /// Whether the initial state of an epoch is known.
    package func isKnown(_ index: Int) -> Bool {
        self.isDivisible && (index == 0 || self.all[index].origin != nil)
    }

    /// The restores that led to an epoch, oldest first, each with the epoch that it began.
    package func lineage(of index: Int) -> [(epoch: Int, origin: Origin)] {
        var lineage: [(epoch: Int, origin: Origin)] = []
        var index = index
        while let origin = self.all[index].origin {
            lineage.append((index, origin))
            index = origin.source
        }
        return lineage.reversed()
    }

    /// The highest revision of the epoch `earlier` that is part of the state of the epoch `later`.
    package func sharedRevision(of earlier: Int, with later: Int) -> Int64 {
        var limits = [earlier: Int64.max]
        for (_, origin) in self.lineage(of: earlier) {
            limits[origin.source] = origin.restore.revision
        }
        for (_, origin) in self.lineage(of: later).reversed() {
            if let limit = limits[origin.source] { return min(limit, origin.restore.revision) }
        }
        return 1
    }

    private func origin(of restore: RestoreEvent, at time: Int64, in history: History) -> Origin? {
        var sources = Array(self.all.indices)
        if let taken = restore.backupTime {
            sources = taken <= time ? [self.index(at: taken)] : []
        } else if sources.count > 1 {
            sources.removeAll { self.revisionMax(of: $0, in: history) < restore.revision }
        }
        sources.removeAll { self.all[$0].startRevision > restore.revision }
        guard sources.count == 1, self.isKnown(sources[0]) else { return nil }
        return Origin(restore: restore, source: sources[0])
    }

    /// An upper bound on the revisions of an epoch that has ended.
    private func revisionMax(of index: Int, in history: History) -> Int64 {
        let epoch = self.all[index]
        var highest = epoch.startRevision
        var unseen = Int64(history.leaseCalls.count)
        for operation in history.operations where operation.call <= epoch.end {
            if operation.outcome == .info { unseen += 1 }
            if operation.isEvidence, operation.ret > epoch.start {
                highest = max(highest, min(operation.revision, .max / 2))
            }
        }
        return highest + unseen
    }
}
