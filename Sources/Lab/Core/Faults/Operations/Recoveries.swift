extension FaultKind {
    public static let oldDisk: FaultKind = FaultKind(
        "old-disk",
        operands: .member,
        traits: [.restartsMembers, .discardsData, .rejoins, .swapsFiles, .forgetsEntries],
        buttons: [.member("Start on an old disk", if: .running, .twoMembers).confirming()],
        example: "n2",
        summary: "Start a member on an older copy of its disk.",
        details: """
            The lab copies the member's files, lets it acknowledge more entries, kills it and starts it on the copy, \
            as after the rollback of a virtual machine. A member that refuses to start or panics is replaced or repaired.
            """
    ) { words throws(FaultSyntaxError) in
        Fault(.oldDisk, .oldDisk(try words.target()))
    } draw: { generator in
        Fault(.oldDisk, .oldDisk(generator.victim))
    }

    public static let emptyDisk: FaultKind = FaultKind(
        "empty-disk",
        operands: .member,
        traits: [.restartsMembers, .discardsData, .rejoins, .forgetsEntries],
        buttons: [.member("Start on an empty disk", if: .twoMembers).confirming()],
        example: "db2",
        summary: "Kill a member of a system, and start it without its files.",
        details:
            "The other members are not told. A member that refuses to start gets its files back."
    ) { words throws(FaultSyntaxError) in
        Fault(.emptyDisk, .emptyDisk(try words.target()))
    } draw: { generator in
        Fault(.emptyDisk, .emptyDisk(generator.victim))
    }

    public static let forceNewCluster: FaultKind = FaultKind(
        "force-new-cluster",
        operands: FaultOperands(
            "TARGET",
            "One member: its name, or @leader or @any for a running one. On an installed cluster, its name, or @all for the one with the newest data."
        ),
        options: [
            FaultOption(
                name: "force",
                help:
                    "Proceed even if the other members have a quorum or newer data, or their hosts cannot be reached."
            )
        ],
        traits: [.restartsMembers, .discardsData, .rejoins, .startsEpoch],
        buttons: [
            .member("Force a new cluster", if: .voter).confirming("This keeps only the data of $1.")
        ],
        example: "n1",
        summary: "Recover from a lost quorum with the data of one member.",
        details: """
            All members stop, and this one is started once with --force-new-cluster. The others lose their data \
            and join it one at a time. Writes that had not reached this member are lost. An installed \
            cluster is restored from a copy of the member's files instead, and keeps the old data.
            """
    ) { words throws(FaultSyntaxError) in
        let isForced = words.flag("--force")
        return Fault(.forceNewCluster, .forceNewCluster(try words.target()), isForced: isForced)
    } draw: { generator in
        guard generator.roster.isOnOneRelease else { return nil }
        return generator.members.first { !generator.roster.learners.contains($0) }.map {
            Fault(.forceNewCluster, .forceNewCluster(.member($0)))
        }
    }
}
