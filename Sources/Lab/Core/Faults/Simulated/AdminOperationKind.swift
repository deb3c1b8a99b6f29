/// An admin operation of the simulator.
///
/// The order of the cases affects the run of a seed.
package enum AdminOperationKind: String, SimulatedKind {
    case compact
    case moveLeader = "move-leader"
    /// Grants, renews, inspects or revokes a lease.
    case lease
    /// Only the first step of a defragmentation is simulated: the member commits its backend.
    case defrag = "defragment"
    /// One of the operations `add`, `promote` and `remove`, as the membership allows.
    case reconfigure
    /// Asks a member for hashes, its status or the member list.
    case inspect

    package var counterpart: FaultKind? {
        switch self {
        case .compact: .compact
        case .moveLeader: .moveLeader
        case .defrag: .defrag
        case .lease, .reconfigure, .inspect: nil
        }
    }
}
