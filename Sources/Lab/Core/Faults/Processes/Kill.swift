extension Fault {
    /// Sends the processes a signal that ends them; they stay down until it is healed.
    public static func kill(_ targets: Target..., signal: Int32) -> Fault {
        Fault(.kill, ProcessFault(.signal(signal), targets))
    }
}

extension FaultKind {
    public static let kill: FaultKind = FaultKind(
        "kill",
        operands: .members,
        options: [
            FaultOption(
                name: "signal",
                value: "name",
                letter: "s",
                help: "Signal name or number, such as TERM or 15."
            ), .point,
        ],
        traits: [.interruptsWrites],
        buttons: [
            .cluster("Kill the leader", "@leader", if: .hasLeader), .member("Kill", if: .running),
        ],
        result: "killed",
        example: "@leader --for 5s",
        summary: "Send a signal to member processes (default: SIGKILL).",
        details: """
            With --for, the members stay down for that duration. Otherwise they stay down until tern heal or \
            tern start, unless their units restart them (Restart=).
            """
    ) { words throws(FaultSyntaxError) in
        let signal = try words.signal() ?? 9
        return Fault(.kill, try words.processFault(.signal(signal)))
    } draw: { generator in
        .kill(generator.victim, signal: 9)
    }
}
