import Basics
import EtcdAPI
import MVCC
import ReplicaCore
import Testing

/// Members whose WAL writes take long, or never finish.
@Suite struct StallTests {
    /// Turns in a second, which is also the election timeout.
    private static let second = 200
    private static let key = Array("leased".utf8)

    private final class Cluster {
        let simulation: Simulation
        let leader: UInt64
        let followers: [UInt64]
        /// How many turns each WAL write of a member takes.
        var syncTurns: [UInt64: ClosedRange<Int>] = [:]
        /// The turns from which on a member's next write takes 250 turns instead, in ascending order.
        var slowSyncs: [UInt64: [Int]] = [:]
        private var batches: [UInt64: (number: UInt64, end: Int)] = [:]

        init(_ count: Int, seed: UInt64 = 1, checkpointTicks: UInt64 = 0) throws {
            let settings = Simulation.Settings(leaseCheckpointTicks: checkpointTicks, fineness: 5)
            self.simulation = try Simulation(count, seed: seed, settings)
            let leader = try self.simulation.waitForQuiet()
            self.leader = leader
            self.followers = self.simulation.members.map(\.id).filter { $0 != leader }
        }

        func core(_ id: UInt64) throws -> ReplicaCore<MemoryBackend> {
            try #require(self.simulation[id].core)
        }

        func stall(_ id: UInt64) { self.syncTurns[id] = 1_000_000...1_000_000 }

        /// Runs for some turns, with a put through `writer`, if any, in every twentieth; returns how long the
        /// acknowledged puts took.
        @discardableResult
        func run(_ turns: Int, writer: UInt64?) throws -> [Int] {
            let simulation = self.simulation
            var latencies: [Int] = []
            for turn in 0..<turns {
                let start = simulation.turn
                if let writer, turn % 20 == 0 {
                    simulation.ask(writer, .put(PutRequest(key: [1], value: [2]))) { outcome in
                        if case .message = outcome { latencies.append(simulation.turn - start) }
                    }
                }
                try simulation.step()
                for member in simulation.members { self.delayDisk(of: member) }
            }
            return latencies
        }

        private func delayDisk(of member: SimulatedMember) {
            guard let turns = self.syncTurns[member.id] else { return member.diskStands = false }
            if let batch = member.effects.disk, batch.number != self.batches[member.id]?.number {
                var length = turns.lowerBound + self.simulation.random.below(turns.count)
                if let due = self.slowSyncs[member.id]?.first, due <= self.simulation.turn {
                    self.slowSyncs[member.id]?.removeFirst()
                    length = 250
                }
                self.batches[member.id] = (batch.number, self.simulation.turn + length)
            }
            member.diskStands = self.simulation.turn < self.batches[member.id]?.end ?? 0
        }

        /// Grants a lease and attaches `key` to it.
        func grant(ttl: Int64) throws -> Int64 {
            let request = ReplicaRequest.leaseGrant(LeaseGrantRequest(ttl: ttl))
            let id = try self.simulation.answer(self.leader, request, as: LeaseGrantResponse.self)
                .id
            _ = try self.simulation.call(
                self.leader,
                .put(PutRequest(key: StallTests.key, value: [1], lease: id))
            )
            return id
        }

        var holdsKey: Bool {
            self.simulation.members.allSatisfy { $0.core?.value(StallTests.key) != nil }
        }
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>)
    func `a stalled leader says so and hands over to a follower that syncs`(seed: UInt64) throws {
        let cluster = try Cluster(5, seed: seed)
        let (old, writer) = (try cluster.core(cluster.leader), cluster.followers[3])
        let (term, lease) = (old.term, try cluster.grant(ttl: 2))
        cluster.stall(cluster.leader)
        cluster.stall(cluster.followers[0])
        try cluster.run(Self.second * 9 / 10, writer: writer)
        #expect(old.isLeader && !old.isWALStalled)
        var renewal: Outcome?
        cluster.simulation.ask(cluster.leader, .leaseKeepAlive(.init(id: lease))) { renewal = $0 }

        try cluster.run(Self.second * 6 / 10, writer: writer)
        let new = try #require(cluster.simulation.leader)
        #expect(cluster.followers.dropFirst().contains(new.id) && new.core?.term == term + 1)
        #expect(renewal == .forward(new.id))
        let status = try cluster.simulation.answer(
            old.id,
            .status(.init()),
            as: StatusResponse.self
        )
        #expect(old.isWALStalled && status.errors.contains { $0.hasPrefix("WAL write stalled") })

        cluster.syncTurns = [:]
        try cluster.run(Self.second, writer: writer)
        #expect(!old.isWALStalled && cluster.holdsKey)
    }

    @Test func `slow followers take over from a leader that never finishes its write`() throws {
        let cluster = try Cluster(3)
        cluster.stall(cluster.leader)
        for id in cluster.followers { cluster.syncTurns[id] = 60...80 }
        try cluster.run(10 * Self.second, writer: cluster.followers[0])
        #expect(cluster.followers.contains(try #require(cluster.simulation.leader).id))
    }

    @Test(arguments: [150...300, 200...600])
    func `members on one slow disk keep their leader, and leases still expire`(
        turns: ClosedRange<Int>
    ) throws {
        let cluster = try Cluster(3)
        let term = try cluster.core(cluster.leader).term
        _ = try cluster.grant(ttl: 2)
        for member in cluster.simulation.members { cluster.syncTurns[member.id] = turns }
        try cluster.run(30 * Self.second, writer: cluster.leader)
        #expect(cluster.simulation.members.allSatisfy { $0.core?.term == term })
        #expect(!cluster.holdsKey)
    }

