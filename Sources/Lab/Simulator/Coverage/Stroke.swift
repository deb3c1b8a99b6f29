package import Faults

/// What strikes a member: a hazard, a fault of the lab, or a change of membership.
package enum Stroke: Hashable, Sendable, CaseIterable {
    /// Something that goes wrong by itself.
    case hazard(HazardKind)
    case fault(FaultKind)
    /// What the operator does to a member.
    case change(ChangeKind)

    /// A change of membership that strikes somebody who is there.
    package enum ChangeKind: String, CaseIterable, Sendable {
        case promote
        case remove
    }

    /// All of them: hazards, faults and changes, each in the order of its kinds.
    package static let allCases: [Stroke] =
        HazardKind.allCases.map(Stroke.hazard) + FaultKind.failures.map(Stroke.fault)
        + ChangeKind.allCases.map(Stroke.change)

    /// The sort, in the plural.
    package var group: String {
        switch self {
        case .hazard: "hazards"
        case .fault: "faults"
        case .change: "membership"
        }
    }

    /// The name within its sort: two sorts know a `pause` and a `reset`.
    package var name: String {
        switch self {
        case .hazard(let kind): kind.rawValue
        case .fault(let kind): kind.rawValue
        case .change(let kind): kind.rawValue
        }
    }
}
