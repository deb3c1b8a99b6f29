import Basics
import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Testing

/// ReadIndex requests whose answers come after they were retried.
@Suite struct LateReadTests {
    private static let turnsPerSecond = 40
    private static let read = ReplicaRequest.range(RangeRequest(key: [1]))

    private func revision(_ outcome: Outcome?) throws -> Int64? {
        guard case .message(let bytes)? = outcome else { return nil }
        return try RangeResponse(decoding: bytes).header?.revision
    }

    @Test(arguments: [1, 5, 50])
    func `every member serves steady reads at a third of the election timeout each way`(
        electionSeconds: Int
    ) throws {
        let simulation = try Simulation(
            3,
            seed: 1,
            .init(delayMax: 1, electionSeconds: electionSeconds)
        )
        simulation[1].core?.campaign()
        _ = try simulation.waitForQuiet()
        let election = electionSeconds * Self.turnsPerSecond
        simulation.delay = { _ in election / 3 - 1 }
        var outcomes: [Outcome] = []
        for _ in 0..<8 {
            for id in UInt64(1)...3 { simulation.ask(id, Self.read) { outcomes.append($0) } }
            try simulation.run(turns: election / 8)
        }
        #expect(try simulation.run { outcomes.count == 24 })
        #expect(try outcomes.compactMap(self.revision).count == 24)
    }

    @Test func `a late answer confirms no read that arrived after its request was sent`() throws {
        let simulation = try Simulation(3, seed: 2)
        let leader = try simulation.waitForQuiet()
        let follower = leader % 3 + 1
        var asked = 0
        simulation.delay = { $0.type == .readIndexResp ? 2 * Self.turnsPerSecond : 0 }
        simulation.loses = { message in
            if message.type == .readIndex { asked += 1 }
            return message.type == .readIndex && asked > 1
        }
        var first: Outcome?
        var second: Outcome?
        simulation.ask(follower, Self.read) { first = $0 }
        try simulation.run(turns: 10)
        simulation.ask(follower, Self.read) { second = $0 }
        #expect(try simulation.run { second != nil })
        #expect(try self.revision(first) == 1)
        #expect(second == .failed(.timeout))
    }

    @Test func `the answer to a retry confirms the reads of a lost request`() throws {
        let simulation = try Simulation(3, seed: 3)
        let follower = try simulation.waitForQuiet() % 3 + 1
        var asked = 0
        simulation.loses = { message in
            if message.type == .readIndex { asked += 1 }
            return message.type == .readIndex && asked == 1
        }
        #expect(try self.revision(simulation.call(follower, Self.read)) == 1)
        try simulation.run(turns: 2 * Self.turnsPerSecond)
        #expect(asked == 2)
    }

    @Test func `retries end when their reads have timed out`() throws {
        let simulation = try Simulation(3, seed: 4)
        let follower = try simulation.waitForQuiet() % 3 + 1
        var asked = 0
        simulation.loses = { message in
            if message.type == .readIndex { asked += 1 }
            return message.type == .readIndex
        }
        #expect(try simulation.call(follower, Self.read) == .failed(.timeout))
        try simulation.run(turns: 4)
        asked = 0
        try simulation.run(turns: 2 * Self.turnsPerSecond)
        #expect(asked == 0)
    }

    @Test func `a read that joined a retry waits for the next leader`() throws {
        let simulation = try Simulation(3, seed: 5)
        let leader = try simulation.waitForQuiet()
        let follower = leader % 3 + 1
        simulation.isolate(leader)
        var first: Outcome?
        var second: Outcome?
        simulation.ask(follower, Self.read) { first = $0 }
        try simulation.run(turns: 4)
        simulation.ask(follower, Self.read) { second = $0 }
        #expect(try simulation.run { second != nil })
        #expect(first == .failed(.leaderChanged))
        #expect(try self.revision(second) == 1)
    }
}
