import Basics
import EtcdAPI
import MVCC
import ReplicaCore

/// The property `liveness-distance`.
///
/// Its requests come last and are in no history.
extension World {
    /// Gives each pair of members its steady latency.
    func placeMembers() {
        guard self.options.distance > 0 else { return }
        for one in 0..<Network.nodesMax {
            for other in 0..<one {
                let most = self.options.distance
                let distance = self.options.variesDistance ? self.random.upTo(most) : most
                self.network.links[Network.link(one, other)].distance = distance
                self.network.links[Network.link(other, one)].distance = distance
            }
        }
    }

    /// Sends the next kind of request once the last is answered; false when all have succeeded.
    func sendRequiredRequests() -> Bool {
        guard self.openRequiredCalls == 0 else { return true }
        guard let required = self.requiredRequests.popFirst() else { return false }
        guard let leader = self.leader else {
            self.fail(.distance, "the cluster lost its leader without a fault")
            return true
        }
        let follower = self.voters.first { $0.index != leader } ?? self.nodes[leader]
        let receivers =
            switch required.receivers {
            case .everyVoter: self.voters
            case .follower: [follower]
            case .leader: [self.nodes[leader]]
            }
        let lacksLearner = required.needsLearner && self.refusedRequests.contains(.memberAdd)
        let refusals = required.refusals + (lacksLearner ? [.memberNotFound] : [])
        for node in receivers {
            guard let core = node.core else { continue }
            let request = required.make(
                .init(id: core.id, revision: core.revision, follower: follower.id)
            )
            self.openRequiredCalls += 1
            self.call(
                .required(refusals: refusals.map(\.message)),
                node.index,
                .other(request, required.shape),
                -1,
                timeout: self.options.recoveryTime
            )
        }
        return true
    }

    /// Takes the end of one of those calls; `error` is nil when it succeeded.
    func endRequired(_ call: Call, error: String?, refusals: [String]) {
        self.openRequiredCalls -= 1
        guard let error else { return }
        guard !refusals.contains(error) else {
            self.refusedRequests.insert(call.message.shape)
            return
        }
        self.fail(
            .distance,
            "\(call.message.shape.name) failed at n\(call.node + 1) without a fault: \(error)"
        )
    }
}
