import Basics
import Faults
import LabPlatform
import Launchers
import Platform
import Supervision
import Synchronization

/// Follows the leadership from before a fault or a heal, to tell its consequence afterwards.
final class LeaderWatch: Sendable {
    private let client: ControlClient
    private let before: ClusterStatus
    private let changes = Changes()
    private let following: Task<Void, any Error>

    private final class Changes: Sendable {
        let all = Mutex<[LeaderChange]>([])
    }

    init(_ client: ControlClient) async throws {
        self.client = client
        self.following = Task { [changes] in
            for try await case .leader(let change) in client.events() {
                changes.all.withLock { $0.append(change) }
            }
        }
        self.before = try await client.status()
    }

    deinit { self.following.cancel() }

    /// A sentence that names the leader and the time to its election.
    ///
    /// It waits up to `patience` for an election that is due. The time counts from `start`.
    func consequence(since start: Int64?, patience: Duration) async throws -> String? {
        var status = self.before
        guard status.reportsLeader else { return nil }
        try await pollUntil(within: patience, every: .milliseconds(50)) {
            status = try await self.client.status()
            return status.hasSoundLeader || status.lacksQuorum
        }
        if status.lacksQuorum { return "The cluster has no quorum." }
        guard status.hasSoundLeader else { return "No new leader is elected yet." }
        let term = status.reportedTerm.map { " in term \($0)" } ?? ""
        guard status.leader != self.before.leader || status.term != self.before.term else {
            return "\(status.leader) still leads\(term)."
        }
        let elected = self.changes.all.withLock {
            $0.first { $0.member == status.leader && $0.term == status.term }
        }
        guard let start, let elected, elected.time > start else {
            return "\(status.leader) leads\(term)."
        }
        return "\(status.leader) leads\(term) after \(SpanText.rounded(elected.time - start))."
    }
}

extension ClusterStatus {
    /// Whether there is a leader, and no fault keeps it from a majority.
    fileprivate var hasSoundLeader: Bool {
        let cluster = self.reachability
        return self.hasQuorums
            ? cluster.possibleLeaders.contains(self.leader) : cluster.awake.contains(self.leader)
    }

    fileprivate var lacksQuorum: Bool {
        self.hasQuorums && self.reachability.possibleLeaders.isEmpty
    }
}
