extension FaultKind {
    public static let add: FaultKind = FaultKind(
        "add",
        operands: FaultOperands("[NAME]", "Name of the new member. By default, the next free one."),
        options: [
            FaultOption(
                name: "learner",
                help: "Add a learner, which does not vote until promoted."
            ), .force,
        ],
        traits: [.restartsMembers, .addsMember, .rejoins],
        buttons: [.cluster("Add a member"), .cluster("Add a learner", "--learner")],
        example: "n4 --learner",
        summary: "Add a member and wait until it has caught up.",
        details:
            "The member gets a unit, ports, links and a certificate, and the store and flags of the first member."
    ) { words throws(FaultSyntaxError) in
        let (isLearner, isForced) = (words.flag("--learner"), words.flag("--force"))
        let name = words.optionalWord()
        if let name, !PlannedRoster.isName(name) {
            throw words.error(
                "\"\(name)\" is not a member name: use at most 63 letters, digits, dots, dashes"
                    + " and underscores"
            )
        }
        return Fault(.add, .add(name: name, isLearner: isLearner), isForced: isForced)
    } draw: { generator in
        let roster = generator.roster
        // etcd allows one learner.
        guard roster.members.count < roster.initialCount + 2, roster.learners.isEmpty else {
            return nil
        }
        // A second voter would be needed for the quorum before it has started.
        let isLearner = roster.service == nil && (generator.flip || roster.members.count == 1)
        return Fault(.add, .add(name: roster.nextName, isLearner: isLearner))
    }

    public static let promote: FaultKind = FaultKind(
        "promote",
        operands: FaultOperands("NAME", "Name of the learner."),
        options: [.force],
        buttons: [.member("Promote", if: .learner)],
        example: "n4",
        summary: "Promote a learner to a voting member."
    ) { words throws(FaultSyntaxError) in
        let isForced = words.flag("--force")
        return Fault(.promote, .promote(try words.target()), isForced: isForced)
    } draw: { generator in
        generator.roster.learners.first.map { Fault(.promote, .promote(.member($0))) }
    }

    public static let updateMember: FaultKind = FaultKind(
        "update-member",
        operands: .member,
        buttons: [.member("Update the peer URL")],
        example: "n2",
        summary: "Register a member's peer URL again.",
        details:
            "The lab sends etcd's member update with the same URL, and checks that nothing else has changed."
    ) { words throws(FaultSyntaxError) in
        Fault(.updateMember, .updateMember(try words.target()))
    } draw: { generator in
        Fault(.updateMember, .updateMember(.member(generator.members[0])))
    }

    public static let remove: FaultKind = FaultKind(
        "remove",
        operands: .member,
        options: [.force],
        traits: [.restartsMembers, .removesMember, .discardsData],
        buttons: [.member("Remove", if: .twoMembers).confirming()],
        example: "n4",
        summary: "Remove a member from the cluster and delete its data."
    ) { words throws(FaultSyntaxError) in
        let isForced = words.flag("--force")
        return Fault(.remove, .remove(try words.target()), isForced: isForced)
    } draw: { generator in
        let roster = generator.roster
        // A dense nemesis also takes a system of three or more to one member below its size.
        let mayShrink =
            generator.isOnService && generator.failover != nil && roster.initialCount > 2
        let least = roster.initialCount - (mayShrink ? 1 : 0)
        let hasSpareVoter = roster.members.count - roster.learners.count > least
        let name = hasSpareVoter ? generator.members.first : roster.learners.first
        return name.map { Fault(.remove, .remove(.member($0))) }
    }

    public static let replace: FaultKind = FaultKind(
        "replace",
        operands: .member,
        options: [.force],
        traits: [.restartsMembers, .removesMember, .discardsData, .rejoins],
        buttons: [.member("Replace", if: .twoMembers).confirming()],
        example: "n2",
        summary: "Replace a member with an empty one of the same name.",
        details: """
            The member is removed, its data is deleted, and it is added and started again. The command returns \
            when it has caught up. The member may be down.
            """
    ) { words throws(FaultSyntaxError) in
        let isForced = words.flag("--force")
        return Fault(.replace, .replace(try words.target()), isForced: isForced)
    } draw: { generator in
        generator.roster.hasSpareVote
            ? Fault(.replace, .replace(.member(generator.members[0]))) : nil
    }
}

extension FaultWords {
    mutating func target() throws(FaultSyntaxError) -> Target {
        try Target(parsing: self.word("a target"))
    }
}
