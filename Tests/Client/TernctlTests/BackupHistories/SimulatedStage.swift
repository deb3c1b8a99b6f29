import BackupRules
import Basics

/// The rules of `snapshot rotate` with members and files in memory.
final class SimulatedStage: BackupStage {
    private enum Stop: Error { case killed, diskFull }

    let spansDays = true
    private var random: SeededRandom
    private var store = ModelStore()
    private var token = 0
    private var members: [MemberCondition] = []
    private var files: [String: ModelStore] = [:]
    private var truncated: Set<String> = []
    private var series: BackupSeries?
    private(set) var latest: String?
    private var incoming: ModelStore?
    private var downloads = 0
    private var request = BackupRequest(members: [], keep: 1, keepDaily: 0, accident: nil)
    private var result = BackupResult()
    private var steps = 0
    /// A member that answers reads, but sends no snapshot.
    private var hungDisk: Int?

    init(seed: Int) {
        self.random = SeededRandom(seed: ~UInt64(seed))
    }

    func startCluster(size: Int, token: Int, from backup: String?) {
        self.members = Array(repeating: .healthy, count: size)
        self.token = token
        self.store = backup.flatMap { self.files[$0] } ?? ModelStore()
    }

    func apply(_ change: ModelStore.Change, as revision: Int64) { self.store.apply(change) }
    func compact(at revision: Int64) { self.store.compacted = revision }
    func setMembers(_ conditions: [MemberCondition]) { self.members = conditions }
    func backups() -> [String] { self.files.keys.sorted() }
    func backup(_ name: String, isOf store: ModelStore) -> Bool {
        self.files[name]?.keys == store.keys
    }
    func truncate(_ name: String) { self.truncated.insert(name) }

    func remove(_ name: String) {
        if name == "series.json" { self.series = nil }
        self.files[name] = nil
    }

    func backUp(_ request: BackupRequest) async throws -> BackupResult {
        self.request = request
        self.result = BackupResult()
        self.steps = 0
        let mayHang = self.members.count > 1 && self.members.allSatisfy { $0 == .healthy }
        self.hungDisk = mayHang ? self.random.below(8) : nil
        let retention = BackupSeries.Retention(newest: request.keep, daily: request.keepDaily)
        do {
            let series = try await BackupRotation.run(in: self, keeping: retention)
            self.result.end = .saved
            self.result.alertFires = !series.protectedEntries.isEmpty
        } catch let stop as Stop {
            self.result.end = stop == .killed ? .killed : .failed
        } catch let refusal as BackupRefusal {
            switch refusal {
            case .noSource(_, let survivor): self.result.survivor = survivor.flatMap { Int($0) }
            case .disagreement: self.result.end = .advisesOtherEndpoints
            case .otherHistory: self.result.end = .advisesNewSeries
            }
        }
        return self.result
    }

    /// Comes before each change of the directory; after a kill, none takes effect.
    private func step(needsRoom: Bool = true) throws {
        self.steps += 1
        switch self.request.accident {
        case .kill(let step) where self.steps > step: throw Stop.killed
        case .fullDisk(let step) where self.steps > step && needsRoom: throw Stop.diskFull
        default: break
        }
    }

    private func store(of member: Int) -> ModelStore {
        guard self.members[member] != .healthy else { return self.store }
        var store = self.members[member] == .copiedStray ? self.store : ModelStore()
        // Some strays pass the cluster's revision, and compact the evidence away.
        let writes = member.isMultiple(of: 2) ? 1 : self.store.revision
        for _ in 0..<writes {
            store.apply(ModelStore.Change(puts: ["/app/heartbeat"], deletions: [], value: 0))
        }
        store.compacted = store.revision
        return store
    }

    private static func lifetime(of key: String) -> SnapshotContent.Lifetime {
        if key.hasPrefix(ModelStore.leasedPrefix) { return .leased }
        return ModelStore.isEvent(key) ? .short : .permanent
    }

    private func content(of store: ModelStore) throws -> SnapshotContent {
        try SnapshotContent(revision: store.revision, compactRevision: store.compacted) {
            revision in
            precondition(revision >= store.compacted, "revision \(revision) is compacted")
            var keys: SnapshotContent.Keys = [:]
            for (key, value) in store.keys(at: revision) {
                keys[Array(key.utf8)] = SnapshotContent.KeyState(
                    createRevision: value.created,
                    modRevision: value.modified,
                    valueHash: UInt32(value.text),
                    lifetime: Self.lifetime(of: key)
                )
            }
            return keys
        }
    }
}

extension SimulatedStage: BackupEnvironment {
    func readSeries() -> BackupSeries? {
        var series = self.series
        series?.entries.removeAll { self.files[$0.name] == nil }
        return series
    }

    func write(_ series: BackupSeries) throws {
        try self.step()
        self.series = series
    }

    func content(of entry: BackupSeries.Entry) -> SnapshotContent? {
        if self.truncated.contains(entry.name) {
            self.result.messages += entry.name
            self.files[entry.name] = nil
        }
        return try? self.files[entry.name].map(self.content)
    }

    func markLatest(_ entry: BackupSeries.Entry) throws {
        try self.step()
        self.latest = entry.name
    }

    func delete(_ entry: BackupSeries.Entry) throws {
        try self.step(needsRoom: false)
        self.files[entry.name] = nil
    }

    func isDiskFull(_ error: any Error) -> Bool { error as? Stop == .diskFull }

    func poll() -> EndpointPoll {
        let listed = self.request.members
        let hasQuorum = 2 * self.members.count { $0 == .healthy } > self.members.count
        var poll = EndpointPoll(endpoints: listed.map(String.init))
        for member in listed where ![.down, .hung].contains(self.members[member]) {
            let isStray = self.members[member] != .healthy
            let peers = isStray ? [member] : Array(self.members.indices)
            poll.answers["\(member)"] = EndpointAnswer(
                endpoint: "\(member)",
                clusterID: isStray && self.random.chance(0.3) ? "other" : "\(self.token)",
                memberID: UInt64(member),
                revision: self.store(of: member).revision,
                memberIDs: Set(peers.map(UInt64.init)),
                memberEndpoints: Set(peers.filter(listed.contains).map(String.init)),
                isCurrent: isStray || hasQuorum
            )
        }
        return poll
    }

    func download(
        from source: EndpointAnswer,
        acceptsSlow: Bool
    ) throws -> (entry: BackupSeries.Entry, content: SnapshotContent) {
        try self.step()
        self.incoming = nil
        guard let member = Int(source.endpoint), member != self.hungDisk else {
            throw SourceFailure("its disk hangs", isSlow: true)
        }
        let store = self.store(of: member)
        self.incoming = store
        self.downloads += 1
        let day = 20_270_000 + self.downloads / 5
        let name = "backup-\(1_000 + self.downloads)-\(day)"
        return (BackupSeries.Entry(name: name, checksum: "", day: day), try self.content(of: store))
    }

    func commit(_ entry: BackupSeries.Entry) throws {
        try self.step()
        self.files[entry.name] = self.incoming
    }

    func warn(_ warning: BackupWarning) {
        guard case .keysLost(let name, let lost, _, _) = warning else { return }
        self.result.warnsOfLoss = true
        self.result.messages += "\(name) lost \(lost); "
    }
}