    @Test func `occasional slow syncs move leadership once per member, and leases expire`() throws {
        let cluster = try Cluster(3)
        let term = try cluster.core(cluster.leader).term
        _ = try cluster.grant(ttl: 8)
        for (place, member) in cluster.simulation.members.enumerated() {
            cluster.syncTurns[member.id] = 1...1
            cluster.slowSyncs[member.id] = (0..<6).map {
                cluster.simulation.turn + (6 * $0 + 2 * place) * Self.second
            }
        }
        try cluster.run(32 * Self.second, writer: cluster.leader)
        #expect((term + 1...term + 3).contains(try cluster.core(cluster.leader).term))
        #expect(!cluster.holdsKey)
    }

    @Test func `a handover doubles the threshold until five minutes pass without a stall`() throws {
        let cluster = try Cluster(3)
        let (old, writer) = (try cluster.core(cluster.leader), cluster.followers[0])
        let timeout = old.handoverTicks
        func recover() throws {
            cluster.syncTurns = [:]
            try cluster.run(Self.second, writer: writer)
        }
        cluster.stall(old.id)
        try cluster.run(Self.second * 3 / 2, writer: writer)
        try recover()
        let successor = try #require(cluster.simulation.leader).id
        try #require(successor != old.id)
        _ = try cluster.simulation.call(successor, .moveLeader(.init(targetID: old.id)))

        cluster.stall(old.id)
        try cluster.run(Self.second * 18 / 10, writer: writer)
        #expect(old.isLeader && old.isWALStalled)
        try cluster.run(Self.second * 7 / 10, writer: writer)
        #expect(!old.isLeader)
        try recover()
        try cluster.run(Self.second / 4, writer: nil)
        old.tick(290 * timeout)
        #expect(old.handoverTicks == 4 * timeout)
        old.tick(10 * timeout)
        #expect(old.handoverTicks == timeout)
    }

    @Test(arguments: [1, 2, 3])
    func `an idle cluster on a slow disk stops writing`(count: Int) throws {
        let cluster = try Cluster(count)
        let leader = try cluster.core(cluster.leader)
        let index = leader.appliedIndex
        for member in cluster.simulation.members { cluster.syncTurns[member.id] = 600...600 }
        try cluster.run(1, writer: cluster.leader)
        try cluster.run(13 * Self.second, writer: nil)
        // The put, and one probe where a quorum of followers exists.
        #expect(leader.appliedIndex == index + (count < 3 ? 1 : 2))
        #expect(cluster.simulation.members.allSatisfy { !$0.diskStands })
    }

    @Test func `a renewal that waits to clear a checkpoint is passed to the successor`() throws {
        let cluster = try Cluster(3, checkpointTicks: 250)
        let lease = try cluster.grant(ttl: 60)
        try cluster.run(6 * Self.second, writer: nil)
        cluster.stall(cluster.leader)
        var renewal: Outcome?
        cluster.simulation.ask(cluster.leader, .leaseKeepAlive(.init(id: lease))) { renewal = $0 }
        try cluster.run(Self.second * 3 / 2, writer: nil)
        let successor = try #require(cluster.simulation.leader).id
        #expect(successor != cluster.leader && renewal == .forward(successor))
    }

    @Test func `syncs of 300 ms at the leader do not delay writes through a follower`() throws {
        let cluster = try Cluster(3)
        cluster.syncTurns[cluster.leader] = 60...60
        let latencies = try cluster.run(5 * Self.second, writer: cluster.followers[0])
        #expect(latencies.count >= 49 && latencies.allSatisfy { $0 < 30 })
        #expect(try cluster.core(cluster.leader).isLeader)
    }

    /// Of two or three members, too few are left to elect another leader.
    @Test(arguments: [1, 2, 3])
    func `a stalled leader without a successor stops the time of leases`(count: Int) throws {
        let cluster = try Cluster(count)
        _ = try cluster.grant(ttl: 3)
        for id in [cluster.leader] + cluster.followers.dropFirst() { cluster.stall(id) }
        try cluster.run(6 * Self.second, writer: cluster.leader)
        #expect(try cluster.core(cluster.leader).isLeader)
        cluster.syncTurns = [:]
        try cluster.run(Self.second, writer: cluster.leader)
        #expect(cluster.holdsKey)
        try cluster.run(2 * Self.second, writer: cluster.leader)
        #expect(!cluster.holdsKey)
    }

    @Test func `a renewal that waits behind a slow sync keeps its lease`() throws {
        let cluster = try Cluster(3)
        let lease = try cluster.grant(ttl: 2)
        try cluster.run(Self.second * 3 / 2, writer: cluster.leader)
        cluster.syncTurns[cluster.leader] = 170...170
        try cluster.run(Self.second / 4, writer: cluster.leader)
        var renewal: Outcome?
        cluster.simulation.ask(cluster.leader, .leaseKeepAlive(.init(id: lease))) { renewal = $0 }
        try cluster.run(2 * Self.second, writer: cluster.leader)
        guard case .message(let bytes)? = renewal else { throw Simulation.Refusal(outcome: .lost) }
        #expect(try LeaseKeepAliveResponse(decoding: bytes).ttl == 2)
        #expect(cluster.holdsKey)
    }

    @Test func `a pause of the only member does not count against leases`() throws {
        let cluster = try Cluster(1)
        _ = try cluster.grant(ttl: 3)
        cluster.simulation[1].isPaused = true
        try cluster.simulation.run(turns: 10 * Self.second)
        cluster.simulation[1].isPaused = false
        try cluster.run(Self.second, writer: 1)
        #expect(cluster.holdsKey)
        try cluster.run(2 * Self.second, writer: 1)
        #expect(!cluster.holdsKey)
    }
}
