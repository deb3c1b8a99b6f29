extension Fault {
    /// Silently swallows everything these members send and receive, clients included.
    public static func blackhole(_ targets: Target...) -> Fault {
        Fault(.blackhole, .links(.swallow, .around(targets, withClients: true)))
    }
}

extension FaultDefinition {
    static let blackhole = FaultDefinition(
        arguments: "TARGET...",
        example: "n1 --for 10s",
        summary: "Swallows everything members send and receive, clients included.",
        details: """
            Nothing is refused and nothing answers, as with a machine that lost its network. When it heals, \
            connections that lost bytes are reset.
            """
    ) { words throws(FaultSyntaxError) in
        Fault(.blackhole, .links(.swallow, .around(try words.targets(), withClients: true)))
    } draw: { drawing in
        drawing.members.count > 1 ? .blackhole(drawing.victim) : nil
    }
}
