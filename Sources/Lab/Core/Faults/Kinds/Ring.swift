extension Fault {
    /// Leaves every member a majority that it reaches, no two the same one.
    public static let ring = Fault(.ring, .links(.hold, .ring))
}

extension FaultDefinition {
    static let ring = FaultDefinition(
        arguments: "",
        example: "--for 10s",
        summary: "Leaves every member a majority that it reaches, no two the same one."
    ) { _ in
        .ring
    } draw: { drawing in
        drawing.members.count > 2 ? .ring : nil
    }
}
