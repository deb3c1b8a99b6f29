import EtcdAPI
import Faults
import ReplicaCore

extension Scenario {
    /// Two voters of five are removed in one breath, and the cluster splits when only the leader knows
    /// that they are: its two need one more of three, the other three are a majority of five.
    ///
    /// Source: D. Ongaro, "bug in single-server membership changes", raft-dev, 2015.
    static let twoChanges = Scenario(
        "two-changes",
        "two leaders committed different entries after two members were removed concurrently"
    ) { seed in
        let habits = [ScriptedWorkload.Habit](repeating: .reading, count: 5)
        let stage = Stage(habits, seed: seed) { options in
            options.faultPhase = 30 * Stage.second
            options.checksCandidates = false
        }
        let world = stage.world
        let leader = stage.waitForLeader()
        let near = (leader + 1) % 5
        let between = (leader + 2) % 5
        let far = [(leader + 3) % 5, (leader + 4) % 5]
        // Members count as healthy after five seconds, and others may not be removed before.
        stage.run(for: 6 * Stage.second)

        // Both sides are cut off from each other, and the one between hears the leader a moment longer.
        let cuts = [leader, near].flatMap { one in
            (far + [between]).flatMap { [(one, $0), ($0, one)] }
        }
        let early = cuts.filter { !($0 == (leader, between) || $0 == (between, leader)) }
        for (from, to) in early { world.cut(from, to) }
        for member in far {
            let request = MemberRemoveRequest(id: world.nodes[member].id)
            world.nodes[leader].core?.request(CallTable.ending, .memberRemove(request))
        }
        world.planTurn(world.nodes[leader])
        stage.waitForChanges(2, at: between)
        world.cut(leader, between)
        stage.run(for: Stage.second / 20)
        world.cut(between, leader)

        // Where each change waited for the one before there is one leader at most, on either side.
        for client in 0..<5 { stage.setHabit(client, .writing) }
        stage.run(for: 6 * Stage.second)
        for (from, to) in cuts { world.healLink(from, to) }
        return stage.end()
    }
}
