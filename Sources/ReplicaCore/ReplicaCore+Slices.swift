import Access
import Basics
import EtcdAPI
public import MVCC
import Raft
import V2

/// What takes many turns.
extension ReplicaCore {
    /// How much of a range one turn does.
    public var slice: RangeLimit {
        RangeLimit(keys: self.options.sliceRows, bytes: self.options.sliceBytes)
    }

    /// Takes up a range that is too long for a turn.
    func begin(_ token: UInt64, _ range: LongRange, _ read: PendingRead) {
        self.wantsTurn = true
        if self.snapshots.isRestored {
            self.chores.ranges.waiting.append(read)
        } else {
            self.chores.ranges.begin(token, range)
        }
    }

    func rangeStep() {
        guard !self.chores.ranges.isEmpty else { return }
        let start = self.answers.bytes.count
        let slice = self.slice
        let (token, isDone) = self.chores.ranges.step {
            self.keyspace.rangeStep(&$0, limit: slice, into: &self.answers)
        }
        if isDone {
            self.answer(token, from: start)
        } else if self.answers.bytes.count > start {
            let part = start..<self.answers.bytes.count
            self.out.replies.append(Reply(token: token, result: .part(part)))
        }
        self.out.hasMore = self.out.hasMore || !self.chores.ranges.isEmpty
    }

    /// Goes on with the keyspace of a received database, and makes it this member's when it is
    /// complete and no long range reads the old one any more.
    func restoreStep() {
        guard self.snapshots.restoring != nil else { return }
        if !self.snapshots.isRestored {
            do throws(RowFault) {
                let isRestored = try self.snapshots.restoring?.step(rows: self.options.sliceRows)
                self.snapshots.isRestored = isRestored ?? false
            } catch {
                return self.stop(.databaseMismatch("the database received is damaged: \(error)"))
            }
        }
        guard self.snapshots.isRestored, self.chores.ranges.isEmpty else {
            self.out.hasMore = true
            return
        }
        var image: KeyspaceImage<Store>?
        swap(&image, &self.snapshots.restoring)
        self.snapshots.isRestored = false
        if let image { self.finishInstallation(image) }
        for read in self.chores.ranges.takeWaiting() { self.serve(read) }
        self.out.hasMore = true
    }

    private func finishInstallation(_ image: consuming KeyspaceImage<Store>) {
        guard let (snapshot, _) = self.snapshots.installing, !self.log.durable.isEmpty else {
            preconditionFailure("a database was restored that nobody asked for")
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
