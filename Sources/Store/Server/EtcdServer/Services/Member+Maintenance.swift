import Access
import Backends
import Basics
import EtcdAPI
import GRPCTransport
import MVCC
import NIOCore
import Platform
import ReplicaCore

extension Member {
    func defragment(_ request: DefragmentRequest, _ call: Call) {
        self.defragment(by: call.caller, while: { call.responder.isOpen }) { failure in
            if let failure { return self.refuse(call, failure) }
            // No version of etcd gives this answer a header.
            self.reply(to: call, with: DefragmentResponse())
        }
    }

    /// Rewrites the database without its gaps while reads and writes go on.
    ///
    /// A compaction finishes first, or the copy would keep the rows that it has yet to delete. If the
    /// caller leaves meanwhile, nothing is rewritten.
    func defragment(
        by caller: Caller,
        while isWanted: @escaping () -> Bool,
        then done: @escaping (_ failure: GRPCError?) -> Void
    ) {
        guard self.core.keyspace.isCompacting else { return self.defragmentNow(by: caller, done) }
        // The barrier checks the caller's rights, before any reader is given up for it.
        self.ask(.commitBarrier, by: caller) { outcome in
            if case .failed(let error) = outcome { return done(self.status(error)) }
            self.awaitCompaction(while: isWanted) {
                if isWanted() { self.defragmentNow(by: caller, done) } else { done(.callerLeft) }
            }
        }
    }

    private func defragmentNow(by caller: Caller, _ done: @escaping (GRPCError?) -> Void) {
        let (before, began) = (self.database.sizeOnDisk, MonotonicClock.sinceBoot())
        self.ask(.commitBarrier, by: caller) { outcome in
            if case .failed(let error) = outcome { return done(self.status(error)) }
            self.logger.info("starting defragment")
            self.counts.defragmenting += 1
            self.rewrite { failure in
                self.counts.defragmenting -= 1
                self.counts.defragmentations.add(MonotonicClock.sinceBoot() - began)
                if let failure {
                    self.logger.error("failed to defragment", .text("error", failure))
                    return done(GRPCError(code: .unknown, message: failure))
                }
                self.logger.info(
                    "finished defragmenting directory",
                    .number("bytes-before", before),
                    .number("bytes-after", self.database.sizeOnDisk)
                )
                done(nil)
            }
        }
    }

    /// Defragments on the database's thread; a failure leaves the database as it was, so it is told
    /// and not repeated: commits wait behind it.
    private func rewrite(_ body: @escaping (String?) -> Void) {
        let database = self.database
        let loop = self.loop
        let bound = NIOLoopBound((self, body), eventLoop: loop)
        self.databaseThread.run {
            var failure: String?
            do throws(LMDBError) {
                try database.defragment()
            } catch {
                failure = error.description
            }
            let outcome = failure
            loop.execute {
                let (member, body) = bound.value
                // A received database, once it counts, is read where it lies by then.
                if outcome == nil, !member.core.isInstallingSnapshot {
                    member.core.keyspace.store.committed(database.committedNumber)
                    member.noteStoreSize()
                    member.scheduleTurn()
                }
                body(outcome)
            }
        }
    }

    /// Hashes all rows as they were committed last, beside the turns of the loop.
    func hash(_ request: HashRequest, _ call: Call) {
        self.ask(.commitBarrier, by: call.caller) { outcome in
            if case .failed(let error) = outcome { return self.refuse(call, self.status(error)) }
            let bound = NIOLoopBound((self, call), eventLoop: self.loop)
            let database = self.database
            let loop = self.loop
            // As long as an export: none waits for another.
            WorkThread().run {
                let result = Result { try Self.hash(try database.snapshot()) }
                loop.execute {
                    let (member, call) = bound.value
                    member.counts.hashes.add(MonotonicClock.sinceBoot() - call.began)
                    let answer = result.map {
                        HashResponse(header: member.header, hash: $0).encode()
                    }
                    member.reply(
                        to: call,
                        answer.mapError { GRPCError(code: .unknown, message: "\($0)") }
                    )
                }
            }
        }
    }

    private static func hash(_ snapshot: LMDBSnapshot) throws -> UInt32 {
        defer { snapshot.end() }
        let first: [UInt8] = []
        let hash = RowsHash.over { bucket, body in snapshot.scan(bucket, from: first.span, body) }
        try snapshot.confirm()
        return hash
    }
}
