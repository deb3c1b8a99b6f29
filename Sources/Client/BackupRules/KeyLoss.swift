/// The keys of an earlier backup that a new snapshot lacks.
struct KeyLoss {
    let entry: BackupSeries.Entry
    let lost: Set<[UInt8]>
    /// The number of the backup's keys that could be lost.
    let keyCount: Int
    /// Whether new keys have replaced fewer than half of the lost ones.
    let isShrinking: Bool

    init(of entry: BackupSeries.Entry, _ content: SnapshotContent, in later: SnapshotContent) {
        // Leases end all the time, so their keys count only in a store that has no permanent ones, and
        // only if it was emptied.
        let lifetime: SnapshotContent.Lifetime =
            content.count(of: .permanent) > 0 ? .permanent : .leased
        let lost = content.keys(lifetime, lostIn: later)
        self.entry = entry
        self.keyCount = content.count(of: lifetime)
        self.isShrinking = 2 * (self.keyCount - later.count(of: lifetime)) > lost.count
        let wasEmptied = lost.count == self.keyCount && self.isShrinking
        self.lost = lifetime == .permanent || wasEmptied ? lost : []
    }

    var isMost: Bool { 2 * self.lost.count > self.keyCount }

    func count(outside keys: Set<[UInt8]>) -> Int { self.lost.count { !keys.contains($0) } }

    /// The number of keys that would be gone by now, if half went evenly over so many backups.
    func turnover(halvingIn backups: Int) -> Double {
        Double(self.keyCount * (self.entry.baselineAge + 1)) / Double(2 * backups)
    }
}
