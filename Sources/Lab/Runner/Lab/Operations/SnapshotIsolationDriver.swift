import Chaos
import Clusters
import EtcdAPI
import EtcdClient
import Faults

/// Isolates members until the others have discarded the Raft log entries that they lack.
actor SnapshotIsolationDriver: FaultDriver {
    /// Entries beyond the threshold, for those that were in flight when the partition began.
    private static let margin: UInt64 = 1_000
    /// The log lines of an installed snapshot: `ternd`, etcd 3.5 and later, and etcd 3.4.
    private static let evidence = [
        "installed snapshot", "applied snapshot", "finished applying incoming snapshot",
    ]

    private let links: LinkFaultDriver
    private let admin: ClusterAdmin
    private var members: [String] = []
    /// The snapshot lines that the members had logged before.
    private var oldLines: Set<String> = []
    private var failure: String?

    init?(_ fault: Fault, admin: ClusterAdmin) {
        guard fault.endsAtSnapshot, let links = LinkFaultDriver(fault, injector: admin.injector)
        else {
            return nil
        }
        self.links = links
        self.admin = admin
    }

    func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.links.check(fault, action)
        self.members = action.isolated
        do {
            try await self.admin.requireHealth(of: self.members)
            let voters = await self.admin.roster.cluster.voters.map(\.name)
            try await self.admin.requireQuorum(of: voters, without: self.members)
        } catch let error as FaultNotReady {
            throw FaultNotReady("\(fault): \(error)")
        }
    }

    func apply(_ fault: ActiveFault) async {
        for member in self.members { self.oldLines.formUnion(await self.snapshotLines(of: member)) }
        await self.links.apply(fault)
    }

    func awaitEnd(of fault: ActiveFault) async throws -> Bool {
        do {
            try await self.fillLog()
        } catch {
            try Task.checkCancellation()
            self.failure = "\(error)"
        }
        return true
    }

    /// Held messages would deliver old entries, so their connections are reset first.
    func undo(_ fault: ActiveFault) async {
        await self.links.reset(fault.action.links)
        await self.links.undo(fault)
    }

    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        var results = await self.links.probe(fault, phase)
        guard phase == .after else { return results }
        for member in self.members {
            let problem = await self.awaitSnapshot(at: member)
            let detail = problem ?? "\(member) installed a snapshot and caught up"
            results.append(
                ProbeResult(
                    phase: .after,
                    name: "snapshot \(member)",
                    passed: problem == nil,
                    detail: detail
                )
            )
        }
        return results
    }

    /// Waits until a member has caught up; returns the problem unless it did so by snapshot.
    private func awaitSnapshot(at name: String) async -> String? {
        if let failure = self.failure { return failure }
        do {
            return try await self.admin.retry("get \(name) to catch up") { () -> String?? in
                guard let member = await self.admin.roster.cluster[name] else { return nil }
                let target = try await self.admin.clients.status(of: self.admin.leader().member)
                    .raftIndex
                guard try await self.admin.clients.status(of: member).raftAppliedIndex >= target
                else { return nil }
                // The line may reach the log after the status shows the snapshot.
                for _ in 0..<40 {
                    if await !self.snapshotLines(of: name).isSubset(of: self.oldLines) {
                        return .some(nil)
                    }
                    try await Task.sleep(for: .milliseconds(50))
                }
                return "\(name) caught up, but its log reports no snapshot"
            }
        } catch {
            return "\(error)"
        }
    }

    private func snapshotLines(of member: String) async -> Set<String> {
        let lines = (try? await self.admin.host.logLines(of: member, last: 2_000)) ?? []
        return Set(lines.filter { line in Self.evidence.contains { line.contains($0) } })
    }

    /// Proposes entries until every other member must have compacted its log past the isolated ones.
    ///
    /// Deleting a key that does not exist takes an entry, but no revision.
    private func fillLog() async throws {
        let admin = self.admin
        let cluster = await admin.roster.cluster
        let distance = cluster.members.map { Self.entriesKept(by: $0, of: cluster) }.max() ?? 0
        func index() async throws -> UInt64 {
            try await admin.retry("reach a leader") {
                try await admin.clients.status(of: admin.leader().member).raftIndex
            }
        }
        let goal = try await index() + distance + Self.margin
        while case let current = try await index(), current < goal {
            try await admin.retry("fill the Raft log") {
                try await Self.propose(min(goal - current, 4_096), through: admin.leader().client)
            }
        }
        // Members compact their logs in the background.
        try await Task.sleep(for: .seconds(1))
    }

    private static func propose(_ count: UInt64, through client: EtcdClient) async throws {
        let request = DeleteRangeRequest(key: Array("\0tern/log-filler".utf8))
        let workers: UInt64 = 64
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<workers {
                group.addTask {
                    for _ in 0...count / workers {
                        _ = try await client.deleteRange(request, timeout: .seconds(2))
                    }
                }
            }
            try await group.waitForAll()
        }
    }

    /// The most entries that a member's Raft log holds: those between two snapshots, and those kept for slow followers.
    private static func entriesKept(
        by member: ResolvedMember,
        of cluster: ResolvedCluster
    ) -> UInt64 {
        func number(_ flags: String...) -> UInt64? {
            flags.lazy.compactMap { member.setting($0).flatMap { UInt64($0) } }.first {
                $0 > 0 && $0 < 1 << 40
            }
        }
        let version = MinorVersion(
            member.setting("compat-version") ?? cluster.store(of: member).version
        )
        let between = number("snapshot-count") ?? (version?.minor ?? 5 >= 6 ? 10_000 : 100_000)
        return between
            + (number("snapshot-catchup-entries", "experimental-snapshot-catchup-entries") ?? 5_000)
    }
}
