import Launchers
import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import LabPlatform

/// Isolates members until the others have discarded the Raft log entries that they lack.
actor SnapshotIsolationDriver: FaultDriver {
    /// Entries beyond the threshold, for those that were in flight when the partition began.
    private static let margin: UInt64 = 1_000
    /// What etcd logs instead of compacting, from the sending of a snapshot until 30 s after its delivery.
    private static let skippedCompaction = "skip compaction since there is an inflight snapshot"
    /// Skipping that lasts longer is due to a snapshot that waits for the partition to heal.
    private static let skippingMax = Duration.seconds(45)

    private let links: any LinkDriver
    private let admin: ClusterAdmin
    private var members: [String] = []
    /// The snapshot lines that the members had logged before.
    private var oldLines: Set<String> = []
    private var failure: String?

    init?(links: (any LinkDriver)?, admin: ClusterAdmin) {
        guard let links else { return nil }
        self.links = links
        self.admin = admin
    }

    func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.links.check(fault, action)
        self.members = action.isolated
        for member in await self.admin.roster.cluster.members where !Self.logsSnapshots(member) {
            throw ControlError(
                "\(fault): the lab finds snapshots in the members' output, so \(member.name) needs"
                    + " log-level info or debug, and log-outputs stderr or stdout",
                exitCode: 64
            )
        }
        do {
            try await self.admin.requireHealth(of: self.members)
            try await self.admin.requireQuorum(without: self.members)
        } catch let error as FaultNotReady {
            throw FaultNotReady("\(fault): \(error)")
        }
    }

    private static func logsSnapshots(_ member: ResolvedMember) -> Bool {
        ["info", "debug"].contains(member.setting("log-level")?.lowercased() ?? "info")
            && member.logsToOutput
    }

    func apply(_ fault: ActiveFault) async throws {
        for member in self.members { self.oldLines.formUnion(await self.snapshotLines(of: member)) }
        try await self.links.apply(fault)
    }

    func recheck(_ fault: ActiveFault) async -> [String] {
        await self.links.recheck(fault)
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
    func undo(_ fault: ActiveFault) async throws {
        _ = try? await self.links.reset(fault.action.links)
        try await self.links.undo(fault)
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
                let (leader, client) = try await self.admin.leader()
                let target = try await self.admin.clients.status(of: leader).raftIndex
                // etcd 3.4 reports its old index until it has applied an entry after the snapshot.
                _ = try await client.deleteRange(ClusterAdmin.filler, timeout: .seconds(2))
                let applied = try await self.admin.clients.status(of: member).raftAppliedIndex
                guard applied >= target else {
                    throw FaultNotReady("it has applied index \(applied) of \(target)")
                }
                // The line may reach the log after the status shows the snapshot.
                if await pollUntil(
                    within: .seconds(2),
                    every: .milliseconds(50),
                    { await !self.snapshotLines(of: name).isSubset(of: self.oldLines) }
                ) {
                    return .some(nil)
                }
                return "\(name) caught up, but its log reports no snapshot"
            }
        } catch {
            return "\(error)"
        }
    }

    private func snapshotLines(of member: String) async -> Set<String> {
        await self.logLines(of: [member], containing: MemberOutput.snapshotMarks)
    }

    private func logLines(of members: [String], containing phrases: [String]) async -> Set<String> {
        var found: Set<String> = []
        for member in members {
            let lines = (try? await self.admin.host.logLines(of: member, last: 2_000)) ?? []
            found.formUnion(lines.filter { line in phrases.contains { line.contains($0) } })
        }
        return found
    }

    /// Proposes entries until every other member must have compacted its log past the isolated ones.
    ///
    /// An etcd member that has just sent a snapshot skips its compactions. The filling then goes on, one
    /// snapshot interval at a time, until an interval passes in which no member skips one.
    private func fillLog() async throws {
        let cluster = await self.admin.roster.cluster
        let retentions = cluster.members.map { LogRetention(of: $0, in: cluster) }
        let others = cluster.members.map(\.name).filter { !self.members.contains($0) }
        /// Returns whether a member skipped a compaction meanwhile.
        func fill(_ count: UInt64?) async throws -> Bool {
            let before = await self.logLines(of: others, containing: [Self.skippedCompaction])
            try await self.advanceLog(by: count ?? 0)
            // Members compact their logs in the background.
            try await Task.sleep(for: .seconds(1))
            return await !self.logLines(of: others, containing: [Self.skippedCompaction])
                .isSubset(of: before)
        }
        var isSkipping = try await fill(retentions.map { $0.entriesMax + Self.margin }.max())
        let deadline = ContinuousClock.now + Self.skippingMax
        while isSkipping, ContinuousClock.now < deadline {
            isSkipping = try await fill(retentions.map { $0.interval + 1 }.max())
        }
    }

    /// Appends at least so many entries.
    private func advanceLog(by count: UInt64) async throws {
        let admin = self.admin
        func index() async throws -> UInt64 {
            try await admin.retry("reach a leader") {
                try await admin.clients.status(of: admin.leader().member).raftIndex
            }
        }
        let goal = try await index() + count
        while case let current = try await index(), current < goal {
            try await admin.retry("fill the Raft log") {
                try await Self.propose(min(goal - current, 4_096), through: admin.leader().client)
            }
        }
    }

    private static func propose(_ count: UInt64, through client: EtcdClient) async throws {
        let workers: UInt64 = 64
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<workers {
                group.addTask {
                    for _ in 0...count / workers {
                        _ = try await client.deleteRange(ClusterAdmin.filler, timeout: .seconds(2))
                    }
                }
            }
            try await group.waitForAll()
        }
    }
}

/// How much of its Raft log a member keeps.
private struct LogRetention {
    /// The entries between two snapshots.
    let interval: UInt64
    /// The most entries in the log: those of an interval, and those kept for slow followers.
    let entriesMax: UInt64

    init(of member: ResolvedMember, in cluster: ResolvedCluster) {
        func number(_ flags: String...) -> UInt64? {
            flags.lazy.compactMap { member.setting($0).flatMap { UInt64($0) } }.first {
                $0 > 0 && $0 < 1 << 40
            }
        }
        let version = MinorVersion(
            member.setting("compat-version") ?? cluster.store(of: member).version
        )
        self.interval = number("snapshot-count") ?? (version?.minor ?? 5 >= 6 ? 10_000 : 100_000)
        let kept = number("snapshot-catchup-entries", "experimental-snapshot-catchup-entries")
        self.entriesMax = self.interval + (kept ?? 5_000)
    }
}
