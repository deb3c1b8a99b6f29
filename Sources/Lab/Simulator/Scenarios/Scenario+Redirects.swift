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
        stage.setHabit(leader, .writing)
        stage.run(for: Stage.second)
        for other in others { stage.world.cut(other, leader) }
        stage.run(for: 9 * Stage.second)
        if stage.revision(stage.have(leader, .write("resent"))) == nil {
            stage.world.fail(.progress, "a client of a member without a leader was not redirected")
        }
        for other in others { stage.world.mend(other, leader) }
        return stage.end()
    }
}
