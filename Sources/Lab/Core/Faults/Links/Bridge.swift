extension Fault {
    /// Cuts the others into two halves that only the members in the middle still reach.
    public static func bridge(_ middle: Target...) -> Fault {
        Fault(.bridge, LinkFault(.hold, .bridge(middle)))
    }
}

extension FaultKind {
    public static let bridge: FaultKind = FaultKind(
        "bridge",
        operands: .members,
        buttons: [.member("Bridge", if: .threeMembers)],
        example: "n3 --for 10s",
        summary: "Partition the other members into two halves that reach only these members."
    ) { words throws(FaultSyntaxError) in
        Fault(.bridge, LinkFault(.hold, .bridge(try words.targets())))
    } draw: { generator in
        generator.members.count > 2 ? .bridge(.member(generator.members[0])) : nil
    }
}
