extension Fault {
    public static func restart(_ targets: Target...) -> Fault {
        Fault(.restart, ProcessFault(.restart, targets))
    }
}

extension FaultKind {
    public static let restart: FaultKind = FaultKind(
        "restart",
        operands: .members,
        traits: [.restartsMembers],
        buttons: [.member("Restart", if: .running)],
        example: "@all",
        summary: "Stop members and start them again."
    ) { words throws(FaultSyntaxError) in
        Fault(.restart, ProcessFault(.restart, try words.targets()))
    } draw: { drawing in
        .restart(drawing.victim)
    }
}
