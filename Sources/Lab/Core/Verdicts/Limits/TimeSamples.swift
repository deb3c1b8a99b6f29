import Faults
import Histories
package import Timelines

/// The elections and write outages of one or more runs, each as one sample.
package struct TimeSamples: Sendable, Codable {
    /// The service that held the elections, if a system has several.
    package var service: String?
    package var elections: [TimeSample]
    package var writeOutages: [TimeSample]
    /// The number of the workload's acknowledged writes; nil if an older version did not record it.
    package var writes: Int?
    package var hasObservedLeader: Bool
    /// The resolution of the write outages, in nanoseconds; nil if an older version did not record it.
    package var writeResolution: Int64?
    /// The same for elections.
    package var electionResolution: Int64?

    package init(
        elections: [TimeSample] = [],
        writeOutages: [TimeSample] = [],
        writes: Int? = nil,
        hasObservedLeader: Bool = true,
        writeResolution: Int64? = nil,
        electionResolution: Int64? = nil
    ) {
        self.elections = elections
        self.writeOutages = writeOutages
        self.writes = writes
        self.hasObservedLeader = hasObservedLeader
        self.writeResolution = writeResolution
        self.electionResolution = electionResolution
    }

    package init(pooling runs: [TimeSamples]) {
        let writes = runs.compactMap(\.writes)
        self.init(
            elections: runs.flatMap(\.elections),
            writeOutages: runs.flatMap(\.writeOutages),
            writes: writes.count == runs.count ? writes.reduce(0, &+) : nil,
            hasObservedLeader: runs.contains(where: \.hasObservedLeader),
            writeResolution: runs.compactMap(\.writeResolution).max(),
            electionResolution: runs.compactMap(\.electionResolution).max()
        )
    }

    /// The elections are those of the first service, unless the leader of another is given.
    package init(of analysis: RunAnalysis, leader: ServiceLeader? = nil) {
        let leader = leader ?? analysis.firstService
        self.init(
            elections: leader.possibleVacancies.map { TimeSample(of: $0, in: analysis) },
            writeOutages: analysis.writes.outages.map { TimeSample(of: $0, in: analysis) },
            writes: analysis.workloadWrites,
            hasObservedLeader: leader.isObserved,
            writeResolution: analysis.writes.resolution,
            electionResolution: leader.resolution
        )
    }

    /// The result of a limit on the figure that `measure` takes from the samples of a subject.
    func result(
        of subject: PercentileLimit.Subject,
        under limit: Int64,
        measure: ([TimeSample], [Evidence], TimeResolution) -> Figure
    ) -> ExpectationResult {
        func result(
            _ samples: [TimeSample],
            _ evidence: [Evidence],
            resolution: Int64
        ) -> ExpectationResult {
            // The bounds allow for the canary's interval, however close the requests were.
            let shown = TimeResolution(max(resolution, History.canaryInterval))
            var figure = measure(samples, evidence, shown.limited(by: [limit]))
            // Any time below the resolution may have gone unseen.
            let unseen = Bounds(
                least: 0,
                most: resolution,
                reasons: ["the lab cannot see a shorter one in this run"]
            )
            figure.bounds = [figure.bounds, unseen].maximum
            return figure.result(under: .time(limit))
        }
        switch subject {
        case .writeOutage:
            let writes = self.writes.map { [Evidence($0, "write")] } ?? []
            let evidence = writes + [Evidence(self.writeOutages.count, "outage")]
            let result = result(self.writeOutages, evidence, resolution: self.writeResolution ?? 0)
            if evidence[0].count > 0 || result.status == .violated { return result }
            return .undecided(
                "No write of the workload was acknowledged, so the limit on write outages has no evidence.",
                observed: .unknown
            )
        case .newLeaderWithin:
            guard self.hasObservedLeader else {
                return .undecided(
                    "No leader was observed, so elections cannot be timed.",
                    observed: .unknown
                )
            }
            guard !self.elections.isEmpty else { return .notApplicable("no leader change") }
            let resolution = self.electionResolution ?? Leaderships.resolution
            let result = result(self.elections, self.electionEvidence, resolution: resolution)
            let isUntimed = result.status == .holds && self.elections.allSatisfy(\.isCutShort)
            return isUntimed ? .notApplicable("no election could be timed") : result
        }
    }

    private var electionEvidence: [Evidence] {
        let others = self.elections.count(where: \.lacksElection)
        let possible = Evidence(
            self.elections.count(where: \.isInDoubt),
            "possible time without a leader",
            plural: "possible times without a leader"
        )
        let gaps = Evidence(
            others - possible.count,
            "gap without an election",
            plural: "gaps without an election"
        )
        return [Evidence(self.elections.count - others, "election")]
            + [gaps, possible].filter { $0.count > 0 }
    }
}

extension ExpectationResult {
    /// The same result, inconclusive for lack of evidence.
    package func undecided(_ reason: String) -> ExpectationResult {
        var result = self
        (result.status, result.observed, result.sentence) = (.inconclusive, .unknown, reason)
        return result
    }
}
