/// Judges each run of `snapshot rotate` by the manual, from the true history and the files that are left.
struct BackupOracle {
    struct Violation: Error, CustomStringConvertible {
        let description: String
    }

    private static let protectedMax = 4
    /// The protected backups, four baselines, and three that are about to be deleted.
    private static let extraFilesMax = Self.protectedMax + 7

    /// The store at the time of each backup.
    private(set) var contents: [String: ModelStore] = [:]
    /// The backups of the present series that exist, oldest first.
    private(set) var series: [String] = []
    private var earlierSeries: [String] = []
    private var seriesToken: Int?
    /// For each backup that has lost most of its keys, the largest loss so far.
    private(set) var losses: [String: Int] = [:]
    /// The last backup before each sudden loss, and the size of that loss.
    private var owed: [String: Int] = [:]
    /// Whether a wipe or a restore has come since the last backup.
    var isHistoryBroken = false

    static func require(_ condition: Bool, _ claim: String) throws {
        if !condition { throw Violation(description: "not true: \(claim)") }
    }

    mutating func startSeries() {
        self.earlierSeries += self.series
        for name in self.series { self.forget(name) }
        self.seriesToken = nil
        self.isHistoryBroken = false
    }

    mutating func forget(_ name: String) {
        self.series.removeAll { $0 == name }
        self.losses[name] = nil
        self.owed[name] = nil
    }

    /// `added` are those of the `files` that the run has saved.
    mutating func judge(
        _ result: BackupResult,
        of request: BackupRequest,
        store: ModelStore,
        token: Int,
        files: [String],
        added: [String]
    ) throws {
        try Self.require(result.end != .saved || !added.isEmpty, "a success adds a backup")
        try Self.require(result.end == .killed || result.litter.isEmpty, "no litter is left")
        try Self.require(
            self.isHistoryBroken || result.end != .advisesNewSeries,
            "only a wipe or a restore ends a series"
        )
        for name in self.series {
            guard let old = self.contents[name],
                old.hasLostMost(in: store) || self.losses[name] != nil
            else { continue }
            self.losses[name] = max(self.losses[name] ?? 0, old.keyCount(lostIn: store))
        }
        try Self.require(!result.warnsOfLoss || !self.losses.isEmpty, "a warning has a loss")
        for new in added {
            try Self.require(token == self.seriesToken ?? token, "another cluster is refused")
            try self.compare(store, withPreviousAfter: result)
            self.contents[new] = store
            self.series.append(new)
            self.seriesToken = token
            self.isHistoryBroken = false
        }
        try self.checkRetention(of: files, under: request)
        guard result.end == .saved else { return }
        let limit = request.keep + request.keepDaily + Self.extraFilesMax
        try Self.require(self.series.count <= limit, "the number of files is bounded")
        try Self.require(result.alertFires || self.owed.isEmpty, "a loss fires the alert")
        try Self.require(!result.alertFires || !self.losses.isEmpty, "an alert has a loss")
    }

    /// After the store has lost most of the keys of `start` over several backups.
    func checkGradualLoss(since start: ModelStore, alertFires: Bool) throws {
        let isKept = self.series.contains { name in
            self.contents[name].map { !start.hasLostMost(in: $0) } ?? false
        }
        let hasNoPlace = self.isOutranked(start.permanentKeys.count / 2, among: self.series)
        try Self.require(isKept || hasNoPlace, "a backup has most keys of a gradual loss")
        try Self.require(alertFires, "a gradual loss fires the alert")
    }

    private mutating func compare(
        _ store: ModelStore,
        withPreviousAfter result: BackupResult
    ) throws {
        guard let name = self.series.last, let old = self.contents[name] else { return }
        try Self.require(store.revision >= old.revision, "a lower revision is refused")
        if store.compacted <= old.revision {
            try Self.require(store.keys(at: old.revision) == old.keys, "another history is refused")
        }
        guard old.hasLostMost(in: store) else { return }
        try Self.require(result.warnsOfLoss, "a loss gets a warning")
        self.owed[name] = old.keyCount(lostIn: store)
    }

    private mutating func checkRetention(of files: [String], under request: BackupRequest) throws {
        let days = Dictionary(grouping: self.series) { $0.split(separator: "-")[2].prefix(8) }
        let daily = days.values.compactMap(\.last).sorted().suffix(request.keepDaily)
        for name in self.earlierSeries + self.series.suffix(request.keep) + daily {
            try Self.require(files.contains(name), "\(name) stays")
        }
        for (name, size) in self.owed.sorted(by: <) where !files.contains(name) {
            let isExcused = self.isOutranked(size, among: files)
            try Self.require(isExcused, "\(name), the last backup before a loss, stays")
        }
        for name in self.series where !files.contains(name) { self.forget(name) }
    }

    private func isOutranked(_ size: Int, among files: [String]) -> Bool {
        files.count { self.losses[$0] ?? -1 >= size } >= Self.protectedMax
    }
}
