/// Why a run skipped an optional step.
package enum SkipReason: String, Sendable {
    case noLeader, conflict, unmetCondition, loadEnded, inapplicable, noActivity, failedUnderFault

    /// The words that follow a number of steps.
    package var phrase: String {
        switch self {
        case .noLeader: "found no leader"
        case .conflict: "conflicted with another fault"
        case .unmetCondition: "waited in vain for a condition"
        case .loadEnded: "came after the load"
        case .inapplicable: "could not apply in the members' state"
        case .noActivity: "found no connection, file call or crash point"
        case .failedUnderFault: "failed under another fault"
        }
    }
}
