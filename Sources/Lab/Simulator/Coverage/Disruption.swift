package import Faults

/// A row of the coverage table: an unscheduled fault, a scheduled fault or a membership change.
package enum Disruption: Hashable, Sendable, CaseIterable {
    case unscheduledFault(UnscheduledFaultKind)
    case fault(FaultKind)
    /// A membership change by the operator.
    case change(FaultKind)

    /// Unscheduled faults, scheduled faults and changes, each in the order of its kinds.
    package static let allCases: [Disruption] =
        UnscheduledFaultKind.allCases.map(Disruption.unscheduledFault)
        + FaultKind.simulated.map(Disruption.fault)
        + [FaultKind.promote, .remove].map(Disruption.change)

    /// The name of its group in JSON output.
    package var group: String {
        switch self {
        case .unscheduledFault: "hazards"
        case .fault: "faults"
        case .change: "membership"
        }
    }

    /// The name within its group; a scheduled and an unscheduled fault may have the same one.
    package var name: String {
        switch self {
        case .unscheduledFault(let kind): kind.name
        case .fault(let kind), .change(let kind): kind.rawValue
        }
    }

    /// Its spelling in JSON output.
    package var key: String {
        if case .unscheduledFault(let kind) = self { kind.rawValue } else { self.name }
    }
}
