import Basics
import MVCC
import Raft
import ReplicaCore

/// The membership at an index that a member has learnt is committed.
struct LearntMembership {
    var index: UInt64
    var cluster: ClusterModel
}

/// Which members must elect a leader without the others, for the property `liveness-election`.
extension World {
    /// A member has learnt a membership once it has applied it and its WAL is idle.
    ///
    /// The record outlives the process, so a member that forgets the commit in a crash is still held to it.
    func noteLearntMembership(_ node: Node, _ core: ReplicaCore<MemoryBackend>) {
        // While the log is replayed, `cluster` is ahead of the applied index.
        guard node.batchNumber == nil, !core.isStopped, core.appliedIndex >= core.durableIndex,
            core.appliedIndex > node.learnt?.index ?? 0
        else { return }
        node.learnt = LearntMembership(index: core.appliedIndex, cluster: core.cluster)
    }

    /// Whether these nodes are a majority of the latest membership that one of them has learnt, and of every
    /// later one that they hold.
    func isMajority(_ nodes: [Node]) -> Bool {
        guard let latest = nodes.compactMap(\.learnt).max(by: { $0.index < $1.index }) else {
            return false
        }
        let later = nodes.compactMap(\.core).flatMap { $0.memberships(after: latest) }
        return ([latest.cluster] + later).allSatisfy { cluster in
            let present = cluster.voters.count { voter in nodes.contains { $0.id == voter.id } }
            return present > cluster.voters.count / 2
        }
    }
}

extension ReplicaCore<MemoryBackend> {
    /// The later memberships in this member's backend and in its log, committed or not.
    fileprivate func memberships(after learnt: LearntMembership) -> [ClusterModel] {
        var memberships = self.durableIndex > learnt.index ? [self.cluster] : []
        let first = max(learnt.index + 1, self.firstIndex)
        guard first <= self.stableIndex else { return memberships }
        var entries: [Entry] = []
        self.copyLog(first..<(self.stableIndex + 1), to: &entries)
        var cluster = learnt.cluster
        for entry in entries where entry.type == .confChange {
            guard let change = try? ConfChange(decoding: entry.data) else { continue }
            _ = cluster.replay(change)
            memberships.append(cluster)
        }
        return memberships
    }
}
