/// A database that has reached its quota.
struct FullQuota: FaultClass {
    static let kinds: [FaultKind] = [.fullQuota]

    var targets: [Target] = []
    var words: [String] { [] }
    var requirements: [Capability] {
        [.changes(mustBeScheduled: true), .ownProcesses, .builtInStore]
    }
    var mechanism: FaultMechanism { .quota }
    var isInstant: Bool { false }
    var keepsDown: Bool { false }
    /// The writes that fill the database already delay the clients.
    var beginsAtRequest: Bool { true }

    func resolve(by resolver: inout TargetResolver) -> FaultAction {
        FaultAction(members: resolver.members)
    }

    /// The quorum remains, and serves reads.
    func impair(_ cluster: inout Reachability, resolved: [String]) {}

    /// The recovery needs every member.
    func conflicts(with other: any FaultClass) -> Bool { true }
}

extension FaultKind {
    public static let fullQuota: FaultKind = FaultKind(
        "full-quota",
        operands: .none,
        traits: [.fillsQuota, .healsLast, .excludesLaterFaults],
        buttons: [.cluster("Fill the quota")],
        example: "--for 10s",
        summary: "Fill the database until the NOSPACE alarm blocks writes.",
        details: """
            The lab overwrites one key until the quota is reached. The heal deletes that key, compacts, defragments \
            every member and disarms the alarm. A low quota-backend-bytes makes it quick.
            """
    ) { _ in
        Fault(.fullQuota, FullQuota())
    } draw: { _ in
        Fault(.fullQuota, FullQuota())
    }
}
