import EtcdAPI
import ReplicaCore
import Testing

@Suite struct GroupCommitTests {
    private static func policy(syncNanoseconds: Int64 = 1_000_000) -> GroupCommit {
        var policy = GroupCommit()
        for _ in 0..<100 { policy.noteSync(took: syncNanoseconds) }
        return policy
    }

    /// Each step is the numbers of waiting and of uncommitted writes, a microsecond after the last.
    private static func holds(_ steps: [(Int, Int)], _ policy: inout GroupCommit) -> [Bool] {
        steps.enumerated().map { time, step in
            policy.holds(waiting: step.0, uncommitted: step.1, at: Int64(time) * 1_000)
        }
    }

    @Test func `a single client never waits`() {
        var policy = Self.policy()
        let steps = [(1, 0), (0, 1), (0, 0), (1, 0), (0, 1), (0, 0), (1, 0)]
        #expect(!Self.holds(steps, &policy).contains(true))
    }

    @Test func `three clients come together, and then proceed without delay`() {
        var policy = Self.policy()
        let steps = [(1, 0), (1, 1), (2, 1), (2, 0), (3, 0), (0, 3), (2, 0), (3, 0)]
        #expect(Self.holds(steps, &policy) == [false, true, true, true, false, false, true, false])
    }

    @Test(arguments: [(20_000, 120_000), (50_000_000, 3_000_000)] as [(Int64, Int64)])
    func `a client that has left delays one group, by at most the window`(
        sync: Int64,
        window: Int64
    ) {
        var policy = Self.policy(syncNanoseconds: sync)
        #expect(Self.holds([(2, 0), (1, 0)], &policy) == [false, true])
        #expect((window - 10...window).contains(policy.deadline))
        let held = (0..<2).map { policy.holds(waiting: 1, uncommitted: 0, at: window + $0) }
        #expect(held == [false, false])
    }

    @Test func `a forwarded write that waits for its group survives a transfer of leadership`()
        throws
    {
        var settings = Simulation.Settings()
        settings.groupTurns = 20
        let simulation = try Simulation(3, seed: 1, settings)
        let leader = try simulation.waitForQuiet()
        let (writer, successor) = (leader % 3 + 1, (leader + 1) % 3 + 1)
        var outcome: Outcome?
        simulation.ask(writer, .put(PutRequest(key: [1], value: [2]))) { outcome = $0 }
        try #require(try simulation.run { simulation[leader].core?.writeCounts.waiting == 1 })
        // The paused successor makes the transfer outlast the group.
        simulation[successor].isPaused = true
        simulation.ask(leader, .moveLeader(MoveLeaderRequest(targetID: successor))) { _ in }
        try simulation.run(turns: settings.groupTurns + 1)
        simulation[successor].isPaused = false
        try #require(try simulation.run { outcome != nil })
        try simulation.run(turns: 100)
        let found = try simulation.answer(
            writer,
            .range(RangeRequest(key: [1])),
            as: RangeResponse.self
        )
        #expect(found.kvs.map(\.value) == [[2]])
    }

    @Test func `a large group does not wait for the last one's commit`() {
        var policy = Self.policy()
        #expect(Self.holds([(500, 0), (63, 500), (64, 500)], &policy) == [false, true, false])
    }
}
