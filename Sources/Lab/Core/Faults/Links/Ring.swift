extension Fault {
    /// Leaves every member a majority that it reaches, no two the same one.
    public static let ring = Fault(.ring, LinkFault(.hold, .ring))
}

extension FaultKind {
    public static let ring: FaultKind = FaultKind(
        "ring",
        operands: .none,
        buttons: [.cluster("Ring partition", if: .fourMembers)],
        example: "--for 10s",
        summary: "Partition the cluster so that each member reaches a different majority."
    ) { _ in
        .ring
    } draw: { generator in
        generator.members.count > 2 ? .ring : nil
    }
}
