extension Fault {
    /// Ends the processes in an orderly way; they stay down until it is healed.
    public static func stop(_ targets: Target...) -> Fault {
        Fault(.stop, .processes(.stop, targets))
    }
}

extension FaultDefinition {
    static let stop = FaultDefinition(
        arguments: "TARGET...",
        example: "n2",
        summary: "Stop members gracefully."
    ) { words throws(FaultSyntaxError) in
        Fault(.stop, .processes(.stop, try words.targets()))
    } draw: { drawing in
        .stop(drawing.victim)
    }
}
