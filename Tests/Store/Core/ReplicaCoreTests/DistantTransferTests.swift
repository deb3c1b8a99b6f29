import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Testing

/// Changes of the leader among members that are a third of the election timeout apart.
@Suite struct DistantTransferTests {
    private static let electionTurns = 80
    private static let put = ReplicaRequest.put(PutRequest(key: [1], value: [1]))

    /// A cluster that member 1 leads.
    private func cluster(_ size: Int, seed: UInt64 = 1) throws -> Simulation {
        let simulation = try Simulation(size, seed: seed, .init(delayMax: 1, electionSeconds: 2))
        _ = try simulation.call(simulation.waitForQuiet(), .moveLeader(.init(targetID: 1)))
        simulation.delay = { _ in Self.electionTurns / 3 - 1 }
        try simulation.run(turns: Self.electionTurns)
        return simulation
    }

    /// Moves leadership to member 2 while another member takes steady writes, and returns their outcomes.
    private func moveLeader(writingThrough id: UInt64) throws -> [Outcome] {
        let simulation = try self.cluster(3)
        let term = try #require(simulation[1].core?.term)
        var moved: Outcome?
        var writes: [Outcome] = []
        for number in 0..<150 {
            simulation.ask(id, Self.put) { writes.append($0) }
            try simulation.run(turns: 4)
            guard number == 50 else { continue }
            simulation.ask(1, .moveLeader(MoveLeaderRequest(targetID: 2))) { moved = $0 }
        }
        #expect(try simulation.run { moved != nil && writes.count == 150 })
        #expect(moved == .message([]))
        #expect(simulation[2].core?.term == term + 1)
        return writes
    }

    @Test func `a transferee that had to catch up has time for its election`() throws {
        _ = try self.moveLeader(writingThrough: 1)
    }

    @Test func `writes that the old leader passes on to the new one are answered`() throws {
        let writes = try self.moveLeader(writingThrough: 3)
        #expect(writes.count { if case .message = $0 { false } else { true } } == 0)
    }

    @Test(arguments: [false, true], 1...4 as ClosedRange<UInt64>)
    func `a leader that stops asks only one successor`(isBusy: Bool, seed: UInt64) throws {
        let simulation = try self.cluster(5, seed: seed)
        let term = try #require(simulation[1].core?.term)
        var asked: Set<UInt64> = []
        simulation.onSend = { _, message in
            if message.type == .timeoutNow { asked.insert(message.to) }
        }
        var outcome: Outcome?
        for number: UInt64 in 0..<150 where outcome == nil {
            if isBusy { simulation.ask(1, Self.put) { _ in } }
            try simulation.run(turns: 4)
            if number == 20 + seed { simulation.ask(1, .handOver) { outcome = $0 } }
        }
        #expect(outcome == .message([]))
        try simulation.run(turns: Self.electionTurns / 3)
        #expect(asked.count == 1)
        #expect(simulation.leader?.id == asked.first)
        #expect(simulation.leader?.core?.term == term + 1)
    }

    @Test(arguments: [3, 5], 1...4 as ClosedRange<UInt64>)
    func `a killed leader is replaced in one term`(size: Int, seed: UInt64) throws {
        let simulation = try self.cluster(size, seed: seed)
        let term = try #require(simulation[1].core?.term)
        simulation.crash(1)
        #expect(try simulation.run { simulation.leader != nil })
        #expect(simulation.leader?.core?.term == term + 1)
    }
}
