import Basics
import Faults
import MVCC
import ReplicaCore
import Workloads

/// The simulator's state for one leader, for `kill-new-leader` and `isolate-leader`.
struct LeaderState {
    var term: UInt64 = 0
    /// Its commit index when it was elected.
    var commitIndex: UInt64 = 0
    /// Whether it has replicated an entry beyond `commitIndex` to a majority.
    var isFirm = false
    /// When it is isolated or paused; never by default.
    var isolationTime = Int64.max
}

/// The faults that target leaders.
extension World {
    /// Notes that a node leads, and has it die soon after its election if the run is such, over and over:
    /// only so do entries of several terms compete that no majority has (paper §5.4.2, figure 8).
    func threaten(_ node: Node, _ core: ReplicaCore<MemoryBackend>) {
        guard core.isLeader, self.phase == .faults else { return }
        guard core.term == node.leaderState.term else {
            node.leaderState = LeaderState(term: core.term, commitIndex: core.commitIndex)
            if self.options.isolateLeader > 0, self.random.chance(self.options.isolateLeader) {
                node.leaderState.isolationTime = self.now + self.random.upTo(2_000_000_000)
            }
            guard self.random.chance(self.options.killNewLeader) else { return }
            if self.random.chance(0.5), self.silence(node) { return }
            return self.lightFuse(node, within: 12, cutsPower: false)
        }
        guard !node.leaderState.isFirm else { return }
        let index = core.majorityIndex
        guard index > node.leaderState.commitIndex, let term = core.logTerm(at: index) else {
            return
        }
        node.leaderState.isFirm = true
        // A majority has an entry of an earlier term and none of the leader's own: it may yet be lost.
        if term < core.term, self.random.chance(self.options.killNewLeader) {
            self.count(.unscheduledFault(.kill), node)
            self.kill(node, cutsPower: false)
        }
    }

    /// Has a node die as soon as it has written what this turn appends, and before it tells anybody;
    /// false if it writes nothing.
    private func silence(_ node: Node) -> Bool {
        guard node.fuse == .max, let batch = node.effects.disk else { return false }
        let writes = batch.steps.prefix { !Self.isSync($0) }.count
        guard writes > 0 else { return false }
        node.fuse = writes + (node.effects.commit == nil ? 0 : 1)
        node.fuseCutsPower = false
        return true
    }

    /// Cuts a leader off from the others, or has it stand still, until they have had time to elect another
    /// one and to go on with it: what it still believes of itself is wrong then, and clients reach it.
    ///
    /// It waits until the others are enough for that.
    func isolateLeader(_ node: Node) {
        guard self.phase == .faults, let core = node.core, core.isLeader else {
            node.leaderState.isolationTime = .max
            return
        }
        let voters = core.cluster.voters
        let others = voters.count { voter in
            voter.id != node.id
                && self.nodeIndex(of: voter.id).map { self.nodes[$0].isAwake } ?? false
        }
        guard others > voters.count / 2 else { return }
        node.leaderState.isolationTime = .max
        let timeout =
            Int64(self.options.electionTicks) * 1_000_000_000
            / Int64(self.options.ticksPerSecond)
        let member = Target.member(node.name)
        // Who stood still is wrong about time, and so about leases; who is cut off about the keys.
        let isCutOff = self.random.chance(self.options.workload.kind == .lease ? 0.2 : 0.6)
        self.improvise(
            isCutOff ? .isolate(member) : .pause(member),
            for: timeout + self.random.upTo(6_000_000_000)
        )
        // Who learns that the leader is gone does not wait for the end of its lease.
        guard isCutOff, self.random.chance(0.5) else { return }
        for other in self.nodes where other.index != node.index {
            self.close(node.index, other.index)
        }
    }
}
