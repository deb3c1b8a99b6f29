package import Planning

/// What the members' files say about their logs.
package struct SurvivorLogs: Sendable {
    var lastEntries: [String: ObservedCluster.LogPosition] = [:]
    var damage: [String: String] = [:]
    var emptyMembers: [String] = []

    package init() {}

    package func add(to observation: inout ObservedCluster) {
        observation.change(self.emptyMembers) { $0.lacksData = true }
        for (name, reason) in self.damage { observation.change([name]) { $0.logDamage = reason } }
        for (name, entry) in self.lastEntries {
            observation.change([name]) { $0.lastEntry = entry }
        }
    }
}
