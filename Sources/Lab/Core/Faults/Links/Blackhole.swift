extension Fault {
    /// Silently swallows everything these members send and receive, clients included.
    public static func blackhole(_ targets: Target...) -> Fault {
        Fault(.blackhole, LinkFault(.swallow, .around(targets, withClients: true)))
    }
}

extension FaultKind {
    public static let blackhole: FaultKind = FaultKind(
        "blackhole",
        operands: .members,
        buttons: [.member("Blackhole")],
        result: "cut off from members and clients",
        example: "n1 --for 10s",
        summary: "Drop all traffic to and from members, including client traffic.",
        details: """
            Connections are neither refused nor answered, as when a machine loses its network. When the \
            fault is healed, connections that lost bytes are reset.
            """
    ) { words throws(FaultSyntaxError) in
        Fault(.blackhole, LinkFault(.swallow, .around(try words.targets(), withClients: true)))
    } draw: { generator in
        generator.members.count > 1 ? .blackhole(generator.victim) : nil
    }
}
