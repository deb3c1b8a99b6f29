import EtcdAPI
import MVCC
import Raft
import ReplicaCore

/// What the checks have seen of a node since its pending WAL write began, in ticks of its clock.
struct StallRecord {
    var pendingTicks = 0
    /// For how long it has led, stalled past its handover threshold, beside followers that could take over.
    var replaceableTicks = 0
    /// The leases at its last tick, and its term then.
    var leases: [Lessor.Description] = []
    var term: UInt64 = 0
}

/// The renewals that reached a leader before it began to revoke their leases.
struct RenewalRecord {
    var calls: [(handle: Int32, serial: UInt32, lease: Int64, term: UInt64)] = []
    /// The core's count of expired leases at the last check.
    var expiredCount = 0
}

/// The properties `liveness-handover` and `lease-renewal`.
extension World {
    /// After how many ticks a pending write is a stall: an election timeout, and at least a second.
    private var stallTicks: Int { max(self.options.electionTicks, self.options.ticksPerSecond) }

    /// Checks a node after each tick of its clock.
    func checkStall(_ node: Node) {
        guard node.batchNumber != nil, let core = node.core else { return }
        node.stall.pendingTicks += 1
        guard node.stall.pendingTicks >= self.stallTicks else { return }
        self.checkHandover(node, core)
        self.checkLeaseTime(node, core)
    }

    // Leadership.

    private func checkHandover(_ node: Node, _ core: ReplicaCore<MemoryBackend>) {
        // The threshold never rises while a write is pending.
        let isReplaceable =
            node.stall.pendingTicks >= core.handoverTicks && self.isReplaceable(node, core)
        node.stall.replaceableTicks = isReplaceable ? node.stall.replaceableTicks + 1 : 0
        // A transfer that fails costs up to two timeouts.
        guard node.stall.replaceableTicks > 6 * self.stallTicks else { return }
        self.fail(
            .handover,
            "\(node.name) is still leader although its WAL write has been pending for"
                + " \(node.stall.pendingTicks) ticks and a quorum of its followers is healthy"
        )
    }

    /// Whether a node leads, and the other voters that run are healthy and a quorum by themselves.
    private func isReplaceable(_ leader: Node, _ core: ReplicaCore<MemoryBackend>) -> Bool {
        guard core.isLeader, !core.isStopped, self.options.loss <= 0.01 else { return false }
        let voters = core.configuration.allVoters
        let running = self.nodes.filter { $0.isUp && voters.contains($0.id) }
        let followers = running.filter { $0 !== leader }
        return voters.contains(leader.id) && followers.count > voters.count / 2
            && followers.allSatisfy { follower in
                self.isHealthy(follower, following: core)
                    && running.allSatisfy { $0 === follower || self.isClear(follower, $0) }
            }
    }

    /// Whether no fault affects a node's process or disk.
    func isHealthy(_ node: Node) -> Bool {
        node.isAwake && !node.isEnding && !node.isStruck && node.slowness == 1
            && self.now >= node.fullUntil && !self.isStalled(node) && !self.isBackendStalled(node)
    }

    private func isHealthy(_ node: Node, following leader: ReplicaCore<MemoryBackend>) -> Bool {
        guard let core = node.core else { return false }
        return self.isHealthy(node)
            && core.term == leader.term && core.configuration == leader.configuration
            && core.appliedIndex >= leader.stableIndex
    }

    /// Whether two nodes are connected, and nothing delays their messages.
    func isClear(_ one: Node, _ other: Node) -> Bool {
        let ways = [Network.link(one.index, other.index), Network.link(other.index, one.index)]
        return self.network[one.index, other.index].isOpen
            && ways.allSatisfy { way in
                let link = self.network.links[way]
                return link.cuts == 0 && link.latency == 0 && link.jitter == 0
                    && link.cloggedUntil <= self.now
            }
    }

    // Leases.

    private func checkLeaseTime(_ node: Node, _ core: ReplicaCore<MemoryBackend>) {
        let earlier = node.stall.term == core.term ? node.stall.leases : []
        (node.stall.leases, node.stall.term) = (core.keyspace.lessor.list(), core.term)
        for lease in earlier {
            guard let before = lease.remaining,
                let current = core.keyspace.lessor.describe(lease.id),
                // A renewal takes back the extra time that a new leader gives.
                let remaining = current.remaining, remaining < min(before, current.grantedTTL)
            else { continue }
            return self.fail(
                .leaseRenewal,
                "\(node.name) reduced the TTL of lease \(lease.id) from \(before) s to"
                    + " \(remaining) s while its WAL was stalled"
            )
        }
    }

    /// Records a request that reaches a node, if it is a renewal in time.
    func recordRenewal(_ request: ReplicaRequest, _ handle: Int32, _ serial: UInt32, at node: Node)
    {
        guard case .leaseKeepAlive(let renewal) = request, let core = node.core,
            core.isLeader, !core.keyspace.lessor.isBeingRevoked(renewal.id)
        else { return }
        node.renewals.calls.removeAll { !self.isWaiting($0.handle, $0.serial, at: node) }
        node.renewals.calls.append((handle, serial, renewal.id, core.term))
    }

    /// Checks after a turn that no lease has expired while its renewal waits.
    func checkRenewals(_ node: Node, _ core: ReplicaCore<MemoryBackend>) {
        guard core.counts.leasesExpired != node.renewals.expiredCount else { return }
        node.renewals.expiredCount = core.counts.leasesExpired
        for call in node.renewals.calls
        where call.term == core.term && self.isWaiting(call.handle, call.serial, at: node)
            && core.keyspace.lessor.isBeingRevoked(call.lease)
        {
            return self.fail(
                .leaseRenewal,
                "\(node.name) revoked lease \(call.lease) while a timely renewal was pending"
            )
        }
    }

    private func isWaiting(_ handle: Int32, _ serial: UInt32, at node: Node) -> Bool {
        guard let call = self.calls[handle, serial] else { return false }
        return call.node == node.index && call.state == .open(life: node.life)
    }
}
