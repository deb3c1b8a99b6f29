extension Fault {
    /// Ends the processes in an orderly way; they stay down until it is healed.
    public static func stop(_ targets: Target...) -> Fault {
        Fault(.stop, ProcessFault(.stop, targets))
    }
}

extension FaultKind {
    public static let stop: FaultKind = FaultKind(
        "stop",
        operands: .members,
        traits: [.handsOver],
        buttons: [.member("Stop", if: .running)],
        example: "n2",
        summary: "Stop members gracefully."
    ) { words throws(FaultSyntaxError) in
        Fault(.stop, ProcessFault(.stop, try words.targets()))
    } draw: { generator in
        .stop(generator.victim)
    }
}
