package import Histories

/// The event `restore`: all members are stopped, and will start from a backup of the same run.
package struct RestoreEvent: RunEvent, Hashable {
    package static let eventName = "restore"

    /// The store revision of the backup.
    package var revision: Int64
    /// The number that `--bump-revision` added to it, or 0.
    package var bump: Int64
    /// Whether `--mark-compacted` compacted the restored store at its bumped revision.
    package var compacted: Bool
    /// When the backup was complete, in nanoseconds on the run's clock.
    ///
    /// A restore reuses revisions, so after the first one only this time identifies the backup's
    /// epoch. Without it, a revision that two epochs reached makes the run inconclusive.
    package var backupTime: Int64?

    package init(revision: Int64, bump: Int64, compacted: Bool, backupTime: Int64?) {
        self.revision = revision
        self.bump = bump
        self.compacted = compacted
        self.backupTime = backupTime
    }

    /// Reads an event; nil if it is of another kind or a field is invalid.
    package init?(_ event: LabEvent) {
        let revisions = 0...Int64.max / 8
        guard event.name == Self.eventName,
            let revision = event["revision"].flatMap(Int64.init), revision >= 1,
            let bump = Int64(event["bump"] ?? "0"),
            revisions.contains(revision), revisions.contains(bump),
            let compacted = ["yes": true, "no": false][event["compacted"] ?? "no"]
        else { return nil }
        let time = event["backupTime"].flatMap(Int64.init)
        self.init(revision: revision, bump: bump, compacted: compacted, backupTime: time)
    }

    package var fields: [LabEvent.Field] {
        let fields: [LabEvent.Field] = [
            .init("revision", "\(self.revision)"), .init("bump", "\(self.bump)"),
            .init("compacted", self.compacted ? "yes" : "no"),
        ]
        return fields + (self.backupTime.map { [.init("backupTime", "\($0)")] } ?? [])
    }

    /// The revision of the restored store before its first write.
    package var startRevision: Int64 { self.revision + self.bump }
}
