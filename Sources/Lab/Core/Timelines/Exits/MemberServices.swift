package import Histories
import LabEvents

/// The service of each member that a run has had.
package struct MemberServices {
    private var entries: [String: RosterEvent.Entry] = [:]
    private let isSystem: Bool

    package init(in history: History) {
        self.isSystem = history.subject.allowsSelfFencing
        for entry in history.events(of: RosterEvent.self).flatMap(\.event.entries) {
            self.entries[entry.member] = entry
        }
    }

    /// Nil for a member of the cluster's own store, and empty if the history does not name the service.
    package func service(of member: String) -> String? {
        guard self.isSystem else { return nil }
        guard let entry = self.entries[member] else { return "" }
        return entry.isBuiltInStore ? nil : entry.kind
    }

    /// Whether the cluster file can declare its exits, which it cannot for etcd and `ternd`.
    package func canDeclareExits(of member: String) -> Bool {
        self.entries[member].map { !$0.isBuiltInStore } ?? self.isSystem
    }
}
