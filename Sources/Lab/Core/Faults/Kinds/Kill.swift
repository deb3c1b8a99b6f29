extension Fault {
    /// Sends the processes a signal that ends them; they stay down until it is healed.
    public static func kill(_ targets: Target..., signal: Int32) -> Fault {
        Fault(.kill, .processes(.signal(signal), targets))
    }
}

extension FaultDefinition {
    static let kill = FaultDefinition(
        arguments: "TARGET... [--signal NAME]",
        example: "@leader --for 5s",
        summary: "Sends members' processes a signal, SIGKILL unless told otherwise.",
        details: """
            With --for they stay down for that time; without it, until tern heal or tern start, unless their \
            units start them again (Restart=). The signal is a name or a number, -s for short.
            """
    ) { words throws(FaultSyntaxError) in
        let signal = try words.signal() ?? 9
        return Fault(.kill, .processes(.signal(signal), try words.targets()))
    } draw: { drawing in
        .kill(drawing.victim, signal: 9)
    }
}
