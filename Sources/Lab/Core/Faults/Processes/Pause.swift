extension Fault {
    public static func pause(_ targets: Target...) -> Fault {
        Fault(.pause, ProcessFault(.freeze, targets))
    }
}

extension FaultKind {
    public static let pause: FaultKind = FaultKind(
        "pause",
        operands: .members,
        options: [.point],
        traits: [.freezes, .stalls],
        buttons: [.member("Pause", if: .awake)],
        result: "paused",
        example: "@leader --for 2s",
        summary: "Suspend member processes without terminating them."
    ) { words throws(FaultSyntaxError) in
        Fault(.pause, try words.processFault(.freeze))
    } draw: { generator in
        .pause(generator.victim)
    }
}
