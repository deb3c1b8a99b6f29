/// Adds a verified snapshot to a series, and then deletes the backups that no rule keeps.
///
/// The order of the steps is record, file, link, deletions. A kill between any two leaves the link on a
/// verified backup, and no backup outside the record.
package struct BackupRotation {
    typealias Snapshot = (entry: BackupSeries.Entry, content: SnapshotContent)

    let environment: any BackupEnvironment
    private let retention: BackupSeries.Retention
    /// Nil before the first backup.
    let series: BackupSeries?
    /// The newest intact backup.
    let previous: Snapshot?

    /// Returns the series with the new backup as its last entry.
    package static func run(
        in environment: any BackupEnvironment,
        keeping retention: BackupSeries.Retention
    ) async throws -> BackupSeries {
        do {
            return try await Self(environment, retention).backUp()
        } catch {
            // After the user has lowered the number of backups, their deletion makes room.
            guard environment.isDiskFull(error), try Self(environment, retention).makeRoom() else {
                throw error
            }
            return try await Self(environment, retention).backUp()
        }
    }

    private init(_ environment: any BackupEnvironment, _ retention: BackupSeries.Retention) throws {
        var series = try environment.readSeries()
        var previous: Snapshot?
        while previous == nil, let entry = series?.entries.last {
            previous = environment.content(of: entry).map { (entry, $0) }
            if previous == nil { series?.entries.removeLast() }
        }
        if let entry = previous?.entry, environment.latest != entry.name {
            // This matters only if the run fails, and then its own error is the one to report.
            try? environment.markLatest(entry)
        }
        self.environment = environment
        self.retention = retention
        self.series = series
        self.previous = previous
    }

    private func backUp() async throws -> BackupSeries {
        let (clusterID, snapshot) = try await self.fetch(from: self.environment.poll())
        var series = self.series ?? BackupSeries(clusterID: clusterID, revision: 1)
        let released = self.protectLosses(in: snapshot.content, of: &series)
        series.revision = snapshot.content.revision
        series.refusal = nil
        series.entries.append(snapshot.entry)
        try self.environment.write(series)
        try self.environment.commit(snapshot.entry)
        try self.environment.markLatest(snapshot.entry)
        // A released backup stays for one more run, so that the user can act on the warning.
        try self.delete(
            series.surplus(under: self.retention).filter { !released.contains($0.name) }
        )
        return series
    }

    /// Returns the names of the backups for whose protection there is no place.
    private func protectLosses(in new: SnapshotContent, of series: inout BackupSeries) -> [String] {
        guard let previous = self.previous else {
            if self.series != nil { self.environment.warn(.nothingToCompare) }
            return []
        }
        let baselines = series.entries.dropLast().filter(\.isBaseline)
        var losses = [KeyLoss(of: previous.entry, previous.content, in: new)]
        losses += self.measure(baselines.reversed(), against: new, in: &series)
        let found = series.record(losses)
        if series.protectedEntries.count > BackupSeries.protectedMax {
            // A gradual loss may have grown since its backup was protected.
            for loss in self.measure(series.protectedEntries, against: new, in: &series) {
                series.update(loss.entry.name) { $0.lostKeys = max($0.lostKeys, loss.lost.count) }
            }
        }
        let released = series.limitProtection().map(\.name)
        for loss in found {
            let warning = BackupWarning.keysLost(
                name: loss.entry.name,
                lost: loss.lost.count,
                total: loss.keyCount,
                isProtected: !released.contains(loss.entry.name)
            )
            self.environment.warn(warning)
        }
        for name in released { self.environment.warn(.protectionEnded(name: name)) }
        return released
    }

    /// Damaged backups leave the series.
    private func measure(
        _ entries: [BackupSeries.Entry],
        against new: SnapshotContent,
        in series: inout BackupSeries
    ) -> [KeyLoss] {
        var losses: [KeyLoss] = []
        for entry in entries {
            if let content = self.environment.content(of: entry) {
                losses.append(KeyLoss(of: entry, content, in: new))
            } else {
                series.entries.removeAll { $0.name == entry.name }
            }
        }
        return losses
    }

    /// Returns whether there was a backup to delete.
    private func makeRoom() throws -> Bool {
        let latest = self.environment.latest
        let surplus = self.series?.surplus(under: self.retention).filter { $0.name != latest } ?? []
        try self.delete(surplus)
        return !surplus.isEmpty
    }

    /// One file that cannot be deleted does not keep the others.
    ///
    /// The next run drops their entries.
    private func delete(_ entries: [BackupSeries.Entry]) throws {
        let results = entries.map { entry in Result { try self.environment.delete(entry) } }
        for result in results { try result.get() }
    }
}
