import Clusters
import Synchronization

/// A run's view of the supervisor's roster, which its clients and final reads follow.
final class RunRoster: Sendable {
    /// All members that the run will ever have, in the order of its history.
    private let names: [String]
    private let state: Mutex<ClusterAccess>
    private let changes = Atomic(0)

    init(_ access: ClusterAccess, names: [String]) {
        self.names = names
        self.state = Mutex(access)
    }

    var access: ClusterAccess { self.state.withLock { $0 } }

    func follow(_ cluster: ResolvedCluster) throws {
        let access = try ClusterAccess(cluster)
        self.state.withLock { $0 = access }
        self.changes.add(1, ordering: .releasing)
    }

    /// A number that changes with the roster, and is cheap enough to check before every request.
    var version: Int { self.changes.load(ordering: .acquiring) }

    /// The current voters with their indexes in the history.
    ///
    /// A member that was added by hand has none.
    var voters: [(member: ResolvedMember, index: Int16)] {
        self.access.cluster.voters.compactMap { member in
            self.names.firstIndex(of: member.name).map { (member, Int16($0)) }
        }
    }

    /// The voter of a client.
    ///
    /// Clients are spread over the pinned voters, or over all if none of those is left.
    func voter(ofClient number: Int, pinning: [String]?) -> (member: ResolvedMember, index: Int16)?
    {
        let voters = self.voters
        let pinned = (pinning ?? []).compactMap { name in voters.first { $0.member.name == name } }
        let choices = pinned.isEmpty ? voters : pinned
        return choices.isEmpty ? nil : choices[number % choices.count]
    }
}
