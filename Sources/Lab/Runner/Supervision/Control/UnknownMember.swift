package import ClusterModel
import Clusters
package import Planning

/// A member that the store lists and the lab's record does not, as after `etcdctl member add`.
package struct UnknownMember: Codable, Hashable, Sendable {
    /// In hexadecimal, as etcdctl takes it.
    package var id: String
    /// Empty if it has never started.
    package var name: String
    package var peerURLs: [String]
    package var isLearner: Bool

    /// A sentence with the remedy.
    package func text(in cluster: ResolvedCluster, _ observation: ObservedCluster) -> String {
        let role = self.isLearner ? "a learner" : "a voter, which counts for the quorum"
        let state = self.name.isEmpty ? "has never started" : "is named \(self.name)"
        let remedy =
            self.isLearner || observation.canRemoveUnrecordedVoters
            ? "remove it with tern exec -c \(cluster.name) -- ternctl member remove \(self.id)"
            : "start it, because a removal needs a quorum, or \(cluster.advice(for: .withoutQuorum(in: observation)))"
        return
            "the store also lists \(self.peerURLs.joined(separator: ", ")) as \(role). It \(state), and"
            + " the lab did not add it; \(remedy)"
    }
}
