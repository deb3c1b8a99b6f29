import Basics
import Chaos
import ClusterModel
import Clusters
import Faults
import Histories
import LabPlatform
import Launchers

/// Performs the steps of operations on the first service of a system, with the commands of the cluster file.
struct ServiceAdmin: MemberProcedures {
    /// The time for which a process must last where its readiness is unknown or in doubt.
    static let settling = Duration.seconds(2)
    /// The time in which a leader that has just started is polled, and reports its role.
    private static let firstRoleLimit = Duration.seconds(3)

    let admin: ClusterAdmin
    let hasLearners = false

    var cluster: ResolvedCluster { self.admin.clients.access.cluster }
    var maintenance: Maintenance { self.cluster.maintenance ?? Maintenance() }

    private var hasRoles: Bool { !self.cluster.lacks.contains(.leader) }

    func readiness(of member: ResolvedMember) -> Service.Readiness {
        self.cluster.group(of: member)?.service.readiness ?? Service.Readiness()
    }

    func claim(_ member: ResolvedMember) async {
        await self.admin.injector.claim(member.name, for: self.admin.faultID)
    }

    func healthyMembers() async -> [String] {
        let links = await self.admin.injector.reachability(of: self.cluster.replicas.map(\.name))
        let centres = self.hasRoles ? [self.admin.roster.observer.leader.member] : links.awake
        // Without roles, the best connected member stands for the cluster.
        let groups = centres.map { centre in links.awake.filter { links.hear($0, centre) } }
        let connected = groups.max { $0.count < $1.count } ?? []
        let ready = await self.admin.host.snapshots().filter { $0.state == .running }.map(\.member)
        return connected.filter(ready.contains)
    }

    /// The lab cannot read the member list of a system.
    func unlistedMembers(among _: [ResolvedMember], asking _: ResolvedMember) -> [String] { [] }

    func requireLeader() async throws {
        guard self.hasRoles else { return }
        let observer = self.admin.roster.observer
        // A run repeats a refused operation by itself.
        if !self.admin.isOwnedByRun {
            await pollUntil(within: Self.firstRoleLimit) { !observer.leader.member.isEmpty }
        }
        _ = try await self.leader()
    }

    func servingMembers() async -> [String] {
        do { try await self.requireLeader() } catch { return [] }
        return await self.healthyMembers()
    }

    /// The leader; without roles, a healthy member, which is `member` only if there is no other.
    func leader(avoiding member: ResolvedMember? = nil) async throws -> ResolvedMember {
        let name: String?
        if self.hasRoles {
            name = await self.admin.roster.observer.confirmedLeader()
        } else {
            let healthy = await self.healthyMembers()
            name = healthy.first { $0 != member?.name } ?? healthy.first
        }
        guard let name, let leader = self.cluster[name] else {
            throw FaultNotReady(self.hasRoles ? "the system has no leader" : "no member is ready")
        }
        return leader
    }

    func recover(_ member: ResolvedMember) async throws -> String {
        await self.admin.roster.show("waiting until \(member.name) is ready")
        let readiness = self.readiness(of: member)
        var starts = 0
        try await self.admin.retry("get \(member.name) ready", within: readiness.timeout) {
            () -> Void? in
            try await self.admin.startIfDown(member.name, starts: &starts)
            let process = try await self.admin.host.snapshot(of: member.name)
            guard process.state == .running else { return nil }
            if !readiness.hasConditions { try await Task.sleep(for: Self.settling) }
            return try await self.admin.host.snapshot(of: member.name).pid == process.pid ? () : nil
        }
        guard self.seesCatchUp else {
            return readiness.hasConditions ? "is ready" : "runs, without a readiness check"
        }
        try await self.awaitCatchUp(of: member)
        return "has caught up"
    }

    /// Repeats the command while it makes other members the leader, since some systems choose the successor.
    func moveLeader(to member: ResolvedMember) async throws -> ProbeResult {
        var deposed: String?
        var wasRequested = false
        try await self.persist("make \(member.name) the leader") {
            let leader = try await self.leader()
            guard leader.name != member.name else { return }
            if leader.name != deposed {
                wasRequested = true
                try await self.run(.moveLeader, for: member, on: leader)
                deposed = leader.name
            }
            throw FaultNotReady("maintenance.moveLeader succeeded, but \(leader.name) still leads")
        }
        guard wasRequested else { return .skipped(member.name, "was the leader already") }
        return .result(member.name, "reports the role of the leader")
    }

    func upgrade(_ member: ResolvedMember, _ pending: PendingOperation) async throws -> ProbeResult
    {
        let isUpgrade = pending.fault.kind == .upgrade
        var changed = member
        changed.isUpgraded = isUpgrade ? true : nil
        if let program = self.cluster.group(of: changed)?.service.command.first {
            changed.store?.binary = program
        }
        let isHealthy = await self.healthyMembers().contains(member.name)
        let former = isHealthy ? try await self.version(of: member) : nil
        await self.claim(member)
        try await self.admin.host.stop(member.name)
        try await self.admin.roster.update { [changed] in $0.change(member.name) { $0 = changed } }
        let state = try await self.recover(changed)
        guard changed != member else {
            return .skipped(
                member.name,
                "had that command already, so it was only restarted and \(state)"
            )
        }
        let detail =
            "was started with \(isUpgrade ? "maintenance.upgrade" : "its first command") and \(state)"
        guard let version = try await self.version(of: changed) else {
            return .result(
                member.name,
                "\(detail); its version is unknown without maintenance.version"
            )
        }
        guard let former else {
            return .result(member.name, "\(detail), at version \(version)")
        }
        guard version != former else {
            return .result(
                member.name,
                "\(detail), but its version is still \(version)",
                passed: false
            )
        }
        return .result(member.name, "went from version \(former) to \(version) and \(state)")
    }

    /// Nil if the cluster file has no command for it.
    private func version(of member: ResolvedMember) async throws -> String? {
        guard self.maintenance[.version] != nil else { return nil }
        return try await self.persist("get the version of \(member.name)") { () -> String in
            let output = try await self.run(.version, for: member, on: member)
            guard let line = output.split(whereSeparator: \.isNewline).first else {
                throw FaultNotReady("maintenance.version printed nothing")
            }
            return String(line.prefix(200)).escapingControls
        }
    }
}
