import Basics
import EtcdAPI
import StoreBasics

/// Catches up unsynced watchers from the backend in bounded steps, like etcd's `syncWatchers`.
extension Keyspace {
    /// A row that matches at least one watcher of the batch.
    private struct ReadRow {
        var revision: Revision
        var isDeletion: Bool
        var bytes: [UInt8]
        var handle: UInt32?
        var groups: [UInt32]
    }

    /// Reads up to `rowsMax` rows, and about `bytesMax` bytes of events, for unsynced watchers.
    ///
    /// Up to `watchersMax` watchers on unblocked streams are chosen round-robin. A watcher whose
    /// next revision is compacted is cancelled. Returns whether there was any work.
    public func watchStep(
        rowsMax: Int = 4096,
        bytesMax: Int = 256 << 10,
        watchersMax: Int = 4096
    ) -> Bool {
        precondition(
            rowsMax > 0 && bytesMax > 0 && watchersMax > 0,
            "a step must read at least one record per watcher"
        )
        if self.watches.batch == nil {
            let chosen = self.watches.chooseBehind(limit: watchersMax)
            guard !chosen.isEmpty else { return false }
            self.watches.beginBatch(self.cancelCompacted(chosen))
        }
        guard var batch = self.watches.batch.take() else { return true }
        guard batch.cursor.main >= self.oldestRevision(isDeferred: batch.hasDeferred) else {
            for slot in batch.slots { self.watches.watchers[Int(slot)]?.batchGroup = nil }
            return true
        }
        let stepBytes = batch.isFull ? bytesMax : max(1, bytesMax - batch.eventBytes)
        let (rows, unread) = self.readRows(for: batch, rowsMax: rowsMax, bytesMax: stepBytes)
        let next = self.collect(rows, into: &batch, bytesMax: stepBytes) ?? unread
        batch.steps += 1
        let hasRoom =
            !batch.isFull && batch.eventBytes < bytesMax && batch.steps < CatchUpBatch.stepsMax
        if let next, hasRoom || next.main <= batch.openRevision {
            (batch.cursor, batch.isFull) = (next, !hasRoom)
            self.watches.batch = batch
        } else {
            self.finish(batch, next: next?.main ?? self.currentRevision + 1)
        }
        return true
    }

    /// Whether `compactStep` must wait, because it would delete rows that a watcher with
    /// `isDeferred` still needs.
    ///
    /// A blocked stream counts only while it may delay a compaction; see `blockStream`.
    public var compactionWaitsForWatchers: Bool {
        guard let doomed = self.revisionsToPurge else { return false }
        let waitsForCatchUp = self.watches.behind.contains { slot in
            guard let watcher = self.watches.watchers[Int(slot)], watcher.needs(doomed) else {
                return false
            }
            return watcher.batchGroup != nil
                || self.watches.streams[watcher.stream]?.isBlocked == false
        }
        return waitsForCatchUp || self.watches.awaitedStreams.contains { self.needs($0, doomed) }
    }

    /// The blocked streams that a compaction waits for, in ascending order.
    public var streamsDelayingCompaction: [UInt64] {
        guard let doomed = self.revisionsToPurge else { return [] }
        return self.watches.awaitedStreams.filter { self.needs($0, doomed) }.sorted()
    }

    /// Lets the compaction pass the watchers that it waits for, on any stream.
    public func stopWaitingForWatchers() {
        guard let doomed = self.revisionsToPurge else { return }
        for slot in self.watches.watchers.indices
        where self.watches.watchers[slot]?.needs(doomed) == true {
            self.watches.watchers[slot]?.isDeferred = false
        }
    }

    /// The revisions that the next `compactStep` would make unreadable for watchers, if any.
    private var revisionsToPurge: ClosedRange<Int64>? {
        guard let revision = self.compacting, revision > self.purgedRevision else { return nil }
        return self.purgedRevision...revision
    }

    private func needs(_ stream: UInt64, _ revisions: ClosedRange<Int64>) -> Bool {
        guard let known = self.watches.streams[stream], known.behind > 0 else { return false }
        return known.watchers.values.contains {
            self.watches.watchers[Int($0)]?.needs(revisions) == true
        }
    }

    /// The oldest revision that a watcher may read.
    private func oldestRevision(isDeferred: Bool) -> Int64 {
        isDeferred ? self.purgedRevision : self.compactRevision
    }

