import Access
import Basics
import EtcdAPI
import HTTP
import MVCC
import NIOCore
import PeerTransport
import ReplicaCore

/// Compares this member's keyspace with the others': before it serves, and as the leader from time to time.
extension Member {
    /// Calls `body` unless the check at the start is asked for and ends this member.
    func checkAtStart(then body: @escaping () -> Void) {
        guard self.configuration.corruptionChecks.isAtStart else { return body() }
        self.compareHashes { comparison, _ in
            guard let corrupt = comparison?.corrupt,
                corrupt == [0] || corrupt.contains(self.core.id)
            else {
                if comparison?.corrupt.isEmpty == true {
                    self.logger.info("initial corruption checking passed; no corruption")
                }
                return body()
            }
            self.fail(
                corrupt == [0]
                    ? "this member's key-value data differs from another member's, and "
                        + "no majority agrees on either; start the other members, or compare "
                        + "them with etcdctl endpoint hashkv"
                    : """
                    this member's key-value data differs from the majority's; \
                    \(StopReason.replacement)
                    """
            )
        }
    }

    func beginCorruptionChecks() {
        let checks = self.configuration.corruptionChecks
        if let interval = checks.interval { self.check(every: interval, uncheckedAbove: nil) }
        if let interval = checks.compactionInterval {
            self.check(every: interval, uncheckedAbove: -1)
        }
    }

    /// Checks while this member leads; with a revision, only when there is a compaction beyond it.
    private func check(every nanoseconds: Int64, uncheckedAbove checked: Int64?) {
        self.loop.assumeIsolated().scheduleTask(in: .nanoseconds(nanoseconds)) {
            let isDue = checked.map { self.core.keyspace.compactRevision > $0 } ?? true
            guard isDue, self.core.isLeader else {
                return self.check(every: nanoseconds, uncheckedAbove: checked)
            }
            self.compareHashes { comparison, compacted in
                for id in comparison?.corrupt ?? [] { self.raiseCorruption(of: id) }
                if comparison != nil {
                    let kind = checked == nil ? "peer corruption" : "compaction hash"
                    self.logger.info("finished \(kind) check")
                }
                let isChecked = checked != nil && comparison?.isComplete == true
                self.check(every: nanoseconds, uncheckedAbove: isChecked ? compacted : checked)
            }
        }
    }

    private func raiseCorruption(of id: UInt64) {
        let isKnown = self.core.cluster.alarms.map(\.message).contains {
            $0.memberID == id && $0.alarm == .corrupt
        }
        guard !isKnown else { return }
        self.logger.error("found hash mismatch", .id("corrupt-member-id", id))
        self.ask(
            .alarm(AlarmRequest(action: .activate, memberID: id, alarm: .corrupt)),
            by: .member
        ) { _ in }
    }

    /// Hashes the current revision and has those peers do so that are heard.
    ///
    /// One that has not come so far, or is compacted otherwise, takes no part. `body` is told the comparison,
    /// nil when this member has no hash, and the revision that it was compacted at.
    private func compareHashes(_ body: @escaping (HashComparison?, Int64) -> Void) {
        let (revision, keyspace) = (self.core.revision, self.core.keyspace)
        // Without a key that lives, etcd hashes the rows that its compaction has not deleted yet.
        guard keyspace.keyCount > 0 || keyspace.compactRevision <= 0 else { return body(nil, 0) }
        // At a compaction's revision members answer with its stored hash, which misses later damage and is lost
        // in a restart. Revision 0 is hashed afresh, and is the same one for as long as nothing is written.
        let wanted = revision == keyspace.compactRevision ? 0 : revision
        let isCurrent = { (hash: HashKVResponse) in wanted != 0 || hash.header?.revision == revision
        }
        self.ask(.hashKV(HashKVRequest(revision: wanted)), by: .member) { outcome in
            guard case .message(let bytes) = outcome,
                let own = try? HashKVResponse(decoding: bytes), isCurrent(own)
            else {
                return body(nil, 0)
            }
            // A learner tells no hash.
            let voters = self.core.members.filter { !$0.isLearner }.map(\.id)
            let peers = voters.filter { self.readStreams[$0] ?? 0 > 0 }
            let question = PeerHash.encodeJSON(revision: wanted)
            let asked = peers.map { self.get("/members/hashkv", from: $0, body: question) }
            EventLoopFuture.whenAllComplete(asked, on: self.loop).assumeIsolated().whenSuccess {
                results in
                var hashes = [self.core.id: own.hash]
                for (id, result) in zip(peers, results) {
                    guard let response = try? result.get(), response.status == 200,
                        let theirs = try? PeerHash.answer(decodingJSON: response.body),
                        theirs.compactRevision == own.compactRevision, isCurrent(theirs)
                    else { continue }
                    hashes[id] = theirs.hash
                }
                self.logger.info(
                    "compared hashes",
                    .number("revision", revision),
                    .number("members", hashes.count)
                )
                body(HashComparison(hashes, of: voters.count), own.compactRevision)
            }
        }
    }
}
