extension Scenario {
    /// A member needs a snapshot that takes four seconds, while the leader compacts twice a second.
    static let slowLink = Scenario(
        "slow-link",
        "a follower behind a slow link received one snapshot after another and never served"
    ) { seed in
        Stage([.writing, .reading, .reading], seed: seed) { options in
            (options.bandwidth, options.snapshotPadding) = (1 << 20, 2 << 20)
            (options.snapshotCount, options.snapshotCatchUp) = (10, 5)
            options.faultPhase = 30 * Stage.second
        }.end()
    }
}
