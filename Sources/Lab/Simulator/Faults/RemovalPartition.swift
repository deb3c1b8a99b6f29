import Faults
import MVCC
import Raft
import ReplicaCore

/// A network partition during the removal of a voter.
///
/// It starts as soon as the first follower has the change. The leader keeps as many voters as would be a
/// majority if two of them had left, and the others are a majority of those before: two leaders could
/// commit if one change did not wait for the other.
///
/// Source: D. Ongaro, "bug in single-server membership changes", raft-dev, 2015.
struct RemovalPartition {
    static let votersMin = 5

    var leaving: [UInt64]
    /// How many changes the follower must have that it has not applied.
    var changes: Int
}

extension World {
    /// Starts the partition if the node has the changes that it waits for.
    func startIfDue(_ removalPartition: RemovalPartition, at node: Node) {
        guard self.phase == .faults, let core = node.core, core.role == .follower,
            let leader = self.leader, core.changesToApply() >= removalPartition.changes
        else { return }
        self.removalPartition = nil
        let voters = core.cluster.voters.map(\.id)
        let staying = voters.filter {
            !removalPartition.leaving.contains($0) && $0 != node.id
                && self.nodeIndex(of: $0) != leader
        }
        // A follower that was just restored may know of no voters yet.
        let kept = staying.prefix(max(0, voters.count - 2) / 2).compactMap {
            self.nodeIndex(of: $0)
        }
        let near = [leader] + kept
        let far = self.nodes.map(\.index).filter { !near.contains($0) }
        let groups = [near, far].map { side in side.map { Target.member("n\($0 + 1)") } }
        let duration = 2_000_000_000 + self.random.upTo(4_000_000_000)
        self.improvise(.split(groups), for: duration)
    }
}

extension ReplicaCore<MemoryBackend> {
    /// How many changes of membership are in the log and not applied.
    func changesToApply() -> Int {
        let first = max(self.appliedIndex + 1, self.firstIndex)
        guard first <= self.stableIndex else { return 0 }
        var entries: [Entry] = []
        self.copyLog(first..<(self.stableIndex + 1), to: &entries)
        return entries.count(where: \.changesConfiguration)
    }
}
