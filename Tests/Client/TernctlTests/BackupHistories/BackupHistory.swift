import Basics

/// Draws what happens to a cluster between its backups, and follows the advice of each refusal.
final class BackupHistory {
    private let stage: any BackupStage
    private var random: SeededRandom
    private var oracle = BackupOracle()
    private var store = ModelStore()
    private var members: [MemberCondition]
    private let keep: Int
    private let keepDaily: Int
    private var token = 0
    private var counter = 0
    private var log: [String]

    init(seed: Int, on stage: any BackupStage) {
        var random = SeededRandom(seed: UInt64(seed))
        self.stage = stage
        self.members = Array(repeating: .healthy, count: [1, 3, 3, 5][random.below(4)])
        self.keep = 1 + random.below(3)
        self.keepDaily = random.below(4) == 3 && stage.spansDays ? 3 : 0
        self.random = random
        self.log = ["seed \(seed): \(self.members.count) members, --keep \(self.keep)"]
    }

    func run(steps: Int) async throws {
        do {
            try await self.startCluster(from: nil)
            try await self.change(puts: self.newKeys(20))
            // In some histories the first backup meets faulty members.
            if self.random.chance(0.3) { try await self.backUpWithFaultyMembers() }
            try await self.backUp()
            for _ in 0..<steps { try await self.step() }
        } catch {
            throw BackupOracle.Violation(
                description: (["\(error)"] + self.log).joined(separator: "\n")
            )
        }
    }

    private func step() async throws {
        switch self.random.below(14) {
        case 0, 1: try await self.change(puts: self.newKeys(self.random.below(60)))
        case 2: try await self.change(puts: self.someKeys(percent: 70))
        case 3, 4: try await self.churn()
        case 5: try await self.change(deletions: self.someKeys(percent: self.random.below(130)))
        case 6:
            let old = self.someKeys(percent: 90)
            try await self.change(puts: self.newKeys(old.count), deletions: old)
        case 7:
            let old = self.someKeys(percent: 90)
            try await self.change(deletions: old)
            try await self.change(puts: old)
        case 8: try await self.loseGradually()
        case 9: try await self.wipe()
        case 10: try await self.restore()
        case 11: try await self.truncateLatest()
        case 12: try await self.acknowledgeLosses()
        default: break
        }
        if self.random.chance(0.4) { try await self.compact() }
        switch self.random.below(8) {
        case 0, 1, 2: try await self.backUpWithFaultyMembers()
        case 3: try await self.backUp(accident: .kill(self.random.below(8)))
        case 4: try await self.backUp(accident: .fullDisk(self.random.below(4)))
        default: try await self.backUp()
        }
    }

    private func newKeys(_ count: Int, prefix: String = "/app/") -> [String] {
        self.counter += 1
        return (0..<count).map { "\(prefix)\(self.counter)-\($0)" }
    }

    private func someKeys(percent: Int) -> [String] {
        let keys = self.store.permanentKeys.shuffled(using: &self.random)
        return Array(keys.prefix(keys.count * percent / 100))
    }

    private func change(puts: [String] = [], deletions: [String] = []) async throws {
        self.counter += 1
        let change = ModelStore.Change(puts: puts, deletions: deletions, value: self.counter)
        self.store.apply(change)
        self.log.append("put \(puts.count) (\(puts.first ?? "")) and delete \(deletions.count)")
        try await self.stage.apply(change, as: self.store.revision)
    }

    private func compact() async throws {
        guard self.store.revision > max(1, self.store.compacted) else { return }
        self.log.append("compact")
        self.store.compacted = self.store.revision
        try await self.stage.compact(at: self.store.revision)
    }

    /// Replaces all events, which are often most of the keys.
    private func churn() async throws {
        let prefix = self.random.chance(0.5) ? ModelStore.leasedPrefix : "/registry/events/"
        let old = self.store.keys.keys.filter { ModelStore.isEvent($0) && $0 != ModelStore.stepKey }
        try await self.change(
            puts: self.newKeys(self.random.below(80), prefix: prefix),
            deletions: old.sorted()
        )
    }

    /// Deletes or replaces two thirds of the keys, a few before each backup.
    private func loseGradually() async throws {
        try await self.change(puts: self.newKeys(20))
        try await self.backUp()
        let start = self.store
        var doomed = self.someKeys(percent: 67)[...]
        let count = 1 + doomed.count / (3 + self.random.below(6))
        let isReplaced = self.random.chance(0.5)
        var result = BackupResult()
        while !doomed.isEmpty {
            try await self.change(
                puts: self.newKeys(isReplaced ? count : 0),
                deletions: Array(doomed.prefix(count))
            )
            doomed = doomed.dropFirst(count)
            result = try await self.backUp()
        }
        try self.oracle.checkGradualLoss(since: start, alertFires: result.alertFires)
    }

