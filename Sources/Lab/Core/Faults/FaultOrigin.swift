/// The reason why a fault is injected.
package enum FaultOrigin: String, Codable, Hashable, Sendable {
    /// A command, or the time of a step.
    case request
    /// A member has met a step's condition, which may not last.
    case condition
    /// The time of a step with `duringFaults`, which does not wait for healthy members.
    case overlap
    /// The lab rids a member of damaged files, without a step that asks for it.
    case repair
}
