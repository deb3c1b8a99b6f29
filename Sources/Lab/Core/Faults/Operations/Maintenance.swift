extension FaultKind {
    public static let upgrade: FaultKind = FaultKind(
        "upgrade",
        operands: .members,
        options: FaultOption.store + [.force],
        traits: [.restartsMembers, .changesVersion],
        buttons: [.member("Change store", "$1 --store store=$otherStore", if: .awake)],
        example: "@all --store tern",
        summary: "Restart members on another executable or store, one at a time.",
        details: """
            Give --store, --binary or both. Each member is stopped gracefully and started on its data, the \
            leader last. The next follows when it has caught up. A version that could not join is refused \
            before any member stops. A system takes neither option, and runs the command maintenance.upgrade.
            """
    ) { words throws(FaultSyntaxError) in
        let isForced = words.flag("--force")
        let (store, binary) = try words.store()
        let operation = ClusterOperation.upgrade(try words.targets(), store: store, binary: binary)
        return Fault(.upgrade, operation, isForced: isForced)
    } draw: { generator in
        let roster = generator.roster
        let members = generator.flip ? roster.members : [generator.members[0]]
        guard roster.service == nil else {
            return Fault(.upgrade, .upgrade(members.map(Target.member), store: nil, binary: nil))
        }
        guard let versions = roster.versions else {
            let victim = Target.member(generator.members[0])
            return roster.hasSpareVote
                ? Fault(.upgrade, .upgrade([victim], store: "tern", binary: nil)) : nil
        }
        let allowed = versions.successors(of: members)
        let others = allowed.filter { versions.differs($0, from: members) }
        return generator.one(of: others.isEmpty ? allowed : others).map {
            roster.upgrade(members, to: $0)
        }
    }

    public static let downgrade: FaultKind = FaultKind(
        "downgrade",
        operands: .none,
        options: FaultOption.store + [.force],
        traits: [.restartsMembers, .changesVersion],
        buttons: [.cluster("Downgrade", "--binary executable=etcd", if: .canDowngrade)],
        example: "--binary /opt/etcd-3.5/etcd",
        summary: "Downgrade the cluster by one minor version, by etcd's procedure.",
        details: """
            The downgrade is validated and enabled. When every member has lowered its storage version, they are \
            restarted on the older release, one at a time. Members that run ternd need no other executable. \
            The members of a system return to their service's command.
            """
    ) { words throws(FaultSyntaxError) in
        let isForced = words.flag("--force")
        let (store, binary) = try words.store()
        return Fault(.downgrade, .downgrade(store: store, binary: binary), isForced: isForced)
    } draw: { generator in
        let roster = generator.roster
        guard let versions = roster.versions else {
            return roster.isDowngraded
                ? nil : Fault(.downgrade, .downgrade(store: nil, binary: nil))
        }
        return generator.one(of: versions.predecessors).map {
            Fault(
                .downgrade,
                .downgrade(store: $0.store, binary: $0.binary),
                isForced: !roster.hasSpareVote
            )
        }
    }

    public static let moveLeader: FaultKind = FaultKind(
        "move-leader",
        operands: FaultOperands("TARGET", "Name of a voter, or @follower for a random one."),
        traits: [.maintenance, .movesLeader],
        buttons: [.member("Make leader", if: .awake, .voter, .follower)],
        example: "n2",
        summary: "Transfer leadership to a member."
    ) { words throws(FaultSyntaxError) in
        Fault(.moveLeader, .moveLeader(try words.target()))
    } draw: { generator in
        let voters = generator.members.filter { !generator.roster.learners.contains($0) }
        guard voters.count > 1 else { return nil }
        // A named member may lead already, which would waste one of the few steps on a service.
        let target: Target = generator.roster.service == nil ? .member(voters[0]) : .follower
        return Fault(.moveLeader, .moveLeader(target))
    }

    public static let namedOperation: FaultKind = FaultKind(
        "operate",
        operands: .members.then("NAME", "a name under maintenance.operations in the cluster file"),
        traits: [.maintenance],
        buttons: [.member("Run an operation", "$1 name=checkpoint", if: .awake)],
        example: "@leader checkpoint",
        summary: "Run a named command of a system for members, one at a time."
    ) { words throws(FaultSyntaxError) in
        let name = try words.lastWord("the name of the operation")
        return Fault(.namedOperation, .named(name, try words.targets()))
    } draw: { generator in
        // Also without operations: such a run is refused, and does not pass without the step.
        let names = generator.roster.service?.operations ?? []
        return Fault(
            .namedOperation,
            .named(generator.one(of: names) ?? "NAME", [generator.victim])
        )
    }

    public static let compact: FaultKind = FaultKind(
        "compact",
        operands: FaultOperands(
            "[REVISION]",
            "Oldest revision to keep. By default, the current one."
        ),
        traits: [.maintenance, .triggersCrashPoints],
        buttons: [.cluster("Compact")],
        example: "",
        summary: "Compact the key history up to a revision (default: the current one)."
    ) { words throws(FaultSyntaxError) in
        guard let text = words.optionalWord() else {
            return Fault(.compact, .compact(revision: nil))
        }
        return Fault(.compact, .compact(revision: try words.revision(text)))
    } draw: { _ in
        Fault(.compact, .compact(revision: nil))
    }

    public static let defrag: FaultKind = FaultKind(
        "defrag",
        operands: .members,
        traits: [.maintenance, .triggersCrashPoints, .defragments],
        buttons: [.cluster("Defragment", "@all"), .member("Defragment", if: .awake, .voter)],
        example: "@all",
        summary: "Defragment members' backends, one at a time."
    ) { words throws(FaultSyntaxError) in
        Fault(.defrag, .defrag(try words.targets()))
    } draw: { generator in
        generator.members.first { !generator.roster.learners.contains($0) }
            .map { Fault(.defrag, .defrag([.member($0)])) }
    }
}

extension FaultOption {
    fileprivate static let store = [
        FaultOption(name: "store", value: "kind", help: "Store to run: etcd, or tern for ternd."),
        FaultOption(name: "binary", value: "path", help: "Executable to run."),
    ]
}

extension FaultWords {
    fileprivate mutating func store() throws(FaultSyntaxError) -> (kind: String?, binary: String?) {
        let store = try self.option("--store", "etcd or tern").map { $0 == "ternd" ? "tern" : $0 }
        if let store, !["etcd", "tern"].contains(store) {
            throw self.error("--store must be etcd or tern, not \"\(store)\"")
        }
        return (store, try self.option("--binary", "a path"))
    }

    /// A positive number of revisions, small enough to be added to any real revision.
    func revision(_ text: String) throws(FaultSyntaxError) -> Int64 {
        guard let number = Int64(text), (1...1 << 60).contains(number) else {
            throw self.error("\"\(text)\" is not a number from 1 to 2^60")
        }
        return number
    }
}