    private func startCluster(from backup: String?) async throws {
        self.log.append("start with token \(self.token) from \(backup ?? "nothing")")
        self.store = backup.flatMap { self.oracle.contents[$0] } ?? ModelStore()
        try await self.stage.startCluster(size: self.members.count, token: self.token, from: backup)
        if backup == nil { try await self.change(puts: ["/app/heartbeat"]) }
    }

    private func wipe() async throws {
        let revision = self.store.revision
        self.oracle.isHistoryBroken = true
        try await self.startCluster(from: nil)
        guard self.random.chance(0.6) else { return }
        while self.store.revision <= revision { try await self.change(puts: ["/app/heartbeat"]) }
    }

    private func restore() async throws {
        guard let backup = self.oracle.series.randomElement(using: &self.random) else { return }
        self.token += self.random.below(2)
        self.oracle.isHistoryBroken = true
        try await self.startCluster(from: backup)
    }

    private func truncateLatest() async throws {
        // The backup before it then has the same history.
        try await self.backUp()
        try await self.backUp()
        guard self.keep > 1, let name = self.oracle.series.last else { return }
        self.log.append("truncate \(name)")
        try await self.stage.truncate(name)
        self.oracle.forget(name)
        let messages = try await self.backUp().messages
        try BackupOracle.require(messages.contains(name), "a damaged backup is named")
        try BackupOracle.require(!self.stage.backups().contains(name), "it is no backup any more")
    }

    private func acknowledgeLosses() async throws {
        try await self.backUp()
        for name in self.oracle.losses.keys.sorted() {
            self.log.append("remove \(name)")
            try self.stage.remove(name)
            self.oracle.forget(name)
        }
    }

    private var healthy: [Int] { self.members.indices.filter { self.members[$0] == .healthy } }
    private var hasQuorum: Bool { 2 * self.healthy.count > self.members.count }

    private func backUpWithFaultyMembers() async throws {
        let size = self.members.count
        let count = 1 + self.random.below(self.random.chance(0.7) ? max(1, size / 2) : size)
        // A lone member that starts empty is a wipe, and a copy after a lost quorum is the recovery.
        var faults: [MemberCondition] = [.down, .hung]
        if size > 1 { faults += [.emptyStray, .emptyStray] }
        if 2 * count < size { faults.append(.copiedStray) }
        for index in self.members.indices.shuffled(using: &self.random).prefix(count) {
            self.members[index] = faults[self.random.below(faults.count)]
        }
        try await self.stage.setMembers(self.members)
        try await self.backUp()
        self.members = Array(repeating: .healthy, count: size)
        try await self.stage.setMembers(self.members)
    }

    @discardableResult
    private func backUp(accident: BackupRequest.Accident? = nil) async throws -> BackupResult {
        var listed = self.members.indices.shuffled(using: &self.random)
        var result = try await self.rotate(listed, accident: accident)
        if result.end == .advisesOtherEndpoints, self.hasQuorum {
            try BackupOracle.require(self.oracle.isHistoryBroken, "a minority stops no backup")
            listed = self.healthy
            result = try await self.rotate(listed, accident: nil)
        }
        if result.end == .advisesNewSeries {
            try self.stage.remove("series.json")
            self.oracle.startSeries()
            result = try await self.rotate(listed, accident: nil)
            try BackupOracle.require(result.end == .saved, "a new series starts")
        }
        if accident == nil, self.hasQuorum {
            try BackupOracle.require(result.end == .saved, "a cluster with a quorum is backed up")
        }
        return result
    }

    private func rotate(
        _ listed: [Int],
        accident: BackupRequest.Accident?
    ) async throws -> BackupResult {
        let request = BackupRequest(
            members: listed,
            keep: self.keep,
            keepDaily: self.keepDaily,
            accident: accident
        )
        let before = try self.stage.backups()
        let result = try await self.stage.backUp(request)
        let files = try self.stage.backups()
        let conditions = listed.map { "\(self.members[$0])" }.joined(separator: ",")
        self.log.append("back up \(conditions): \(result.end) \(result.messages)")
        let added = files.filter { !before.contains($0) }
        for name in added {
            let isReal = try await self.stage.backup(name, isOf: self.store)
            try BackupOracle.require(isReal, "\(name) has the cluster's present data")
        }
        if let survivor = result.survivor {
            try BackupOracle.require(self.healthy.contains(survivor), "the advice names no stray")
        }
        let latest = self.stage.latest ?? ""
        try BackupOracle.require(files.isEmpty || files.contains(latest), "latest.db is a backup")
        try BackupOracle.require(result.end != .saved || latest == files.last, "it is the newest")
        try self.oracle.judge(
            result,
            of: request,
            store: self.store,
            token: self.token,
            files: files,
            added: added
        )
        return result
    }
}
