package import Histories
import Timelines

/// The resolutions with which reports write times, so that no number contradicts a limit.
extension RunEvaluation {
    package var writeResolution: TimeResolution {
        self.analysis.writes.timeResolution.limited(by: self.limits(named: .writeOutage))
    }

    var electionResolution: TimeResolution {
        TimeResolution(self.analysis.electionResolution)
            .limited(by: self.limits(named: .newLeaderWithin))
    }

    var recoveryResolution: TimeResolution {
        self.analysis.writes.timeResolution.limited(by: self.limits(named: .recoveryWithin))
    }

    private func limits(named name: CheckName) -> [Int64] {
        self.results.compactMap { result in
            guard result.name == name, case .time(let limit) = result.expected else { return nil }
            return limit
        }
    }
}
