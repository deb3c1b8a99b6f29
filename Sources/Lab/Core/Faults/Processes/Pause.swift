extension Fault {
    public static func pause(_ targets: Target...) -> Fault {
        Fault(.pause, .processes(.freeze, targets))
    }
}

extension FaultDefinition {
    static let pause = FaultDefinition(
        arguments: "TARGET...",
        example: "@leader --for 2s",
        summary: "Suspend member processes without terminating them."
    ) { words throws(FaultSyntaxError) in
        Fault(.pause, .processes(.freeze, try words.targets()))
    } draw: { drawing in
        .pause(drawing.victim)
    }
}
