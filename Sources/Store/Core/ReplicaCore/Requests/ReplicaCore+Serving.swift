import Access
import Basics
import EtcdAPI
import MVCC

extension ReplicaCore {
    /// Serves the confirmed reads whose read index has been applied.
    func serveReads() {
        self.servePostponed()
        guard let first = self.reads.confirmed.first, first.index <= self.appliedIndex else {
            return
        }
        var done = 0
        for (index, reads) in self.reads.confirmed {
            guard index <= self.appliedIndex else { break }
            done += 1
            for read in reads { self.serveOrPostpone(read) }
        }
        if done > 0 { self.reads.confirmed.removeFirst(done) }
    }

    /// Serves a read, but postpones a range or transaction if this flush has answered enough or
    /// others are queued.
    func serveOrPostpone(_ read: PendingRead) {
        guard read.mayBeLong, self.hasAnsweredEnough || !self.reads.postponed.isEmpty else {
            return self.serve(read)
        }
        self.reads.postponed.append(read)
        self.out.hasMore = true
    }

    /// Serves postponed reads, oldest first, until this flush has answered enough.
    private func servePostponed() {
        guard !self.reads.postponed.isEmpty else { return }
        var done = 0
        while done < self.reads.postponed.count, !self.hasAnsweredEnough {
            self.serve(self.reads.postponed[done])
            done += 1
        }
        self.reads.postponed.removeFirst(done)
        self.out.hasMore = self.out.hasMore || !self.reads.postponed.isEmpty
    }

    /// Whether this flush has answered so much that more reads would delay watchers
    /// and peers.
    private var hasAnsweredEnough: Bool {
        self.answers.bytes.count + self.out.readWork.bytes >= 2 * self.options.sliceBytes
            || self.out.readWork.keys >= 16 * self.options.sliceRows
    }

    /// Serves a read from the applied state.
    func serve(_ read: PendingRead) {
        guard let token = read.token else {
            self.leadership.isConfirming = false
            return
        }
        let start = self.answers.bytes.count
        let before = self.keyspace.counts
        defer {
            self.out.readWork.keys += self.keyspace.counts.scannedKeys &- before.scannedKeys
            self.out.readWork.bytes += self.keyspace.counts.comparedBytes &- before.comparedBytes
        }
        do throws(EtcdError) {
            switch read.kind {
            case .range(let range):
                try self.rights(of: read.caller)?.read(range.key, range.rangeEnd)
                if self.cluster.hasAlarm(.corrupt) { throw .corrupt }
                let long = try self.deferringRows(of: token) { writer throws(EtcdError) in
                    try self.keyspace.range(
                        range,
                        header: self.header,
                        limit: self.slice,
                        into: &writer
                    )
                }
                if let long { return self.begin(token, .range(long), read) }
            case .txn(let txn):
                try self.check(.txn(txn), by: read.caller)
                if self.cluster.hasAlarm(.corrupt) { throw .corrupt }
                let long = try self.keyspace.txn(
                    reading: txn,
                    header: self.header,
                    limit: self.slice,
                    into: &self.answers
                )
                if let long { return self.begin(token, long, read) }
            case .memberList:
                let members = self.cluster.members.map(\.message)
                MemberListResponse(header: self.header, members: members)
                    .write(to: &self.answers)
            case .barrier: break
            case .downgrade(let wish): return try self.serve(token, wish)
            case .accounts(let request):
                return try self.serve(token, accounts: request, by: read.caller)
            case .doubted(let request):
                try self.check(request, by: read.caller)
                // The quota may have room by now.
                try self.validate(request)
                return self.propose(token, request, by: read.caller)
            case .keepAlive(let lease): return self.renew(token, lease)
            case .timeToLive(let request): return self.describe(token, request)
            case .leadership: return
            }
            self.answer(token, from: start)
        } catch {
            self.answer(token, error)
        }
    }
}
