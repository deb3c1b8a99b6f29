import Basics

extension Fault {
    /// Cuts the members of different groups from each other; members nobody names form one more group.
    public static func split(_ groups: [[Target]]) -> Fault {
        Fault(.split, LinkFault(.hold, .groups(groups)))
    }
}

extension FaultKind {
    public static let split: FaultKind = FaultKind(
        "split",
        operands: FaultOperands(
            "A,B/C",
            "Groups of member names or roles: commas within, slashes between."
        ),
        buttons: [.cluster("Split", "groups=$halves", if: .twoMembers)],
        example: "n1,n2/n3 --for 10s",
        summary: "Partition the cluster into groups of members.",
        details: "Unlisted members form an additional group."
    ) { words throws(FaultSyntaxError) in
        .split(try words.groups())
    } draw: { generator in
        guard generator.members.count > 1 else { return nil }
        let minority = 1 + generator.random.below(max(1, (generator.members.count - 1) / 2))
        let groups = [generator.members.prefix(minority), generator.members.dropFirst(minority)]
        return .split(groups.map { group in group.sorted().map(Target.member) })
    }
}
