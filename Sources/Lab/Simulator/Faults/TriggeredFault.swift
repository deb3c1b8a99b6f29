import Basics
import Faults
import MVCC
import ReplicaCore

/// A fault or a removal that waits until a member has a given role and is in a given phase.
///
/// A fault at a random time would hardly ever hit a phase that lasts a millisecond.
struct TriggeredFault {
    enum Action: Hashable {
        case unscheduledFault(UnscheduledFaultKind)
        /// A fault of the schedule, by its number.
        case fault(Int)
        case removal
    }

    /// The most that wait at a time; beyond that, the oldest fires without its trigger.
    static let countMax = 12

    var action: Action
    var role: Coverage.Role
    var phase: Coverage.Phase

    /// Whether it keeps waiting when the list is full, since a candidate with a snapshot in transit is rare.
    ///
    /// Unscheduled faults are frequent enough to hit one without that.
    var isPatient: Bool {
        if case .unscheduledFault = self.action { return false }
        return self.role == .candidate && self.phase == .snapshotting
    }
}

extension World {
    /// Decides at random whether an action waits for a trigger, and queues it if so.
    func defersUntilTriggered(_ action: TriggeredFault.Action) -> Bool {
        guard self.options.triggeredFault > 0, self.random.chance(self.options.triggeredFault)
        else { return false }
        // Learners are few, and there is no member for long that stands for election.
        let role = self.random.pick([
            Coverage.Role.leader, .follower, .candidate, .candidate, .learner, .learner,
        ])
        // Nor does a learner live for long in a cluster whose members all know of it, and whoever stands
        // for election is always electing.
        let phases = Coverage.Phase.allCases.filter { phase in
            phase == .steady ? role == .learner : phase != .electing || role != .candidate
        }
        self.triggeredFaults.append(
            TriggeredFault(action: action, role: role, phase: self.random.pick(phases))
        )
        if self.triggeredFaults.count > TriggeredFault.countMax {
            // No more than half of them are patient.
            let crowds =
                self.triggeredFaults.count(where: \.isPatient) > TriggeredFault.countMax / 2
            let position = self.triggeredFaults.firstIndex { $0.isPatient == crowds } ?? 0
            switch self.triggeredFaults.remove(at: position).action {
            case .unscheduledFault(let kind): self.strikeAnybody(kind)
            case .fault(let number): self.begin(fault: number, at: nil)
            case .removal: self.remove(nil)
            }
        }
        return true
    }

    /// Fires the first fault that waits for this node's current role and phase.
    func fireTriggeredFault(at node: Node) {
        guard !self.triggeredFaults.isEmpty, self.phase == .faults, node.isAwake,
            let core = node.core
        else { return }
        let role = Self.role(of: core)
        guard self.triggeredFaults.contains(where: { $0.role == role }) else { return }
        let phases = self.phases(of: node, core)
        // The operator does one change of membership at a time.
        let isBusy = self.operator.isReconfiguring
        let position = self.triggeredFaults.firstIndex { triggeredFault in
            triggeredFault.role == role && phases.contains(triggeredFault.phase)
                && !(isBusy && triggeredFault.action == .removal)
        }
        guard let position else { return }
        switch self.triggeredFaults.remove(at: position).action {
        case .unscheduledFault(let kind): self.strike(node, kind)
        case .fault(let number): self.begin(fault: number, at: node)
        case .removal: self.remove(node.id)
        }
    }
}

extension Fault {
    /// The same fault done to one member, as far as it is done to anybody in particular.
    func aimed(at one: Target) -> Fault {
        guard let link = self.link else {
            return self.process == nil ? self : self.aimed(at: [one])
        }
        return self.with(topology: link.topology.aimed(at: one))
    }
}

extension Topology {
    fileprivate func aimed(at one: Target) -> Topology {
        switch self {
        case .between(let first, let other, let oneWay):
            return .between([one], other == [one] ? first : other, oneWay: oneWay)
        case .around(_, let withClients): return .around([one], withClients: withClients)
        case .bridge: return .bridge([one])
        case .groups(var groups):
            // It changes sides.
            guard let from = groups.firstIndex(where: { $0.contains(one) }) else {
                return .groups([groups[0] + [one]] + groups.dropFirst())
            }
            groups[from].removeAll { $0 == one }
            groups[(from + 1) % groups.count].append(one)
            return .groups(groups)
        case .ring: return self
        }
    }
}
