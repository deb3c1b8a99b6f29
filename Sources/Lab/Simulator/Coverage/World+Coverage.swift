import Faults
import MVCC
import Raft
import ReplicaCore

/// Counts who is struck by what, and when: see `Coverage`.
///
/// Disruptions are rare, so that looking around at each costs a run nothing.
///
/// A delayed fault counts when it takes effect. A promotion or removal counts on completion, with
/// the role and phase at the time of its request.
extension World {
    /// Counts that something strikes a node now, if it runs.
    func count(_ disruption: Disruption, _ node: Node) {
        if let sighting = self.sighting(of: disruption, node) { self.coverage.add(sighting) }
    }

    /// What a disruption at a node would count as now; nil when the node does not run.
    func sighting(of disruption: Disruption, _ node: Node) -> Coverage.Sighting? {
        guard node.isUp, let core = node.core else { return nil }
        return Coverage.Sighting(
            disruption: disruption,
            role: Self.role(of: core),
            phases: self.phases(of: node, core)
        )
    }

    /// The same of a change of membership; nil when it strikes nobody who is there.
    func sighting(of change: Operator.Change) -> Coverage.Sighting? {
        switch change {
        case .none, .add: nil
        case .promote(let id): self.sighting(of: .promote, id)
        case .remove(let id): self.sighting(of: .remove, id)
        }
    }

    private func sighting(of kind: FaultKind, _ id: UInt64) -> Coverage.Sighting? {
        guard let nodeIndex = self.nodeIndex(of: id) else { return nil }
        return self.sighting(of: .change(kind), self.nodes[nodeIndex])
    }

    /// Counts that a fault strikes these nodes, each once.
    func count(_ kind: FaultKind, _ nodeIndices: [Int]) {
        for node in self.nodes where nodeIndices.contains(node.index) {
            self.count(.fault(kind), node)
        }
    }

    static func role(of core: ReplicaCore<MemoryBackend>) -> Coverage.Role {
        if core.isLearner { return .learner }
        switch core.role {
        case .leader: return .leader
        case .candidate, .preCandidate: return .candidate
        case .follower: return .follower
        }
    }

    func phases(of node: Node, _ core: ReplicaCore<MemoryBackend>) -> PhaseSet {
        var phases = PhaseSet()
        if self.isElecting { phases.insert(.electing) }
        if self.network.databases[node.index] > 0 || core.isInstallingSnapshot {
            phases.insert(.snapshotting)
        }
        if core.keyspace.isCompacting || core.durableIndex < node.compactedIndex {
            phases.insert(.compacting)
        }
        if self.isReconfiguring(core) { phases.insert(.reconfiguring) }
        return phases
    }

    private var isElecting: Bool {
        var hasLeader = false
        for node in self.nodes where node.isUp {
            switch node.core?.role {
            case .candidate, .preCandidate: return true
            case .leader: hasLeader = true
            case .follower, nil: break
            }
        }
        return !hasLeader
    }

    private func isReconfiguring(_ core: ReplicaCore<MemoryBackend>) -> Bool {
        guard self.operator.change != .none else { return false }
        let configuration = core.configuration
        guard !configuration.isJoint else { return true }
        let differs = self.nodes.contains { node in
            node.isUp && node.core.map { $0.configuration != configuration } ?? false
        }
        return differs || core.changesToApply() > 0
    }
}

extension Node {
    /// Notes the entry that a compaction came with: until it is durable a crash undoes the deletion.
    @inline(__always)
    func noteCompaction(_ core: ReplicaCore<MemoryBackend>) {
        let revision = core.keyspace.compactRevision
        guard revision != self.compactedRevision else { return }
        self.compactedRevision = revision
        self.compactedIndex = core.appliedIndex
    }
}
