package import Faults

/// Something that goes wrong in a run, or is done in it, and that can be left out by itself.
package enum SwarmPart: Hashable, Sendable, CaseIterable {
    case unscheduledFault(UnscheduledFaultKind)
    case fault(FaultKind)
    case adminOperation(AdminOperationKind)
    /// Messages are lost.
    case loss
    /// Messages come twice.
    case repetition
    /// Messages are overtaken.
    case reordering
    /// Messages between members take up to a third of the election timeout.
    case distance
    /// What goes wrong waits for rare phases.
    case triggeredFaults
    /// The cluster splits while voters are removed.
    case partitionOnRemoval
    /// Leaders die soon after their election.
    case killNewLeader
    /// Leaders are cut off, or stand still, until there is another one.
    case isolateLeader
    case upgrades
    /// One member starts late, behind links of limited bandwidth.
    case slowLink
    /// A follower keeps membership changes and loses their commit index.
    case tornReconfiguration
    /// All members but a bare majority stay down.
    case lostMinority

    /// All of them, the largest first: without the faults a run is easier to read than without losses.
    package static let allCases: [SwarmPart] =
        FaultKind.simulated.map(Self.fault)
        + UnscheduledFaultKind.allCases.map(Self.unscheduledFault)
        + AdminOperationKind.allCases.map(Self.adminOperation)
        + [
            .triggeredFaults, .partitionOnRemoval, .killNewLeader, .isolateLeader, .upgrades,
            .slowLink, .tornReconfiguration,
            .lostMinority, .loss, .repetition, .reordering, .distance,
        ]

    /// Its name on a command line; if an unscheduled fault has the same one, a scheduled fault is named like
    /// `fault-pause`.
    package var name: String {
        switch self {
        case .unscheduledFault(let kind): kind.name
        case .fault(let kind): "fault-\(kind.rawValue)"
        case .adminOperation(let kind): kind.name
        case .loss: "loss"
        case .repetition: "duplication"
        case .reordering: "reordering"
        case .distance: "distance"
        case .triggeredFaults: "triggered-faults"
        case .partitionOnRemoval: "partition-on-removal"
        case .killNewLeader: "kill-new-leader"
        case .isolateLeader: "isolate-leader"
        case .upgrades: "upgrades"
        case .slowLink: "slow-link"
        case .tornReconfiguration: "torn-reconfiguration"
        case .lostMinority: "lost-minority"
        }
    }

    /// Other accepted spellings, which scripts and stored seeds contain.
    private static let aliases: [String: SwarmPart] = [
        "repetition": .repetition, "ambushes": .triggeredFaults, "wedges": .partitionOnRemoval,
        "regicide": .killNewLeader, "exile": .isolateLeader,
    ]

    /// The part of this name, or else the parts that imitate the lab's fault of this name; nil if it is neither.
    package static func all(named name: some StringProtocol) -> [SwarmPart]? {
        if let part = Self(name: name) { return [part] }
        guard let kind = FaultKind(rawValue: String(name)) else { return nil }
        return self.allCases.filter { part in
            switch part {
            case .fault(let own): own == kind
            case .unscheduledFault(let unscheduledFault): unscheduledFault.family == kind
            case .adminOperation(.reconfigure): [.add, .promote, .remove, .replace].contains(kind)
            case .loss: kind == .lossy
            case .upgrades: kind == .upgrade
            default: false
            }
        }
    }

    package init?(name: some StringProtocol) {
        let named = Self.allCases.first { $0.name == name }
        let text = String(name)
        let raw =
            UnscheduledFaultKind(rawValue: text).map(Self.unscheduledFault)
            ?? AdminOperationKind(rawValue: text).map(Self.adminOperation)
        guard let part = named ?? raw ?? Self.aliases[text] else { return nil }
        self = part
    }
}

extension SwarmOptions {
    package func contains(_ part: SwarmPart) -> Bool {
        switch part {
        case .unscheduledFault(let kind): self.unscheduledFaults[Self.position(kind)] > 0
        case .fault(let kind): self.nemesis?.choices.contains { $0.kind == kind } ?? false
        case .adminOperation(let kind): self.adminOperations[Self.position(kind)] > 0
        case .loss: self.loss > 0
        case .repetition: self.repetition > 0
        case .reordering: self.reordering > 0
        case .distance: self.distance > 0
        case .triggeredFaults: self.triggeredFault > 0
        case .partitionOnRemoval: self.removalPartition > 0
        case .killNewLeader: self.killNewLeader > 0
        case .isolateLeader: self.isolateLeader > 0
        case .upgrades: self.upgrades
        case .slowLink: self.bandwidth > 0
        case .tornReconfiguration: self.tearsReconfigurations
        case .lostMinority: self.losesMinority
        }
    }

    package mutating func leaveOut(_ part: SwarmPart) {
        switch part {
        case .unscheduledFault(let kind): self.unscheduledFaults[Self.position(kind)] = 0
        case .fault(let kind):
            self.nemesis?.choices.removeAll { $0.kind == kind }
            if self.nemesis?.choices.isEmpty ?? false { self.nemesis = nil }
        case .adminOperation(let kind): self.adminOperations[Self.position(kind)] = 0
        case .loss: self.loss = 0
        case .repetition: self.repetition = 0
        case .reordering: self.reordering = 0
        case .distance: self.distance = 0
        case .triggeredFaults: self.triggeredFault = 0
        case .partitionOnRemoval: self.removalPartition = 0
        case .killNewLeader: self.killNewLeader = 0
        case .isolateLeader: self.isolateLeader = 0
        case .upgrades: self.upgrades = false
        case .slowLink: self.bandwidth = 0
        case .tornReconfiguration: self.tearsReconfigurations = false
        case .lostMinority: self.losesMinority = false
        }
    }

    private static func position<Kind: CaseIterable & Equatable>(_ kind: Kind) -> Int {
        Array(Kind.allCases).firstIndex(of: kind) ?? 0
    }
}
