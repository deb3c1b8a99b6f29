import Basics
import Faults
import MVCC
import ReplicaCore

/// A hazard, a fault of the schedule or a removal that waits for a member of a certain role in a certain
/// phase instead of striking whoever is there: what takes a millisecond is hardly ever hit by chance.
struct Ambush {
    enum Weapon: Hashable {
        case hazard(HazardKind)
        /// A fault of the schedule, by its number.
        case fault(Int)
        case removal
    }

    /// The most that wait at a time; the one that waited longest then strikes whoever is there.
    static let countMax = 12

    var weapon: Weapon
    var role: Coverage.Role
    var phase: Coverage.Phase

    /// Whether it waits on while others can be given up: hardly a member stands for election while a
    /// snapshot is on its way, and hazards strike often enough to meet one even so.
    var isPatient: Bool {
        if case .hazard = self.weapon { return false }
        return self.role == .candidate && self.phase == .snapshotting
    }
}

extension World {
    /// Whether something lies in wait from now on instead of striking at once.
    func liesInWait(_ weapon: Ambush.Weapon) -> Bool {
        guard self.options.ambush > 0, self.random.chance(self.options.ambush) else { return false }
        // Learners are few, and there is no member for long that stands for election.
        let role = self.random.pick([
            Coverage.Role.leader, .follower, .candidate, .candidate, .learner, .learner,
        ])
        // Nor does a learner live for long in a cluster whose members all know of it, and whoever stands
        // for election is always electing.
        let phases = Coverage.Phase.allCases.filter { phase in
            phase == .steady ? role == .learner : phase != .electing || role != .candidate
        }
        self.ambushes.append(Ambush(weapon: weapon, role: role, phase: self.random.pick(phases)))
        if self.ambushes.count > Ambush.countMax {
            // No more than half of them are patient.
            let crowds = self.ambushes.count(where: \.isPatient) > Ambush.countMax / 2
            let place = self.ambushes.firstIndex { $0.isPatient == crowds } ?? 0
            switch self.ambushes.remove(at: place).weapon {
            case .hazard(let kind): self.strikeAnybody(kind)
            case .fault(let number): self.begin(fault: number, at: nil)
            case .removal: self.remove(nil)
            }
        }
        return true
    }

    /// Has what waits for a node as this one is now strike it.
    func spring(at node: Node) {
        guard !self.ambushes.isEmpty, self.phase == .faults, node.isAwake, let core = node.core
        else { return }
        let role = Self.role(of: core)
        guard self.ambushes.contains(where: { $0.role == role }) else { return }
        let phases = self.phases(of: node, core)
        // The operator does one change of membership at a time.
        let isBusy = self.operator.isReconfiguring
        let place = self.ambushes.firstIndex { ambush in
            ambush.role == role && phases.contains(ambush.phase)
                && !(isBusy && ambush.weapon == .removal)
        }
        guard let place else { return }
        switch self.ambushes.remove(at: place).weapon {
        case .hazard(let kind): self.strike(node, kind)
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
