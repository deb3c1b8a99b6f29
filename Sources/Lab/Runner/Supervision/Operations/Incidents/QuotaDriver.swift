import Clusters
import Launchers
import YAMLFiles
import Chaos
import ClusterModel
import EtcdAPI
import EtcdClient
import Faults
import Platform

/// Fills the backend with old revisions of one key, and recovers as etcd's manual prescribes.
actor QuotaDriver: FaultDriver {
    private static let key = Array("/tern-quota-filler".utf8)

    private let admin: ClusterAdmin
    private var recovery: [ProbeResult] = []

    init(admin: ClusterAdmin) {
        self.admin = admin
    }

    func check(_ fault: Fault, _ action: FaultAction) async throws {
        let cluster = await self.admin.roster.cluster
        guard cluster.quota < 1 << 40 else {
            throw ControlError(
                "\(fault): the cluster has no quota; set the flag quota-backend-bytes",
                exitCode: 64
            )
        }
        guard cluster.voters == cluster.members else {
            throw FaultNotReady("\(fault): a learner cannot be defragmented; promote it first")
        }
        guard await !self.admin.injector.activeRecords.contains(where: { $0.fault == fault }) else {
            throw FaultNotReady("\(fault): it is already active")
        }
        // Every byte is also in the WAL.
        try cluster.requireSpace(
            2 * cluster.members.count * (cluster.quota - self.admin.databaseBytes),
            for: "\(fault)"
        )
        try await self.admin.requireLeader()
    }

    func apply(_ fault: ActiveFault) async throws {
        let cluster = await self.admin.roster.cluster
        let limit =
            cluster.members.compactMap { $0.setting("max-request-bytes").flatMap { Int($0) } }.min()
            ?? .max
        let size = max(1, min(256 << 10, limit / 2, cluster.quota / 64))
        try Files.writeAtomically([], to: self.admin.roster.directory.quotaAlarmPath)
        // The bound is for a store that ignores its quota, which the probe then reports.
        for _ in 0...(2 * cluster.quota + 64 << 20) / size {
            await self.admin.roster.show(
                "the database has \(Quantity.text(ofBytes: self.admin.databaseBytes)) of \(Quantity.text(ofBytes: cluster.quota))"
            )
            guard try await self.accepts(size) else { break }
        }
        await self.admin.roster.show(nil)
    }

    /// Writes the key; false if the store has no space.
    private func accepts(_ size: Int) async throws -> Bool {
        try await self.admin.retry("write") { [admin] in
            do {
                _ = try await admin.leader().client.put(
                    PutRequest(key: Self.key, value: Array(repeating: 120, count: size)),
                    timeout: .seconds(10)
                )
                return true
            } catch let error as EtcdClientError where error.etcdError == .noSpace { return false }
        }
    }

    private func deleteKey() async throws {
        _ = try await self.admin.retry("delete the filler") { [admin] in
            try await admin.leader().client.deleteRange(
                DeleteRangeRequest(key: Self.key),
                timeout: .seconds(10)
            )
        }
    }

    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        var result = ProbeResult(phase: phase, name: "quota", passed: false)
        do {
            let isAccepted = try await self.accepts(1)
            if phase == .after { try await self.deleteKey() }
            result.passed = isAccepted == (phase != .during)
            result.detail =
                isAccepted ? "a write succeeded" : "a write failed with \"database space exceeded\""
        } catch { result.detail = "\(error)" }
        return self.recovery + [result]
    }

    func recheck(_ fault: ActiveFault) -> [String] {
        let answers = self.admin.roster.observer.observations.filter(\.isReachable)
        return answers.isEmpty || answers.contains { $0.alarms != nil }
            ? [] : ["the alarm was disarmed outside the lab"]
    }

    func awaitEnd(of fault: ActiveFault) -> Bool { false }

    func undo(_ fault: ActiveFault) async throws { try await self.recover() }

    /// Without an alarm, the user has recovered in another way, and the history is not compacted.
    func resumeRecovery() async throws {
        let admin = self.admin
        try await self.deleteKey()
        let isFull = try await admin.retry("read the alarms") { () -> Bool? in
            try await admin.leader().client.alarm(AlarmRequest(action: .get)).alarms.contains {
                $0.alarm == .noSpace
            }
        }
        if isFull {
            try await self.recover()
        } else {
            try Files.remove(admin.roster.directory.quotaAlarmPath)
        }
    }

    private func recover() async throws {
        let admin = self.admin
        defer { Task { await admin.roster.show(nil) } }
        try await self.deleteKey()
        var steps = [try await admin.compact(upTo: nil)]
        let cluster = await admin.roster.cluster
        for member in cluster.voters {
            // Only the leader is known to have finished the compaction.
            steps.append(
                try await admin.retry("shrink the backend of \(member.name)") {
                    () -> ProbeResult? in
                    let before = try await admin.clients.status(of: member).dbSize
                    let result = try await admin.defragment(member)
                    return try await admin.clients.status(of: member).dbSize
                        < min(before + 1, Int64(cluster.quota - cluster.quota / 64)) ? result : nil
                }
            )
        }
        try await admin.retry("disarm the alarm") { () -> Void? in
            let client = try await admin.leader().client
            let alarms = try await client.alarm(AlarmRequest(action: .get)).alarms.filter {
                $0.alarm == .noSpace
            }
            for alarm in alarms {
                _ = try await client.alarm(
                    AlarmRequest(action: .deactivate, memberID: alarm.memberID, alarm: .noSpace)
                )
            }
            return alarms.isEmpty ? () : nil
        }
        try Files.remove(admin.roster.directory.quotaAlarmPath)
        self.recovery = steps.map {
            ProbeResult(phase: .after, name: $0.name, passed: $0.passed, detail: $0.detail)
        }
    }
}
