import Launchers
package import Supervision

extension ClusterStatus {
    /// The active alarms, sorted.
    var alarms: [String] { Set(self.members.flatMap { $0.observation?.alarms ?? [] }).sorted() }

    /// The sentences that precede everything else, such as those about two leaders or failing backups.
    var warnings: [String] {
        var warnings = self.conflicts + (self.unitWarnings ?? [])
        let isLockedOut = self.members.contains { ClusterText.refusal(by: $0) != nil }
        if let cause = self.cannotSee, !isLockedOut { warnings.append(cause) }
        warnings += (self.backupWarning ?? "").split(separator: "\n").map(String.init)
        if self.hasHostNames == false { warnings.append(HostNames.absence) }
        return warnings
    }

    /// Whether all members serve, without a warning or an alarm.
    package var isHealthy: Bool {
        self.memberProblems.isEmpty && self.alarms.isEmpty && self.warnings.isEmpty
            && !(self.reportsLeader && self.leader.isEmpty)
    }

    /// A sentence for each member that does not serve.
    package var memberProblems: [String] { self.members.compactMap(self.problem(of:)) }

    private func problem(of member: MemberStatus) -> String? {
        let (process, name) = (member.process, member.process.member)
        guard process.state == .running else {
            if process.hostProblem != nil { return "the host of \(name) does not answer" }
            let isRestarting =
                process.state == .waiting || process.state == .starting && process.restarts > 0
            guard isRestarting || process.state == .failed else {
                return "\(name) is \(process.state.rawValue)"
            }
            let exit = process.lastExit.map { " with \($0)" } ?? ""
            let restart = isRestarting ? ", and is being started again" : ""
            return "\(name) has ended\(exit)\(restart); see tern logs \(name) -c \(self.name)"
        }
        guard self.hasEtcdAPI else { return nil }
        guard let answer = member.observation, answer.isReachable else {
            let problem = member.observation?.problem.map { " (\($0))" } ?? ""
            return "\(name) runs, but does not answer\(problem)"
        }
        guard answer.leaderID == 0, self.hasRaftStatus else { return nil }
        return self.leader.isEmpty
            ? "\(name) has no leader" : "\(name) is cut off from the leader \(self.leader)"
    }
}
