import Basics
import Faults
import MVCC
import Raft
import ReplicaCore
import Storage

/// The targeted fault `torn-reconfiguration`: a WAL batch keeps membership changes and loses its hard state.
///
/// A random power failure hardly ever does that. Under load, a later batch records the commit of one change
/// long before the next change arrives.
extension World {
    /// Stalls a follower's WAL, so that the next changes gather in one batch, and has that batch torn.
    func planTornReconfiguration(sparing nodeIndex: Int) {
        guard self.options.tearsReconfigurations, self.phase == .faults,
            self.nodes.allSatisfy({ $0.tearTime == .max })
        else { return }
        let followers = self.nodes.filter { node in
            node.index != nodeIndex && node.isAwake && node.core?.role == .follower
        }
        guard !followers.isEmpty, self.random.chance(0.5) else { return }
        let node = self.random.pick(followers)
        self.count(.unscheduledFault(.stalledDisk), node)
        let end = self.now + 200_000_000 + self.random.upTo(1_000_000_000)
        node.stalledUntil = max(node.stalledUntil, end)
        node.tearTime = node.stalledUntil
    }

    /// While a follower waits for its torn batch, the operator often makes the next change at once.
    func continueTornReconfiguration() {
        guard self.nodes.contains(where: { $0.tearTime != .max }), let leader = self.leader,
            self.random.chance(0.7)
        else { return }
        self.reconfigure(leader)
    }

    /// Cuts the power during a node's new batch, of which only the last sector is lost.
    func tearBatch(of node: Node) {
        var steps = node.batch
        if case .sync? = steps.last { steps.removeLast() }
        guard case .write(let file, let offset, let bytes)? = steps.popLast() else {
            preconditionFailure("a WAL batch does not end with a write: \(node.batch)")
        }
        let lastSector = (offset + bytes.count - 1) / sectorSize * sectorSize
        let kept = Array(bytes.prefix(max(0, lastSector - offset)))
        steps += [.write(file, offset: offset, bytes: kept), .sync(file)]
        for step in steps {
            guard self.perform(step, node) else { return }
        }
        self.trace.note("lost the last sector of a WAL batch", Int32(node.index), at: self.now)
        self.count(.unscheduledFault(.power), node)
        if self.options.tearsReconfigurations {
            // A leader would repeat the commit index before the member campaigns.
            self.improvise(.isolate(.member(node.name)), for: 3_000_000_000)
        }
        self.kill(node, cutsPower: true, restarts: false)
        self.plan(.start(Int32(node.index), life: node.life), within: 100_000_000)
    }
}
