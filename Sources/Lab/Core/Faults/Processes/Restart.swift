extension Fault {
    public static func restart(_ targets: Target...) -> Fault {
        Fault(.restart, .processes(.restart, targets))
    }
}

extension FaultDefinition {
    static let restart = FaultDefinition(
        arguments: "TARGET...",
        example: "@all",
        summary: "Stop members and start them again."
    ) { words throws(FaultSyntaxError) in
        Fault(.restart, .processes(.restart, try words.targets()))
    } draw: { drawing in
        .restart(drawing.victim)
    }
}
