package import Histories

/// What every member's data hashes to at one revision, as the event `agreement` tells it.
package struct MemberAgreement: RunEvent, Hashable {
    package struct Entry: Sendable, Hashable {
        package var member: String
        /// The hash, in hexadecimal digits.
        package var hash: String
        /// The revision that the member was compacted to, 0 for none: what lies below was not hashed.
        package var compactRevision: Int64

        package init(member: String, hash: String, compactRevision: Int64) {
            self.member = member
            self.hash = hash
            self.compactRevision = compactRevision
        }

        /// How the event says it: `9af1`, or `9af1 above 512` after a compaction.
        package var text: String {
            self.compactRevision > 0 ? "\(self.hash) above \(self.compactRevision)" : self.hash
        }

        fileprivate init(_ field: LabEvent.Field) {
            let words = field.value.split(separator: " ").map(String.init)
            let isCompacted = words.count == 3 && words[1] == "above"
            let revision = isCompacted ? Int64(words[2]) : nil
            self.member = field.name
            self.hash = revision == nil ? field.value : words[0]
            self.compactRevision = revision ?? 0
        }
    }

    package var revision: String
    /// The members, in the order of the cluster.
    package var entries: [Entry]

    package init(revision: String, entries: [Entry]) {
        self.revision = revision
        self.entries = entries
    }

    /// The last comparison in a period of a history; nil without any.
    package init?(in history: History, after start: Int64 = .min, until end: Int64 = .max) {
        let last = history.events(of: Self.self).last { $0.time > start && $0.time <= end }
        guard let last else { return nil }
        self = last.event
    }

    package init(_ event: LabEvent) {
        self.revision = event["revision"] ?? "?"
        self.entries = event.fields.filter { $0.name != "revision" }.map(Entry.init)
    }

    package static let eventName = "agreement"

    package var fields: [LabEvent.Field] {
        [.init("revision", self.revision)] + self.entries.map { .init($0.member, $0.text) }
    }

    /// Whether the hashes say anything about each other: only where all members hashed the same
    /// revisions, because a compaction takes old ones away.
    package var isComparable: Bool { Set(self.entries.map(\.compactRevision)).count <= 1 }

    package var hashes: String {
        self.entries.map { "\($0.member) has \($0.text)" }.joined(separator: ", ")
    }

    /// The violation if the members do not agree.
    package var difference: Violation {
        Violation(
            .membersDiffer,
            sentence: "The members hold different data.",
            detail: "Hashes at revision \(self.revision): \(self.hashes)."
        )
    }

    /// Whether all members hold the same; nil when that cannot be told.
    package var agrees: Bool? {
        let groups = Dictionary(grouping: self.entries, by: \.compactRevision).values
        if groups.contains(where: { Set($0.map(\.hash)).count > 1 }) { return false }
        return self.isComparable ? true : nil
    }
}

/// The hashes of the members that answered just before an operation discarded data.
package struct EarlyAgreement: RunEvent {
    package static let eventName = "earlyAgreement"

    package let agreement: MemberAgreement

    package init(of agreement: MemberAgreement) { self.agreement = agreement }

    package init(_ event: LabEvent) { self.agreement = MemberAgreement(event) }

    package var fields: [LabEvent.Field] { self.agreement.fields }
}
