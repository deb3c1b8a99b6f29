import LabEvents
import Platform
import ClusterModel
import Clusters
import Faults
import TerminalText

/// The failures and the maintenance that an assessment takes a cluster through, in their order.
struct AssessmentSteps {
    struct Step {
        var record: AssessedStep
        var fault: Fault
        /// The reason why this cluster cannot do it.
        var obstacle: String?
    }

    private let cluster: ResolvedCluster
    private let capabilities: Capabilities
    private(set) var all: [Step] = []

    init(
        of cluster: ResolvedCluster,
        _ use: Capabilities.Use,
        upgradingTo target: MemberStore?
    ) throws {
        self.cluster = cluster
        self.capabilities = cluster.capabilities(use)
        if self.hasLeader { try self.addLeaderFailures() } else { try self.addMemberFailures() }
        try self.addZoneFailures()
        try self.addSlowDisks()
        for member in self.members {
            try self.add("restart \(member)", .restart, "\(member) is restarted")
        }
        try self.add(
            self.hasLeader ? "replace @follower" : "replace @any",
            .replace,
            self.hasLeader ? "A follower is replaced" : "A member is replaced",
            votersMin: cluster.hasQuorums ? 3 : 2
        )
        if cluster.hasEtcdAPI {
            try self.addDatabaseMaintenance()
            if let target { try self.addUpgrade(to: target) }
        } else {
            try self.add("upgrade @all", .upgrade, "The members are upgraded")
            try self.add("downgrade", .downgrade, "The members are downgraded")
        }
        // A cluster that does not sync may not survive this, so it comes last.
        try self.add("power-loss @all", .power, "All members lose power")
    }

    private var hasLeader: Bool { self.capabilities.lack(of: .store(.leader)) == nil }
    private var members: [String] {
        (self.cluster.serviceMembers ?? self.cluster.members).map(\.name)
    }

    private mutating func add(
        _ text: String,
        _ topic: AssessedStep.Topic,
        _ title: String,
        store: MemberStore? = nil,
        syncTime: Duration? = nil,
        votersMin: Int = 1,
        obstacle: String? = nil
    ) throws {
        let words =
            text.split(separator: " ").map(String.init)
            + (store.map { ["--binary", $0.binary] } ?? [])
        let fault = try Fault(words: words)
        let noun = self.cluster.hasQuorums ? "voters" : "members"
        let lack = self.cluster.replicas.count < votersMin ? "it needs \(votersMin) \(noun)" : nil
        self.all.append(
            Step(
                record: AssessedStep(
                    "\(fault)",
                    topic,
                    title,
                    syncTime: syncTime?.nanoseconds,
                    release: store?.kind.has(.etcdRelease) == true ? store?.version : nil
                ),
                fault: fault,
                obstacle: obstacle ?? lack ?? self.capabilities.obstacle(to: fault)
            )
        )
    }

    private mutating func addDatabaseMaintenance() throws {
        try self.add("defrag @all", .defrag, "The members are defragmented")
        // The timer's period may exceed the run, and a long rollback would hide writes that earlier steps lost.
        let file =
            self.capabilities.lack(of: .backupTimer) == nil ? Fault.latestBackup : "backup.db"
        try self.add("backup \(file)", .backup, "A backup is saved")
        try self.add(
            "restore \(file) --bump-revision 1000000 --mark-compacted",
            .restore,
            "The backup is restored"
        )
    }

    /// Any member may lead unseen, so each fault hits them all in turn.
    private mutating func addMemberFailures() throws {
        for member in self.members { try self.add("kill \(member)", .member, "\(member) crashes") }
        for member in self.members { try self.add("pause \(member)", .member, "\(member) hangs") }
        for member in self.members {
            try self.add(
                "isolate \(member)",
                .member,
                "\(member) is cut off from its peers",
                votersMin: 2
            )
        }
    }

    private mutating func addLeaderFailures() throws {
        try self.add("kill @leader", .member, "The leader crashes")
        try self.add("stop @leader", .member, "The leader is shut down")
        try self.add("pause @leader", .member, "The leader hangs")
        try self.add("blackhole @leader", .member, "The leader loses its network")
        try self.add(
            "isolate @leader",
            .member,
            "The leader is cut off from its peers",
            votersMin: 2
        )
        try self.add(
            "cut @leader @any",
            .member,
            "The leader is cut off from one follower",
            votersMin: 3
        )
    }

