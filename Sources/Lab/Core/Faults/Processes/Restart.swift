extension Fault {
    public static func restart(_ targets: Target...) -> Fault {
        Fault(.restart, ProcessFault(.restart, targets))
    }
}

extension FaultKind {
    public static let restart: FaultKind = FaultKind(
        "restart",
        operands: .members,
        options: [
            FaultOption(
                name: "rolling",
                help: "Restart one at a time, the leader last, and wait for each to recover."
            ),
            FaultOption(
                name: "force",
                help: "With --rolling, proceed even if the cluster would lose its quorum."
            ),
        ],
        traits: [.restartsMembers],
        buttons: [.member("Restart", if: .running)],
        example: "@all",
        summary: "Stop members and start them again."
    ) { words throws(FaultSyntaxError) in
        let isForced = words.flag("--force")
        if words.flag("--rolling") {
            return Fault(.restart, .rollingRestart(try words.targets()), isForced: isForced)
        }
        guard !isForced else { throw words.error("--force needs --rolling") }
        return Fault(.restart, ProcessFault(.restart, try words.targets()))
    } draw: { generator in
        .restart(generator.victim)
    }
}
