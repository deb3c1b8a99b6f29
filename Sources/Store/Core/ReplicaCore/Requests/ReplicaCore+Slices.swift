import Access
import Basics
import EtcdAPI
public import MVCC
import Raft
import V2

/// Work that is spread over many flushes: large reads and snapshot restores.
extension ReplicaCore {
    /// The work limit for one step of a range.
    public var slice: RangeLimit {
        RangeLimit(keys: self.options.sliceRows, bytes: self.options.sliceBytes)
    }

    /// Has `body` append to `answers`, and hands the rows that it leaves out to the server.
    func deferringRows<Result>(
        of token: UInt64,
        _ body: (inout WireWriter) throws(EtcdError) -> Result
    ) throws(EtcdError) -> Result {
        let (result, rows) = try self.keyspace.deferringRows(of: &self.answers, body)
        if let rows {
            self.out.deferredRows[token] = rows
            self.out.readWork.bytes += rows.byteCount
        }
        return result
    }

    /// Starts a read that is too large for one flush.
    func begin(_ token: UInt64, _ range: LongRead, _ read: PendingRead) {
        self.wantsTurn = true
        if self.snapshots.isRestored {
            self.longRequests.ranges.waiting.append(read)
        } else {
            self.longRequests.ranges.begin(token, range)
            // The server cancels an abandoned read only after its first chunk, and compares write none.
            if range.isComparing {
                self.out.replies.append(Reply(token: token, result: .part(0..<0)))
            }
        }
    }

    /// Turns backpressure on or off for a chunked response.
    ///
    /// Call it only after `Effects.remainder`. A compaction or a received snapshot waits for a blocked
    /// response, so the server must in time unblock or cancel those in `delayingAnswers`.
    public func blockAnswer(_ token: UInt64, _ isBlocked: Bool) {
        if !isBlocked { self.wantsTurn = true }
        self.longRequests.ranges.block(token, isBlocked)
    }

    /// Whether a compaction or a received snapshot waits for reads or watchers, blocked or not.
    public var isWaitingForClients: Bool {
        self.snapshots.isRestored || self.keyspace.compactionWaitsForWatchers
            || self.longRequests.ranges.areTouched(byCompactionAt: self.keyspace.compacting ?? 0)
    }

    /// The blocked responses that a compaction or a received snapshot waits for.
    public var delayingAnswers: [UInt64] {
        let (isReplaced, compacting) = (self.snapshots.isRestored, self.keyspace.compacting ?? 0)
        return self.longRequests.ranges.blocked {
            isReplaced || $0.isTouched(byCompactionAt: compacting)
        }
    }

    /// Limits the size of the next chunks of all responses; one row may exceed it.
    public func limitChunks(to bytes: Int) {
        precondition(bytes > 0, "chunks of \(bytes) bytes")
        self.longRequests.ranges.chunkBytesMax = bytes
    }

    func rangeStep() {
        guard !self.longRequests.ranges.isEmpty else { return }
        let chunkBytesMax = self.longRequests.ranges.chunkBytesMax
        let hasStepped = self.longRequests.ranges.step {
            self.step(&$0, chunkBytesMax: chunkBytesMax)
        }
        if hasStepped, !self.longRequests.ranges.isEmpty { self.out.hasMore = true }
    }

    /// Advances a chunked response by one step; true when it is complete.
    private func step(_ answer: inout RangeAnswer, chunkBytesMax: Int) -> Bool {
        let start = self.answers.bytes.count
        var slice = self.slice
        if case .measuring(var ahead, var bytes) = answer.phase {
            // Leaves `ahead` the only owner of its arrays.
            answer.phase = .flowing
            let piece = self.keyspace.measureStep(&ahead, limit: slice, scratch: &self.answers)
            bytes += piece.bytes
            answer.sortingBytes = max(answer.sortingBytes, ahead.sortingBytes)
            if piece.isDone {
                self.out.remainder = (answer.token, bytes, answer.sortingBytes)
            } else {
                answer.phase = .measuring(ahead, bytes: bytes)
            }
            return false
        }
        // Stream in smaller chunks: any number of responses may be streaming, each with a chunk in
        // memory.
        if answer.isFlowing { slice.bytes = max(1, slice.bytes / 8 * 3) }
        slice.bytes = min(slice.bytes, chunkBytesMax)
        do throws(EtcdError) {
            let isDone = try self.deferringRows(of: answer.token) { writer throws(EtcdError) in
                try self.keyspace.readStep(&answer.range, limit: slice, into: &writer)
            }
            if isDone {
                self.answer(answer.token, from: start)
                return true
            }
        } catch {
            self.answer(answer.token, error)
            return true
        }
        let part = start..<self.answers.bytes.count
        guard !part.isEmpty else { return false }
        self.out.replies.append(Reply(token: answer.token, result: .part(part)))
        guard case .buffering(let earlier) = answer.phase else { return false }
        let bytes = earlier + part.count + (self.out.deferredRows[answer.token]?.byteCount ?? 0)
        answer.phase =
            bytes < slice.bytes ? .buffering(bytes: bytes) : .measuring(answer.range, bytes: 0)
        return false
    }

    /// Rebuilds more of a received snapshot's keyspace, and switches to it once it is complete and
    /// no large read uses the old one.
    func restoreStep() {
        guard self.snapshots.restoring != nil else { return }
        if !self.snapshots.isRestored {
            do throws(RowFault) {
                let isRestored = try self.snapshots.restoring?.step(rows: self.options.sliceRows)
                self.snapshots.isRestored = isRestored ?? false
            } catch {
                return self.stop(.databaseMismatch("the received database is damaged: \(error)"))
            }
        }
        guard self.snapshots.isRestored else {
            self.out.hasMore = true
            return
        }
        guard self.longRequests.ranges.isEmpty else { return }
        var image: KeyspaceImage<Store>?
        swap(&image, &self.snapshots.restoring)
        self.snapshots.isRestored = false
        if let image { self.finishInstallation(image) }
        for read in self.longRequests.ranges.takeWaiting() { self.serve(read) }
        self.out.hasMore = true
    }

    private func finishInstallation(_ image: consuming KeyspaceImage<Store>) {
        guard let (snapshot, _) = self.snapshots.installing, !self.log.durable.isEmpty else {
            preconditionFailure("a database was restored without a request")
        }
        let index = MemberRows.consistentIndex(image.store)
        do throws(ClusterError) {
            let (keys, members) = try V2Keys.read(snapshot)
            self.v2.store = keys
            self.out.replacesV2 = true
            self.replayed = index > snapshot.metadata.index ? members : nil
            self.cluster = try ClusterModel(rows: image.store)
            self.noteAccounts(try Accounts(rows: image.store))
            try self.cluster.check(program: self.options.serverVersion)
            self.cluster.learnersMax = self.options.learnersMax
            self.replayed?.learnersMax = self.options.learnersMax
        } catch {
            return self.stop(.databaseMismatch("\(error)"))
        }
        self.takeOver(image, snapshot.metadata)
        self.complete(self.log.durable.removeFirst())
    }
}
