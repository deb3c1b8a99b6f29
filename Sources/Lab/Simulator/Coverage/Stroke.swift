package import Faults

/// What strikes a member: a hazard, a fault of the lab, or a change of membership.
package enum Stroke: Hashable, Sendable, CaseIterable {
    /// Something that goes wrong by itself.
    case hazard(HazardKind)
    case fault(FaultKind)
    /// What the operator does to a member.
    case change(FaultKind)

    /// All of them: hazards, faults and changes, each in the order of its kinds.
    package static let allCases: [Stroke] =
        HazardKind.allCases.map(Stroke.hazard) + FaultKind.simulated.map(Stroke.fault)
        + [FaultKind.promote, .remove].map(Stroke.change)

    /// The sort, in the plural.
    package var group: String {
        switch self {
        case .hazard: "hazards"
        case .fault: "faults"
        case .change: "membership"
        }
    }

    /// The name within its group; a scheduled and an unscheduled fault may have the same one.
    package var name: String {
        switch self {
        case .hazard(let kind): kind.name
        case .fault(let kind), .change(let kind): kind.rawValue
        }
    }

    /// Its spelling in JSON output.
    package var key: String {
        if case .hazard(let kind) = self { kind.rawValue } else { self.name }
    }
}
