import Faults
import Histories
import LabEvents
import Timelines

/// The evidence that the steps reached a cluster whose quorum, timeouts and files the lab does not know.
extension ReviewEvidence {
    /// Whether the lab knows the cluster's protocol and timeouts; a declared quorum does not give those.
    private var knowsFailover: Bool {
        self.analysis.history.hasEtcdAPI && self.analysis.timeline.hasQuorums
    }

    /// A sentence about the first of these steps whose write outage only the heal ended.
    func lastingOutage(among trials: [Trial]) -> String? {
        guard !self.knowsFailover else { return nil }
        let lasting = trials.first { trial in
            guard let heal = trial.fault.requestedEnd, let outage = trial.outage else {
                return false
            }
            // An outage that the heal itself causes can begin with a request shortly before it.
            let margin = min(self.setup.clientTimeout, (heal - trial.fault.requestedStart) / 2)
            return outage.time.lowerBound < heal - margin && heal <= outage.time.upperBound
        }
        return lasting.map {
            "Writes did not resume during the step \"\($0.step.title)\".\(self.rules.failoverRemedy)"
        }
    }

    /// Asynchronous replication loses writes only if another member takes over from an isolated leader.
    var doubtOfFailover: String? {
        guard !self.knowsFailover, self.analysis.initialVoters.count > 1 else {
            return nil
        }
        let isolations = self.trials(.member).filter { $0.fault.fault.kind == .isolate }
        guard self.hasLeader else {
            // Writes that resume beside each frozen member show that the steps outlast a failover.
            let freezes = self.trials(.member).filter { $0.fault.fault.has(.freezes) }
            guard min(isolations.count, freezes.count) >= self.analysis.initialVoters.count else {
                return "Not every member was frozen and cut off from its peers."
            }
            return self.lastingOutage(among: freezes)
        }
        guard !isolations.isEmpty else { return "The leader was not cut off from its peers." }
        guard !isolations.contains(where: self.hasFailover) else { return nil }
        return
            "No member took over while the leader was cut off from its peers.\(self.rules.failoverRemedy)"
    }

    private func hasFailover(in trial: Trial) -> Bool {
        guard let heal = trial.fault.requestedEnd else { return false }
        return self.analysis.history.events(of: LeaderEvent.self).contains { time, leader in
            let isOther = !leader.member.isEmpty && !trial.fault.hit.contains(leader.member)
            return isOther && trial.fault.requestedStart < time && time < heal
        }
    }

    /// A power loss reverts only the writes that the lab intercepts in the data directories.
    var doubtOfPowerLoss: String? {
        if let mapped = MappedFilesEvent.sentence(on: self.analysis.history) { return mapped }
        return self.rules.doubtOfDataDirectory(self)
    }
}
