import Faults

/// The times in which the steps may have kept a further service from electing a leader.
///
/// Only the first service can declare a quorum, so the lab does not know whether another needs a majority.
struct ServiceQuorum {
    /// The times in which the steps left none of its members running, ascending.
    private(set) var excluded: [Range<Int64>] = []
    /// Those in which they left no majority connected.
    ///
    /// A pair that needed both members could never fail over.
    private(set) var unknown: [UnknownTime] = []

    init(of members: [String], _ states: ClusterStates, until end: Int64) {
        guard !members.isEmpty else { return }
        func service(in state: ClusterStates.State) -> Reachability {
            var service = state.planned
            service.members = members
            service.needsMajority = true
            return service
        }
        let run = 0..<max(0, end)
        self.excluded = states.periods(within: run) { service(in: $0).awake.isEmpty }
        guard members.count > 2 else { return }
        self.unknown = states.periods(within: run) { service(in: $0).possibleLeaders.isEmpty }
            .unknown(because: .quorum)
    }
}
