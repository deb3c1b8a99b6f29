/// The backups that `snapshot rotate` has taken of one history of a cluster, and may delete.
package struct BackupSeries: Sendable {
    package struct Entry: Equatable, Sendable {
        package let name: String
        /// The SHA-256 at the end of the file.
        package let checksum: String
        /// The date in UTC, as in 20270131.
        package let day: Int
        /// For a protected backup, the number of its keys that the store has lost; otherwise 0.
        package var lostKeys = 0
        /// For a baseline, the number of backups since; otherwise 0.
        ///
        /// A baseline is a backup whose keys are disappearing. New backups are compared with it, to
        /// find a gradual loss.
        package var baselineAge = 0
        /// Whether it has a v2 store, which the snapshots of etcd and of `ternd` 0.6.0 omit.
        package var hasV2Data = false

        package init(name: String, checksum: String, day: Int) {
            self.name = name
            self.checksum = checksum
            self.day = day
        }

        var isProtected: Bool { self.lostKeys > 0 }
        var isBaseline: Bool { self.baselineAge > 0 }
    }

    /// The numbers of backups that the user wants.
    package struct Retention: Sendable {
        package let newest: Int
        package let daily: Int

        package init(newest: Int, daily: Int) {
            precondition(newest > 0 && daily >= 0, "keeping \(newest) and \(daily) daily backups")
            self.newest = newest
            self.daily = daily
        }
    }

    package let clusterID: String
    /// The revision of the newest backup, even if its file is gone.
    package var revision: Int64
    /// The evidence of a wipe or a restore.
    ///
    /// Later writes can hide it, so it stays until a snapshot proves that the old history is back.
    package var refusal: String?
    /// In the order of their creation, which no clock affects.
    package var entries: [Entry] = []

    package init(clusterID: String, revision: Int64) {
        self.clusterID = clusterID
        self.revision = revision
    }

    package var protectedEntries: [Entry] { self.entries.filter(\.isProtected) }

    /// The backups with v2 data while the newest one has none, and so cannot replace them.
    package var entriesKeptForV2: [Entry] {
        self.entries.last?.hasV2Data == false ? self.entries.filter(\.hasV2Data) : []
    }

    /// The backups that no rule keeps.
    func surplus(under retention: Retention) -> [Entry] {
        var lastOfDay: [Int: String] = [:]
        for entry in self.entries.reversed() where lastOfDay[entry.day] == nil {
            if lastOfDay.count < retention.daily { lastOfDay[entry.day] = entry.name }
        }
        let keptForV2 = Set(self.entriesKeptForV2.map(\.name))
        return self.entries.dropLast(retention.newest).filter {
            !$0.isProtected && !$0.isBaseline && lastOfDay[$0.day] != $0.name
                && !keptForV2.contains($0.name)
        }
    }

    mutating func update(_ name: String, _ change: (inout Entry) -> Void) {
        guard let index = self.entries.lastIndex(where: { $0.name == name }) else { return }
        change(&self.entries[index])
    }
}