    private mutating func addZoneFailures() throws {
        // A lost zone is silent. Where the lab cannot cut all its links, a pause has the same effect.
        let canCutNodes =
            self.cluster.nodeComponents.isEmpty || !self.cluster.proxiedAPIServers.isEmpty
        let canCutZone =
            self.cluster.zoneNames.count > 1 && canCutNodes
            && self.capabilities.obstacle(to: .blackhole(.any)) == nil
        let silence = canCutZone ? "blackhole" : "pause"
        for zone in self.cluster.zoneNames {
            try self.add("\(silence) @zone:\(zone)", .zone, "Zone \(zone) is lost")
        }
        // Without zones, only the loss of each node is sure to hit the active controller-manager.
        for member in self.cluster.members
        where self.cluster.zoneNames.isEmpty && self.cluster.nodeComponents[member.name] != nil {
            try self.add("kill @node:\(member.name)", .member, "The node of \(member.name) crashes")
        }
        if self.cluster.zoneNames.isEmpty, !self.cluster.nodeComponents.isEmpty, canCutNodes,
            self.hasLeader
        {
            try self.add("blackhole @node:leader", .member, "The leader's node loses its network")
        }
    }

    /// A ladder of sync times, whose top is well above the election timeout.
    private mutating func addSlowDisks() throws {
        let base = min(self.cluster.electionTimeout, .seconds(1))
        let election = self.cluster.electionTimeout
        let ladder =
            [base / 10, base * 3 / 10, base] + (election > base ? [election] : []) + [election * 3]
        let obstacle = self.cluster.skipsSyncs ? "with unsafe-no-fsync the members never sync" : nil
        let roles = [
            (AssessedStep.Topic.leaderDisk, "@leader", "The leader's", 1),
            (.followerDisk, "@follower", "A follower's", 2),
        ]
        let everyMember = (AssessedStep.Topic.allDisks, "@all", "All members'", 1)
        for (topic, target, owner, votersMin) in self.hasLeader ? roles : [everyMember] {
            for time in ladder where time > .zero {
                try self.add(
                    "slow-disk \(target) \(SpanText.print(time.nanoseconds))",
                    topic,
                    "\(owner) syncs take \(SpanText.rounded(time.nanoseconds)) longer",
                    syncTime: time + (self.cluster.syncTime ?? .zero),
                    votersMin: votersMin,
                    obstacle: obstacle
                )
            }
        }
    }

    private mutating func addUpgrade(to target: MemberStore) throws {
        let origin = self.cluster.stores[0]
        let reported = self.cluster.reportedStores[0]
        let old = StoreName.text(reported.recordedName)
        let new = StoreName.text(target.recordedName, short: true)
        let (from, to) = (
            MinorVersion(reported.version)?.minor ?? 0, MinorVersion(target.version)?.minor ?? 0
        )
        // ternd joins a cluster under the version that it finds, but at least 3.5.
        let isEmulated = target.kind.has(.emulatesOlderVersions)
        guard target != origin, isEmulated || (from...from + 1).contains(to) else {
            let rule =
                target == origin
                ? "choose another release" : "an upgrade keeps the minor version or adds one"
            throw UnfitExperiment(
                description: (["--upgrade-to: the copy cannot go from \(old) to \(new); \(rule)."]
                    + self.cluster.differences.map(\.sentence))
                    .joined(separator: " ")
            )
        }
        let objection = try self.cluster.localMembers.lazy.compactMap(target.objection(to:)).first
        let obstacle = objection.map { "\(new) rejects the cluster's flags (\($0))" }
        // Two members cannot spare one, and the lab would refuse to stop it.
        let force = self.cluster.voters.count < 3 ? " --force" : ""
        try self.add(
            "upgrade @all\(force)",
            .upgrade,
            "The members go from \(old) to \(new)",
            store: target,
            obstacle: obstacle
        )
        let needsProcedure = (isEmulated ? max(from, 5) : to) > from
        try self.add(
            needsProcedure ? "downgrade\(force)" : "upgrade @all\(force)",
            .downgrade,
            "The members go back from \(new) to \(old)",
            store: origin,
            obstacle: obstacle
                ?? (needsProcedure && from < 5
                    ? "the way back to etcd 3.\(from) is the restore of a backup" : nil)
        )
    }
}
