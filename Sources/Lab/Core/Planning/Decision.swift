/// The planner's answer.
package enum Decision: Sendable, Hashable {
    case perform(PlannedStep)
    /// The state may change by itself; the other decision holds if it does not.
    indirect case wait(otherwise: Decision)
    case refuse(PlanRefusal)
    case done
}

/// A change that can be repeated without harm.
package enum PlannedStep: Sendable, Hashable {
    case start([String], awaitsService: Bool)
    case stop([String])
    case restart(Restart)

    package struct Restart: Sendable, Hashable {
        package let member: String
        /// The voters that keep the quorum meanwhile; empty if there is none to keep.
        package var quorum: [String] = []
        /// False if the member cannot serve before others have restarted too.
        package var awaitsService = true
    }
}

/// The reason why a goal cannot be reached.
package enum PlanRefusal: Error, Sendable, Hashable {
    /// Stopping the member would leave too few voters.
    case quorum(member: String, QuorumShortfall)
    /// Stopping the members would interrupt the service.
    case needsConsent([String])
    /// A host or a member's data is missing; `Remedy.forLoss` has the way out.
    case loss
    case unfitRelease(member: String)
}