    /// Cancels the chosen watchers whose next revision is compacted, and returns the others.
    private func cancelCompacted(_ chosen: [UInt32]) -> [UInt32] {
        chosen.filter { slot in
            guard let watcher = self.watches.watchers[Int(slot)] else { return false }
            guard watcher.next < self.oldestRevision(isDeferred: watcher.isDeferred) else {
                return true
            }
            let (header, compacted) = (self.watchHeader, self.compactRevision)
            self.watchMessages.add(watcher.stream) { writer in
                // As in etcd, this response has neither a header revision nor a cancel reason.
                Self.write(header, at: 0, into: &writer)
                writer.int64(2, watcher.id)
                writer.bool(4, true)
                writer.int64(5, compacted)
            }
            self.watches.remove(slot)
            self.payProgress(watcher.stream)
            return false
        }
    }

    /// Returns the next rows that match a batch, and the revision at which the scan stopped early,
    /// if it did.
    private func readRows(
        for batch: CatchUpBatch,
        rowsMax: Int,
        bytesMax: Int
    ) -> (rows: [ReadRow], unread: Revision?) {
        var rows: [ReadRow] = []
        var unread: Revision?
        var (work, bytes) = (0, 0)
        let start = RevisionKey.encode(batch.cursor)
        // Check for gaps in the revisions: a corrupt page can hide rows from a scan, and watchers
        // would silently miss events.
        var seen = max(batch.cursor.main - 1, self.compactRevision, self.contiguousAfter)
        self.store.scan(.key, from: start.span) { key, value in
            let (revision, isDeletion) = RevisionKey.decode(key)
            guard revision.main - 1 <= seen else { self.store.stop(missing: seen + 1) }
            seen = max(seen, revision.main)
            let isBeyond = batch.isFull && revision.main > batch.openRevision
            guard work < rowsMax, bytes < bytesMax, !isBeyond else {
                unread = revision
                return false
            }
            let name = value.extracting(Self.name(inRow: value))
            var groups: [UInt32] = []
            batch.index.forEach(name) {
                guard batch.groups[Int($0)].wants(revision.main, isDeletion: isDeletion) else {
                    return
                }
                groups.append($0)
            }
            // Comparing with a range or adding to a list costs a fraction of reading a row.
            work += 1 + (batch.index.rangeComparisons + groups.count) / 8
            guard !groups.isEmpty else { return true }
            bytes += value.count
            let needsHandle = groups.contains { batch.groups[Int($0)].selection.wantsPrevious }
            rows.append(
                ReadRow(
                    revision: revision,
                    isDeletion: isDeletion,
                    bytes: value.copied,
                    handle: needsHandle ? self.index.keys.find(name) : nil,
                    groups: groups
                )
            )
            return true
        }
        if unread == nil, seen < self.currentRevision { self.store.stop(missing: seen + 1) }
        return (rows, unread)
    }

    /// Adds the events of rows to their groups; returns the first row that `bytesMax` left out.
    private func collect(
        _ rows: [ReadRow],
        into batch: inout CatchUpBatch,
        bytesMax: Int
    ) -> Revision? {
        var bytes = 0
        defer { batch.eventBytes += bytes }
        for row in rows {
            guard bytes < bytesMax else { return row.revision }
            var event = EncodedEvent()
            for group in row.groups {
                let full = batch.groups[Int(group)].selection.wantsPrevious
                let known = event[full: full]
                let encoded =
                    known
                    ?? self.encodeEvent(
                        row.bytes.span,
                        at: row.revision.main,
                        isDeletion: row.isDeletion,
                        row.handle,
                        full: full,
                        oldest: self.oldestRevision(isDeferred: batch.hasDeferred)
                    )
                if known == nil { bytes += encoded.count }
                event[full: full] = encoded
                batch.groups[Int(group)].list.append(encoded, at: row.revision.main)
            }
            batch.openRevision = row.revision.main
        }
        return nil
    }

    /// Sends a complete batch to its watchers, and advances them to revision `next`.
    private func finish(_ batch: CatchUpBatch, next: Int64) {
        let header = self.encodedWatchHeader
        // A cancelled watcher's slot may have been reused. The new watcher has no `batchGroup`.
        let slots = batch.slots.filter { self.watches.watchers[Int($0)]?.batchGroup != nil }
        for slot in slots.sorted() {
            guard let watcher = self.watches.watchers[Int(slot)], let group = watcher.batchGroup
            else { continue }
            let isSent = self.send(batch.groups[group].list, to: watcher, slot, header)
            if !isSent { self.watches.watchers[Int(slot)]?.batchGroup = nil }
        }
        for slot in slots {
            guard let watcher = self.watches.watchers[Int(slot)], watcher.batchGroup != nil
            else { continue }
            self.watches.watchers[Int(slot)]?.batchGroup = nil
            self.watches.watchers[Int(slot)]?.next = max(watcher.next, next)
            guard max(watcher.next, next) > self.currentRevision else { continue }
            self.watches.sync(slot)
            self.payProgress(watcher.stream)
        }
        self.watches.endBatch(before: next > self.currentRevision ? nil : next)
    }
}
