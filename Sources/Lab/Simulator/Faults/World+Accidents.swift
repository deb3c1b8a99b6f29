import Basics
import Faults
import MVCC
import Raft
import ReplicaCore

/// What befalls all of a member's data while it is down.
struct Accident {
    /// `lostDisk` or `olderCopy`.
    var kind: UnscheduledFaultKind
    /// Who is struck, as seen when its process ended.
    var sighting: Coverage.Sighting?
}

struct DataCopy {
    var disk: SimulatedDisk
    var rows: MemoryBackend
    /// Who took part, as far as the member knew.
    var configuration: Configuration
}

/// How far a log reaches, as voters compare it (paper §5.4.1).
struct Reach: Comparable {
    var term: UInt64
    var index: UInt64

    static func < (left: Self, right: Self) -> Bool {
        (left.term, left.index) < (right.term, right.index)
    }
}

/// Accidents with a member's data: gone, or put back to an older copy.
///
/// A member whose data are gone takes no further part. One with an older copy does, before anybody can tell:
/// it may vote again in a term in which it voted, and for somebody who lacks what it had acknowledged. So
/// whoever lacks what it forgets counts as struck as well, and those who are struck must be a minority:
/// then each majority has one that remembers.
extension World {
    /// Ends a process whose data are not there, or not the same, when it starts again.
    func ruin(_ node: Node, _ kind: UnscheduledFaultKind) {
        defer { if kind == .olderCopy { self.copyData() } }
        guard kind == .lostDisk || node.copy != nil, self.mayDamage(node) else { return }
        // Nobody can tell that a member lost its data who does not know that it had any.
        guard self.isKnownAsStarted(node) else { return }
        node.accident = Accident(
            kind: kind,
            sighting: self.sighting(of: .unscheduledFault(kind), node)
        )
        self.kill(node, cutsPower: self.random.chance(0.5))
    }

    /// Copies the data of all who run, as snapshots of their machines do, of some of them again.
    private func copyData() {
        for node in self.nodes {
            guard let core = node.core, node.copy == nil || self.random.chance(0.3) else {
                continue
            }
            node.copy = DataCopy(
                disk: node.disk.crashed(&self.random),
                rows: (node.installed ?? core.keyspace.store).committed,
                configuration: core.configuration
            )
        }
    }

    /// Does to a node that is down what waited for it.
    func meetAccident(_ node: Node) {
        guard let accident = node.accident else { return }
        node.accident = nil
        guard self.phase == .faults else { return }
        if accident.kind == .lostDisk {
            node.disk = SimulatedDisk()
            node.rows = MemoryBackend()
            (node.isDamaged, node.hasLostData) = (true, true)
            if self.options.isRestored, node.founding != nil, self.random.chance(0.7) {
                node.restoreBackup(with: self.founders)
            }
        } else {
            guard let copy = node.copy, self.mayForget(node, copy) else { return }
            node.disk = copy.disk
            node.rows = copy.rows
            node.hasLostData = false
            self.voteCheck.forget(node.index)
        }
        node.learnt = nil
        if let sighting = accident.sighting { self.coverage.add(sighting) }
        self.trace.note(
            accident.kind == .lostDisk ? "data lost" : "data replaced by an older copy",
            Int32(node.index),
            at: self.now
        )
    }

    // Older copies.

    /// Whether a majority always has somebody who remembers what a node forgets, and what others forgot.
    private func mayForget(_ node: Node, _ copy: DataCopy) -> Bool {
        let forgotten = self.logCheck.promised(node.index)
        // Whoever was removed without knowing it may ask for votes as well.
        let others = self.nodes.filter { $0 !== node && ($0.isUp || $0.state == .down) }
        let configurations = others.compactMap(\.configuration) + [copy.configuration]
        let isRemembered = configurations.allSatisfy { configuration in
            let voters = configuration.allVoters
            let present = others.filter { voters.contains($0.id) }
            return (self.forgotten + [forgotten]).allSatisfy { reach in
                let lacking = present.count { self.logCheck.reach($0.index) < reach }
                return lacking + 1 <= voters.count / 2
            }
        }
        guard isRemembered || self.options.sabotage == .carelessOperator else { return false }
        self.forgotten.append(forgotten)
        node.forgotten = max(forgotten, node.forgotten ?? forgotten)
        return true
    }

    /// Notes that a member has all again that it forgot.
    func noteRecovery(_ node: Node) {
        guard let forgotten = node.forgotten, self.logCheck.reach(node.index) >= forgotten else {
            return
        }
        node.forgotten = nil
    }

    // Lost data.

    /// Postpones the start of a node that lost its data, and returns whether it did.
    ///
    /// The operator starts such a member only beside one that knows that it has started before.
    func awaitsWitness(_ node: Node) -> Bool {
        guard node.hasLostData, self.options.sabotage != .carelessOperator else { return false }
        self.plan(.start(Int32(node.index), life: node.life), within: 1_000_000_000)
        return true
    }

    func isKnownAsStarted(_ node: Node) -> Bool {
        self.nodes.contains { other in
            other !== node && other.isAwake && self.network.isWhole(other.index, node.index)
                && other.core?.cluster.member(node.id)?.isStarted == true
        }
    }
}
