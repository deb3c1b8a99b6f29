import EtcdAPI
import Faults
import MVCC
import ReplicaCore

extension Scenario {
    /// The leader's disk is full for ten seconds, and the others have room.
    static let fullLeader = Scenario(
        "full-leader",
        "a leader with a full disk remained leader, and no lease was renewed or expired"
    ) { seed in
        let stage = Stage([.writing, .reading, .reading], seed: seed)
        let leader = stage.waitForLeader()
        let follower = (leader + 1) % 3
        stage.holdKey(through: follower, ttl: 2)
        stage.world.nodes[leader].fullUntil = stage.world.now + 12 * Stage.second
        stage.run(for: 10 * Stage.second)
        if !stage.isEmpty(stage.have(follower, .read("held"))) {
            stage.world.fail(.progress, "a lease did not expire while one of three disks was full")
        }
        return stage.end()
    }

    /// The disk that all members share stalls for twice a lease's time to live.
    static let sharedStall = Scenario(
        "shared-stall",
        "a lease expired while the leader's disk was stalled"
    ) { seed in
        let stage = Stage([.writing, .reading, .reading], seed: seed)
        let leader = stage.waitForLeader()
        let term = stage.world.nodes[leader].core?.term
        stage.holdKey(through: leader, ttl: 4)
        for node in stage.world.nodes { node.stalledUntil = stage.world.now + 8 * Stage.second }
        stage.run(for: 8 * Stage.second + Stage.second / 2)
        if stage.isEmpty(stage.have(leader, .read("held"))) {
            stage.world.fail(.leaseRenewal, "a lease expired while the disk was stalled")
        }
        if stage.world.nodes[leader].core?.term != term {
            stage.world.fail(
                .handover,
                "leadership moved between members that share a stalled disk"
            )
        }
        return stage.end()
    }

    /// The leader's sync hangs, too briefly for a handover, as a renewal arrives at the last moment.
    static let waitingRenewal = Scenario(
        "waiting-renewal",
        "a lease was revoked while its renewal waited for the leader's disk"
    ) { seed in
        let stage = Stage([.writing, .reading, .reading], seed: seed) { options in
            options.electionTicks = 30
            options.faultPhase = 20 * Stage.second
        }
        let leader = stage.waitForLeader()
        let node = stage.world.nodes[leader]
        stage.holdKey(through: leader, ttl: 3)
        stage.run(for: Stage.second)
        node.stalledUntil = stage.world.now + 5 * Stage.second / 2
        stage.run(for: Stage.second / 5)
        let renewal = ReplicaRequest.leaseKeepAlive(LeaseKeepAliveRequest(id: Stage.lease))
        stage.ask(leader, renewal, .lease, timeout: 5 * Stage.second)
        stage.run(for: 3 * Stage.second)
        if stage.isEmpty(stage.have(leader, .read("held"))) {
            stage.world.fail(.leaseRenewal, "a lease expired although it was renewed in time")
        }
        return stage.end()
    }

    static let stalledWAL = Self.stalledFollower("stalled-wal") { $0.stalledUntil = .max }
    static let stalledBackend = Self.stalledFollower("stalled-backend") {
        $0.backendStalledUntil = .max
    }

    /// One file of a follower stalls while the others go on committing writes.
    private static func stalledFollower(
        _ name: String,
        stall: @escaping @Sendable (Node) -> Void
    ) -> Scenario {
        Scenario(name, "a follower with a stalled file kept every write in memory") { seed in
            let stage = Stage([.writing, .writing, .writing], seed: seed) { options in
                options.backlogBytesMax = 2_048
            }
            // Some members crash during their first start, and return seconds later.
            for _ in 0..<30 {
                stage.run(for: Stage.second)
                if stage.world.nodes.allSatisfy(\.isAwake) { break }
            }
            let follower = (stage.waitForLeader() + 1) % 3
            // A leader sends only one message at a time until the follower has acknowledged one.
            stage.run(for: Stage.second)
            stall(stage.world.nodes[follower])
            return stage.end()
        }
    }

    /// A member of a restored cluster loses its disk, and the operator restores the same backup there.
    static let restoredTwice = Scenario(
        "restored-twice",
        "a member that was restored a second time voted without the writes that it had acknowledged"
    ) { seed in
        let stage = Stage([.writing, .reading, .reading], seed: seed) { $0.isRestored = true }
        let node = stage.world.nodes[(stage.waitForLeader() + 1) % 3]
        stage.run(for: 3 * Stage.second)
        stage.world.kill(node, cutsPower: true)
        node.restoreBackup(with: stage.world.founders)
        (node.isDamaged, node.hasLostData) = (true, true)
        return stage.end()
    }
}

extension Stage {
    fileprivate static let lease: Int64 = 4_711

    /// Attaches the key `held` to a new lease.
    fileprivate func holdKey(through node: Int, ttl: Int64) {
        self.ask(node, .leaseGrant(LeaseGrantRequest(ttl: ttl, id: Self.lease)), .lease)
        self.have(node, .write("held", lease: Self.lease))
    }
}
