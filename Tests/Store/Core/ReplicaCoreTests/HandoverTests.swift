import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Testing

/// Leadership when members are stopped in an orderly way.
@Suite struct HandoverTests {
    /// Members that stop as the daemon does: they hand over, commit, and look once more.
    private final class Stops {
        let simulation: Simulation
        /// Those whose processes are over, the first to end first.
        private(set) var down: [UInt64] = []
        private var ended: [UInt64] = []

        init(_ simulation: Simulation) { self.simulation = simulation }

        /// Has some members stop at once, and runs until they have.
        func stop(_ ids: [UInt64]) throws {
            for id in ids {
                self.simulation.ask(id, .handOver) { _ in
                    self.simulation.ask(id, .commitBarrier) { _ in
                        self.simulation.ask(id, .handOver) { _ in self.ended.append(id) }
                    }
                }
            }
            for _ in 0..<2_000 where !ids.allSatisfy({ self.down.contains($0) }) {
                try self.simulation.step()
                for id in self.ended { self.simulation.crash(id) }
                self.down += self.ended
                self.ended = []
            }
            #expect(ids.allSatisfy { self.down.contains($0) }, "\(ids) do not end")
        }

        /// Starts the one that is down the longest.
        func startOldest() throws { try self.simulation.start(self.down.removeFirst()) }
    }

    /// Notes every candidacy that no leader asked for: each costs an election timeout, or a lost leader.
    private func watch(_ simulation: Simulation, _ note: @escaping (UInt64) -> Void) {
        simulation.onSend = { member, message in
            let isAsked = text(message.context) == "CampaignTransfer"
            if message.type == .vote, !isAsked { note(member.id) }
        }
    }

    @Test(arguments: [3, 5, 7], [0, 1, 5, 20])
    func `ten orderly stops in a row begin ten terms by transfer, and no other`(
        size: Int,
        spacing: Int
    ) throws {
        let simulation = try Simulation(size, seed: UInt64(100 * size + spacing))
        _ = try simulation.waitForQuiet()
        try simulation.run(turns: 50)
        var unasked: [UInt64] = []
        self.watch(simulation) { unasked.append($0) }
        let stops = Stops(simulation)
        for stop in 1...10 {
            let leader = try #require(simulation.leader, "nobody leads before stop \(stop)")
            if stops.down.count == (size - 1) / 2 { try stops.startOldest() }
            let term = leader.core?.term ?? 0
            try stops.stop([leader.id])
            #expect(simulation.leader?.core?.term == term + 1)
            try simulation.run(turns: spacing)
        }
        #expect(unasked == [])
    }

    @Test(arguments: [UInt64(1), 2, 3, 4, 5, 6])
    func `a leader that stops together with a follower leaves a leader behind`(
        seed: UInt64
    ) throws {
        let simulation = try Simulation(5, seed: seed)
        _ = try simulation.waitForQuiet()
        try simulation.run(turns: 50)
        var unasked: [UInt64] = []
        self.watch(simulation) { unasked.append($0) }
        let stops = Stops(simulation)
        for _ in 0..<6 {
            let leader = try #require(simulation.leader).id
            try stops.stop([leader, leader % 5 + 1])
            _ = try simulation.run(20) { simulation.leader != nil }
            try stops.startOldest()
            try stops.startOldest()
            try simulation.run(turns: 20)
        }
        #expect(unasked == [])
    }

    /// Nobody tells the leader that the one it chose is gone.
    @Test func `a successor that does not take over is passed by`() throws {
        let simulation = try Simulation(5, seed: 71)
        let leader = try simulation.waitForQuiet()
        try simulation.run(turns: 50)
        var unasked: [UInt64] = []
        self.watch(simulation) { unasked.append($0) }
        var chosen: [UInt64] = []
        simulation.loses = { message in
            guard message.type == .timeoutNow else { return false }
            if !chosen.contains(message.to) { chosen.append(message.to) }
            return chosen.first == message.to
        }
        #expect(try simulation.call(leader, .handOver) == .message([]))
        #expect(chosen.count == 2)
        #expect(simulation.leader?.id == chosen.last)
        #expect(unasked == [])
    }

    @Test func `the last of its cluster to run ends at once`() throws {
        let simulation = try Simulation(3, seed: 72)
        let leader = try simulation.waitForQuiet()
        for id in UInt64(1)...3 where id != leader { simulation.crash(id) }
        var outcome: Outcome?
        simulation.ask(leader, .handOver) { outcome = $0 }
        #expect(try simulation.run(8) { outcome == .message([]) })
    }
}
