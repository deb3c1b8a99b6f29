extension Fault {
    /// Cuts each of these members from every other member, both ways; clients still reach them.
    public static func isolate(_ targets: Target...) -> Fault {
        Fault(.isolate, LinkFault(.hold, .around(targets, withClients: false)))
    }
}

extension FaultKind {
    public static let isolate: FaultKind = FaultKind(
        "isolate",
        operands: .members,
        options: [
            FaultOption(
                name: "until",
                value: "condition",
                help: "With snapshot, heal when the members can catch up only by snapshot."
            )
        ],
        buttons: [
            .cluster("Isolate the leader", "@leader", if: .twoMembers, .hasLeader),
            .member("Isolate", if: .twoMembers),
        ],
        result: "isolated from the other members",
        example: "@leader --for 5s",
        summary: "Partition members from their peers; clients can still connect.",
        details: """
            With --until snapshot, the lab fills the Raft log with entries that change no key until the members \
            can catch up only by snapshot. It then heals the partition and waits until they have installed one.
            """
    ) { words throws(FaultSyntaxError) in
        let condition = try words.option("--until", "the word snapshot")
        if let condition, condition != "snapshot" {
            throw words.error("--until accepts only snapshot, not \"\(condition)\"")
        }
        var fault = Fault(
            .isolate,
            LinkFault(.hold, .around(try words.targets(), withClients: false))
        )
        fault.endsAtSnapshot = condition != nil
        return fault
    } draw: { generator in
        generator.members.count > 1 ? .isolate(generator.victim) : nil
    }
}
