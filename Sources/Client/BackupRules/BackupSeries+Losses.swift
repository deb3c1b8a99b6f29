/// The keys of an earlier backup that a new snapshot lacks.
struct KeyLoss {
    let entry: BackupSeries.Entry
    let lost: Set<[UInt8]>
    let keyCount: Int

    init(of entry: BackupSeries.Entry, _ content: SnapshotContent, in later: SnapshotContent) {
        self.entry = entry
        self.lost = content.keys(lostIn: later)
        self.keyCount = content.permanentKeyCount
    }

    var isMost: Bool { 2 * self.lost.count > self.keyCount }

    /// Whether half of the keys will be gone within 100 backups; anything slower is ordinary turnover.
    var isFast: Bool { 200 * self.lost.count >= self.keyCount * (self.entry.baselineAge + 1) }
}

extension BackupSeries {
    package static let protectedMax = 4
    private static let baselinesMax = 2

    /// Protects the backups that have lost most of their keys, and chooses the next baselines.
    ///
    /// - Parameter losses: Those of the previous backup and of the baselines, newest first.
    /// - Returns: The losses of the backups that it has protected.
    mutating func record(_ losses: [KeyLoss]) -> [KeyLoss] {
        var protected: [KeyLoss] = []
        for loss in losses {
            self.update(loss.entry.name) { $0.baselineAge = 0 }
            guard loss.isMost else { continue }
            // A second file for the same loss has to be worth its place: a tenth more keys.
            if let newer = protected.last, 10 * loss.lost.count <= 11 * newer.lost.count {
                continue
            }
            protected.append(loss)
            self.update(loss.entry.name) { $0.lostKeys = max($0.lostKeys, loss.lost.count) }
        }
        self.chooseBaselines(from: losses.filter { !$0.isMost && $0.isFast })
        return protected
    }

    /// Ends the protection of the smallest losses beyond the limit, and returns their backups.
    ///
    /// Of equal losses the earlier stays, since the later one may be of the keys that replaced it.
    mutating func limitProtection() -> [Entry] {
        let ranked = self.protectedEntries.sorted { $0.lostKeys > $1.lostKeys }
        let released = Array(ranked.dropFirst(Self.protectedMax))
        for entry in released { self.update(entry.name) { $0.lostKeys = 0 } }
        return released
    }

    /// Takes the backups that together have the most lost keys, so that an old deletion hides no new one.
    private mutating func chooseBaselines(from losses: [KeyLoss]) {
        var covered: Set<[UInt8]> = []
        for _ in 0..<Self.baselinesMax {
            let gains = losses.map { loss in loss.lost.count { !covered.contains($0) } }
            guard let gain = gains.max(), gain > 0, let best = gains.firstIndex(of: gain) else {
                return
            }
            let entry = losses[best].entry
            self.update(entry.name) { $0.baselineAge = entry.baselineAge + 1 }
            covered.formUnion(losses[best].lost)
        }
    }
}
