import ClusterModel
import LabEvents

/// For each service, one declaration that would excuse all its exits that a declaration can excuse.
struct ExitAdvice {
    private struct Entry {
        /// Nil for the cluster's own store.
        let service: String?
        var members: [String] = []
        var declaration: ExitDeclaration
    }

    private var entries: [Entry] = []

    /// Adds an exit.
    ///
    /// `excused` has the exits of its service that are already excused, because the key replaces them.
    mutating func add(
        _ crash: MemberCrash,
        status: Int32,
        when situation: ExitSituation,
        service: String?,
        excused: ExitDeclaration
    ) {
        let index = self.entries.firstIndex { $0.service == service } ?? self.entries.count
        if index == self.entries.count {
            self.entries.append(Entry(service: service, declaration: excused))
        }
        var entry = self.entries[index]
        if !entry.members.contains(crash.member) { entry.members.append(crash.member) }
        if !entry.declaration.allows(status: status, isPanic: crash.isPanic, when: situation) {
            entry.declaration.rules.append(
                .init([.number(status)], when: [situation], panics: crash.isPanic)
            )
        }
        self.entries[index] = entry
    }

    var remarks: [String] {
        self.entries.map { entry in
            let members = entry.members.sorted().joined(separator: " and ")
            let verb = entry.members.count == 1 ? "exits" : "exit"
            let place =
                entry.service.map { $0.isEmpty ? "the service" : "the service \($0)" }
                ?? "the store's profile"
            return
                "If \(members) \(verb) like this on purpose, declare that for \(place) in the cluster file: \(entry.declaration.yaml)"
        }
    }
}
