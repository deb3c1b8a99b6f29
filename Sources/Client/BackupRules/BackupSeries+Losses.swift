extension BackupSeries {
    package static let protectedMax = 4

    /// The losses that one baseline can follow.
    private struct BaselineRule {
        /// A loss that needs more backups to take half of the keys is ordinary turnover.
        let backupsMax: Int
        var needsShrinking = false
    }

    /// One for each baseline.
    ///
    /// There are several, so that an earlier or slower loss does not hide the start of a new one.
    private static let baselineRules = [
        BaselineRule(backupsMax: 10),
        BaselineRule(backupsMax: 100),
        BaselineRule(backupsMax: 100),
        BaselineRule(backupsMax: 10_000, needsShrinking: true),
    ]

    /// Protects the backups that have lost most of their keys, and chooses the next baselines.
    ///
    /// - Parameter losses: Those of the previous backup and of the baselines, newest first.
    /// - Returns: The losses of the backups that it has protected.
    mutating func record(_ losses: [KeyLoss]) -> [KeyLoss] {
        var protected: [KeyLoss] = []
        var covered: Set<[UInt8]> = []
        for loss in losses {
            self.update(loss.entry.name) { $0.baselineAge = 0 }
            guard loss.isMost else { continue }
            // An older backup is worth a place if the newer ones lack over a tenth of its lost keys.
            guard 10 * loss.count(outside: covered) > loss.lost.count else { continue }
            covered.formUnion(loss.lost)
            protected.append(loss)
            self.update(loss.entry.name) { $0.lostKeys = max($0.lostKeys, loss.lost.count) }
        }
        self.chooseBaselines(from: losses.filter { !$0.isMost })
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

    /// Takes the backups that together have the most lost keys beyond ordinary turnover.
    ///
    /// Turnover grows with age, so the backup from the start of a loss wins over one with older values.
    private mutating func chooseBaselines(from losses: [KeyLoss]) {
        var covered: Set<[UInt8]> = []
        for rule in Self.baselineRules {
            var candidates: [(loss: KeyLoss, excess: Double)] = []
            for loss in losses where loss.isShrinking || !rule.needsShrinking {
                let turnover = loss.turnover(halvingIn: rule.backupsMax)
                let gain = loss.count(outside: covered)
                guard gain > 0, Double(loss.lost.count) >= turnover else { continue }
                candidates.append((loss, Double(gain) - turnover))
            }
            guard let best = candidates.max(by: { $0.excess < $1.excess })?.loss else { continue }
            self.update(best.entry.name) { $0.baselineAge = best.entry.baselineAge + 1 }
            covered.formUnion(best.lost)
        }
    }
}
