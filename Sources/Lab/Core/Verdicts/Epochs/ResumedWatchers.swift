package import Histories
import LabEvents
import Timelines

/// A watcher that had passed the backup's revision and went on without a compaction error.
package struct SilentWatcher: Sendable, Hashable {
    /// The watch with which it went on.
    package var watch: WatchOpening
    /// The highest revision that it had reached before the restore.
    package var reached: Int64
    /// The number of events that it had received and that the restore rolled back.
    package var rolledBackEvents: Int
    /// The number of revisions after the restore that it skipped, because their numbers were reused.
    package var skippedRevisions: Int64
}

/// Follows each watcher across restores.
///
/// A history records each resumption as a new watch. It belongs to the same watcher as a watch of the
/// same client, keys and options that ended at the revision from which it starts.
struct ResumedWatchers {
    /// The number of watchers that went on in each epoch after receiving messages in an earlier one.
    private(set) var counts: [Int]
    private(set) var silent: [[SilentWatcher]]

    private struct Watcher {
        /// The last epoch whose data it followed.
        var epoch: Int?
        var reached: Int64 = 0
        /// The revisions of its events since the last rollback that affected it.
        var events: [Int64] = []
    }

    /// The request that would resume a watch, without the fields that change on resumption.
    private struct Resumption: Hashable {
        var request: WatchOpening

        init(_ opening: WatchOpening, from revision: Int64, in history: History) {
            self.request = opening
            self.request.process = history.owner(ofProcess: opening.process)
            (self.request.member, self.request.watch, self.request.time) = (0, 0, 0)
            self.request.startRevision = revision
        }
    }

    private let run: PlacedHistory
    private var highest: [Int64]

    init(of run: PlacedHistory) {
        self.run = run
        self.counts = run.epochs.all.map { _ in 0 }
        self.silent = run.epochs.all.map { _ in [] }
        self.highest = run.epochs.all.map(\.startRevision)
        for (operation, epoch) in zip(run.history.operations, run.placement.operations) {
            guard let epoch, operation.outcome == .ok else { continue }
            self.highest[epoch] = max(self.highest[epoch], operation.revision)
        }
        var ended: [Resumption: [(time: Int64, watcher: Watcher)]] = [:]
        for stream in run.streams {
            guard let opening = stream.opening else { continue }
            let request = Resumption(opening, from: opening.startRevision, in: run.history)
            var watcher = Watcher()
            if let index = ended[request]?.firstIndex(where: { $0.time <= opening.time }),
                let found = ended[request]?.remove(at: index).watcher,
                !self.followsList(opening, after: found.epoch)
            {
                watcher = found
            }
            let next = self.follow(stream, opening, &watcher)
            guard next > 0, watcher.epoch != nil,
                let last = stream.messages.last.map({ run.history.watchBatches[$0] }),
                last.kind == .broken || last.kind == .cancelled
            else { continue }
            ended[Resumption(opening, from: next, in: run.history), default: []]
                .append((last.time, watcher))
        }
    }

    /// Applies a watch's messages to its watcher, and returns the revision from which it resumes.
    private mutating func follow(
        _ stream: WatchStream,
        _ opening: WatchOpening,
        _ watcher: inout Watcher
    ) -> Int64 {
        let history = self.run.history
        var next = opening.startRevision
        for (offset, message) in stream.messages.enumerated() {
            guard let epoch = self.run.placement.messages[message] else { continue }
            let batch = history.watchBatches[message]
            if let previous = watcher.epoch, previous < epoch {
                // A compaction error follows the confirmation that the watch was created.
                if batch.kind == .created,
                    self.awaitsError(stream.messages[(offset + 1)...], from: next, in: epoch)
                {
                    continue
                }
                self.counts[epoch] += 1
                let shared = self.run.epochs.sharedRevision(of: previous, with: epoch)
                if watcher.reached > shared, batch.kind != .cancelled {
                    self.silent[epoch].append(self.describe(watcher, opening, next, shared, epoch))
                }
                if watcher.reached > shared || batch.kind == .cancelled { watcher = Watcher() }
            }
            next = history.resumeRevision(after: batch, from: next)
            watcher.epoch = epoch
            watcher.events += history.watchEvents[batch.events].map(\.keyValue.modRevision)
            // A watch from a future revision has only reached the store's revision.
            let reached = batch.kind == .events ? next - 1 : min(max(next, 1) - 1, batch.revision)
            if next > 0 { watcher.reached = max(watcher.reached, reached) }
        }
        return next
    }

    /// Whether a new watch's next message is a compaction error, or would have been one.
    private func awaitsError(_ rest: ArraySlice<Int>, from next: Int64, in index: Int) -> Bool {
        if let batch = rest.lazy.map({ self.run.history.watchBatches[$0] }).first(
            where: \.isEvidence
        ) {
            return batch.kind == .cancelled
        }
        let epoch = self.run.epochs[index]
        return epoch.origin?.restore.compacted == true && next < epoch.startRevision
    }

    private func describe(
        _ watcher: Watcher,
        _ opening: WatchOpening,
        _ next: Int64,
        _ shared: Int64,
        _ epoch: Int
    ) -> SilentWatcher {
        let start = self.run.epochs[epoch].startRevision
        return SilentWatcher(
            watch: opening,
            reached: watcher.reached,
            rolledBackEvents: watcher.events.count { $0 > shared },
            skippedRevisions: max(0, min(max(next, 1) - 1, self.highest[epoch]) - start)
        )
    }

    /// Whether a watch starts where its client's last request listed the restored store: a client
    /// that lists again has missed nothing.
    private func followsList(_ opening: WatchOpening, after epoch: Int?) -> Bool {
        let history = self.run.history
        guard let epoch, self.run.epochs.index(at: opening.time) > epoch else { return false }
        let client = history.owner(ofProcess: opening.process)
        let earlier = history.operations[
            ..<history.operations.countInFront { $0.call <= opening.time }
        ]
        guard let id = earlier.lastIndex(where: { history.owner(ofProcess: $0.process) == client }),
            self.run.placement.operations[id] ?? 0 > epoch, earlier[id].outcome == .ok,
            case .range(let range)? = history.steps[earlier[id].success].first,
            range.rangeEnd == opening.rangeEnd
        else { return false }
        let revision = range.revision > 0 ? range.revision : earlier[id].revision
        return revision == opening.startRevision - 1
    }
}

extension History {
    /// A number that is the same for all processes of one client.
    fileprivate func owner(ofProcess process: Int32) -> Int32 {
        self.client(ofProcess: process).map { Int32($0) } ?? process
    }
}
