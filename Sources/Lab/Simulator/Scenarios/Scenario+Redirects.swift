import Histories
import Workloads

extension Scenario {
    /// The leader stops hearing its followers, who still receive and later commit its last write.
    static let deafLeader = Scenario(
        "deaf-leader",
        "a write was applied twice because its client was redirected after it had been proposed"
    ) { seed in
        let stage = Stage([.reading, .reading, .reading], seed: seed) { options in
            options.redirects = true
            options.clientTimeout = 8 * Stage.second
        }
        let leader = stage.waitForLeader()
        let others = [(leader + 1) % 3, (leader + 2) % 3]
        stage.run(for: Stage.second + Stage.second / 100)
        for other in others { stage.world.cut(other, leader) }
        stage.have(leader, .write("once"))
        // The first reads may fail while the others elect a leader.
        var version: Int64?
        for _ in 0..<5 where version == nil {
            guard case .answered(let answer) = stage.have(others[0], .read("once")) else {
                continue
            }
            version = answer.results.first?.keyValues.first?.version ?? 0
        }
        if version == nil { stage.world.fail(.progress, "the majority answered no read") }
        if version ?? 0 > 1 { stage.world.fail(.linearizability, "one write was applied twice") }
        if stage.revision(stage.have(leader, .write("resent"))) == nil {
            stage.world.fail(.progress, "a client of a member without a leader was not redirected")
        }
        for other in others { stage.world.healLink(other, leader) }
        return stage.end()
    }
}
