import MVCC
import ReplicaCore

/// A follower's lag within one term and one connection to its leader.
struct LagRecord {
    let term: UInt64
    let connection: UInt32
    /// The leader's commit index at the last check.
    let commitIndex: UInt64
    /// The last time at which the follower was at most one check behind.
    var since: Int64
}

/// The property `liveness-catch-up`.
extension World {
    /// Checks every follower, once a second.
    func checkCatchUp() {
        guard self.options.loss == 0, self.options.reordering == 0, self.options.repetition == 0
        else { return }
        let leader = self.leader.map { self.nodes[$0] }
        for node in self.nodes {
            let earlier = node.lag.take()
            guard let leader, leader !== node, let core = leader.core,
                let applied = node.core?.appliedIndex,
                core.cluster.member(node.id) != nil, self.isHealthy(leader), self.isHealthy(node),
                self.isClear(leader, node)
            else { continue }
            let connection = self.network[leader.index, node.index].generation
            node.lag = LagRecord(
                term: core.term,
                connection: connection,
                commitIndex: core.commitIndex,
                since: self.now
            )
            guard let earlier, earlier.term == core.term, earlier.connection == connection,
                applied < earlier.commitIndex
            else { continue }
            node.lag?.since = earlier.since
            let transfer = self.network.links[Network.link(leader.index, node.index)].snapshotTime
            guard self.now - earlier.since > 10_000_000_000 + 2 * transfer else { continue }
            self.fail(
                .catchUp,
                "\(node.name) has lagged for \((self.now - earlier.since) / 1_000_000_000) s: it has applied"
                    + " index \(applied), and \(leader.name) has committed \(core.commitIndex)"
            )
        }
    }
}
