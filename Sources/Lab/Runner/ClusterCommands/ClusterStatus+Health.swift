import Launchers
package import Supervision

extension ClusterStatus {
    /// The active alarms, sorted.
    var alarms: [String] { Set(self.members.flatMap { $0.observation?.alarms ?? [] }).sorted() }

    /// The sentences that precede everything else, such as those about two leaders or failing backups.
    var warnings: [String] {
        var warnings = (self.conflicts ?? []) + (self.unitWarnings ?? [])
        let isLockedOut = self.members.contains { ClusterText.refusal(by: $0) != nil }
        if let cause = self.cannotSee, !isLockedOut { warnings.append(cause) }
        warnings += (self.backupWarning ?? "").split(separator: "\n").map(String.init)
        if self.hasHostNames == false { warnings.append(HostNames.absence) }
        return warnings
    }

    /// Whether all members serve, without a warning or an alarm.
    package var isHealthy: Bool {
        let allServe = self.members.allSatisfy { member in
            guard member.process.state == .running else { return false }
            guard self.hasEtcdAPI else { return true }
            guard let answer = member.observation, answer.isReachable else { return false }
            return answer.alarms == nil && (answer.leaderID != 0 || !self.hasRaftStatus)
        }
        return allServe && self.warnings.isEmpty && !(self.reportsLeader && self.leader.isEmpty)
    }
}
