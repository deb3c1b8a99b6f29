package import Histories

/// The inspection of the snapshot that a cluster starts from, with the fields of `ternctl util snapshot inspect`.
package struct SnapshotEvent: RunEvent, Hashable, Decodable {
    package static let eventName = "snapshot"

    /// In bytes, with and without the free pages.
    package let size: Int64
    package let sizeInUse: Int64
    /// The names of the alarms, separated by spaces.
    package let alarms: String
    /// The number of member records.
    package let members: Int
    /// The records that call a voter a learner.
    package let falseLearners: Int
    /// The records of members that Raft does not know.
    package let unknownMembers: Int
    /// The store revision, and that of the last compaction or 0; older histories lack both.
    package let revision: Int64?
    package let compactRevision: Int64?

    package init?(_ event: LabEvent) {
        guard let size: Int64 = event.number("size"), (0..<1 << 56).contains(size) else {
            return nil
        }
        self.size = size
        self.sizeInUse = min(size, max(0, event.number("sizeInUse") ?? size))
        self.alarms = event["alarms"] ?? ""
        self.members = event.number("members") ?? 0
        self.falseLearners = event.number("falseLearners") ?? 0
        self.unknownMembers = event.number("unknownMembers") ?? 0
        self.revision = event.number("revision")
        self.compactRevision = event.number("compactRevision")
    }

    package var fields: [LabEvent.Field] {
        .present([
            "size": self.size, "sizeInUse": self.sizeInUse, "alarms": self.alarms,
            "members": self.members, "falseLearners": self.falseLearners,
            "unknownMembers": self.unknownMembers, "revision": self.revision,
            "compactRevision": self.compactRevision,
        ])
    }
}
