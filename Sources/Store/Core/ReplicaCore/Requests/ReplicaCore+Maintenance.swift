import Basics
import EtcdAPI
import MVCC
import Raft

/// Incremental background work, and the Status and hash RPCs.
extension ReplicaCore {
    /// How many bytes of rows one flush hashes: a few milliseconds' work.
    private static var hashBytes: Int { 4 << 20 }

    func stepLongRequests() {
        self.noteTransfer()
        self.rangeStep()
        self.compactStep()
        self.hashStep()
        self.restoreStep()
        if self.keyspace.hasWatchersBehind, self.keyspace.watchStep() { self.out.hasMore = true }
    }

    private func compactStep() {
        guard self.snapshots.installing == nil else { return }
        if let revision = self.keyspace.compacting {
            let isUrgent = self.keyspace.isCompactionUrgent
            if isUrgent { self.longRequests.compactionResumes = 0 }
            guard self.now >= self.longRequests.compactionResumes,
                !self.longRequests.ranges.areTouched(byCompactionAt: revision),
                !self.keyspace.compactionWaitsForWatchers
            else { return }
            guard self.commits.hasRoomForCompaction(self.options) else { return }
            self.commits.isDirty = true
            let batchRest = self.options.compactionBatchRows - self.longRequests.compactionRows
            let rows = min(self.options.sliceRows, batchRest)
            let bytes = min(self.options.sliceBytes, self.commits.rewriteBytesMax(self.options))
            let before = self.keyspace.counts
            let isDone = self.keyspace.compactStep(limit: rows, bytesMax: bytes)
            let examined = self.keyspace.counts.examinedRows &- before.examinedRows
            self.commits.changes += (examined + 1) / 2
            self.commits.rewrittenBytes +=
                self.keyspace.counts.rewrittenBytes &- before.rewrittenBytes
            guard isDone else {
                self.longRequests.compactionRows += examined
                if examined == batchRest {
                    self.longRequests.compactionRows = 0
                    self.longRequests.compactionResumes =
                        self.now + self.options.compactionPauseTicks
                }
                if isUrgent || self.now >= self.longRequests.compactionResumes {
                    self.out.hasMore = true
                }
                return
            }
            self.longRequests.compactionRows = 0
            self.out.events.append(
                .compactionFinished(revision: self.keyspace.compactRevision)
            )
        }
        for token in self.longRequests.compactionWaiters { self.whenCommitted(.compacted(token)) }
        self.longRequests.compactionWaiters.removeAll()
    }

    func answerCompacted(_ token: UInt64) {
        self.answer(token, CompactionResponse(header: self.fullHeader))
    }

    private func hashStep() {
        guard var first = self.longRequests.hashings.first else { return }
        if let stored = self.keyspace.compactionHash(at: first.revision) {
            return self.finishHashing(stored)
        }
        do throws(EtcdError) {
            var hashing: KeyspaceHashing
            if let begun = first.hashing {
                hashing = begun
            } else {
                hashing = try self.keyspace.beginHash(first.revision)
            }
            let step = self.keyspace.hashStep(
                &hashing,
                limit: 2 * self.options.sliceRows,
                bytesMax: Self.hashBytes
            )
            switch step {
            case .unfinished: first.hashing = hashing
            case .compacted: first.hashing = nil
            case .finished(let hash): return self.finishHashing(hash)
            }
            self.longRequests.hashings[0] = first
        } catch {
            self.longRequests.hashings.removeFirst()
            self.answer(first.token, error)
        }
        self.out.hasMore = self.out.hasMore || !self.longRequests.hashings.isEmpty
    }

    /// Answers the oldest HashKV request.
    private func finishHashing(_ hash: KeyspaceHash) {
        let token = self.longRequests.hashings.removeFirst().token
        self.out.hasMore = self.out.hasMore || !self.longRequests.hashings.isEmpty
        self.answer(
            token,
            HashKVResponse(
                header: self.fullHeader,
                hash: hash.hash,
                compactRevision: hash.compactRevision,
                hashRevision: self.options.answersAs36 ? hash.revision : 0
            )
        )
    }

    /// Hashes the whole backend in one blocking call.
    ///
    /// The real server avoids this, and hashes the committed backend outside its event loop.
    func hash() -> UInt32 {
        let first: [UInt8] = []
        return RowsHash.over { bucket, body in
            self.keyspace.store.scan(bucket, from: first.span, body)
        }
    }

    var status: StatusResponse {
        var status = StatusResponse(header: self.fullHeader, version: self.options.serverVersion)
        status.dbSize = Int64(self.commits.size.all)
        status.dbSizeInUse = Int64(self.commits.size.inUse)
        status.leader = self.raft.leader
        status.raftIndex = self.raft.commitIndex
        status.raftTerm = self.raft.term
        status.raftAppliedIndex = self.appliedIndex
        status.isLearner = self.isLearner
        if self.raft.leader == 0 { status.errors.append(EtcdError.noLeader.message) }
        if self.isWALStalled { status.errors.append(Self.stallMessage) }
        for alarm in self.cluster.alarms {
            status.errors.append("memberID:\(alarm.memberID) alarm:\(alarm.type.name) ")
        }
        guard self.options.answersAs36 else { return status }
        status.dbSizeQuota = Int64(self.options.quotaBytes)
        let downgrade = self.cluster.downgrade
        status.downgradeInfo = DowngradeInfo(
            enabled: downgrade.isEnabled,
            targetVersion: downgrade.target
        )
        status.storageVersion = self.storageVersion?.description ?? ""
        return status
    }
}

extension AlarmType {
    /// The alarm's name as etcd prints it.
    var name: String {
        switch self {
        case .noSpace: "NOSPACE"
        case .corrupt: "CORRUPT"
        default: "NONE"
        }
    }
}
