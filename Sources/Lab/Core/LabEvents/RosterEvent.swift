package import Histories

/// The event `roster`: the members of the cluster from this time on.
///
///     "n1":"voter tern 3.6.14","n4":"learner etcd 3.5.16"
package struct RosterEvent: RunEvent, Hashable {
    package struct Entry: Sendable, Hashable {
        package var member: String
        package var isLearner: Bool
        /// The store kind: `etcd` or `tern`.
        package var kind: String
        /// The store's version; empty if unknown.
        package var version: String

        package init(member: String, isLearner: Bool, kind: String, version: String) {
            self.member = member
            self.isLearner = isLearner
            self.kind = kind
            self.version = version
        }

        /// Whether it runs etcd or `ternd`; a user's service may also be called `tern`, but has no version.
        package var isBuiltInStore: Bool {
            self.kind == "etcd" || self.kind == "tern" && !self.version.isEmpty
        }

        fileprivate init?(_ field: LabEvent.Field) {
            let words = field.value.split(separator: " ", maxSplits: 2).map(String.init)
            guard let role = words.first, role == "voter" || role == "learner" else { return nil }
            self.member = field.name
            self.isLearner = role == "learner"
            self.kind = words.dropFirst().first ?? ""
            self.version = words.dropFirst(2).first ?? ""
        }

        fileprivate var text: String {
            [self.isLearner ? "learner" : "voter", self.kind, self.version]
                .filter { !$0.isEmpty }.joined(separator: " ")
        }
    }

    package static let eventName = "roster"

    package var entries: [Entry]

    package init(entries: [Entry]) {
        self.entries = entries
    }

    /// Reads an event, ignoring fields that describe no member; nil if it is of another kind.
    package init?(_ event: LabEvent) {
        guard event.name == Self.eventName else { return nil }
        self.entries = event.fields.compactMap(Entry.init)
    }

    package var fields: [LabEvent.Field] { self.entries.map { .init($0.member, $0.text) } }

    package var voters: [String] { self.entries.filter { !$0.isLearner }.map(\.member) }
}
