extension Fault {
    /// Cuts each of these members from every other member, both ways; clients still reach them.
    public static func isolate(_ targets: Target...) -> Fault {
        Fault(.isolate, .links(.hold, .around(targets, withClients: false)))
    }
}

extension FaultDefinition {
    static let isolate = FaultDefinition(
        arguments: "TARGET...",
        example: "@leader --for 5s",
        summary: "Partition members from their peers; clients can still connect."
    ) { words throws(FaultSyntaxError) in
        Fault(.isolate, .links(.hold, .around(try words.targets(), withClients: false)))
    } draw: { drawing in
        drawing.members.count > 1 ? .isolate(drawing.victim) : nil
    }
}
