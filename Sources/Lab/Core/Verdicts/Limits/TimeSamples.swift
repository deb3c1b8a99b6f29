import Faults
import Histories
package import Timelines

/// The elections and write outages of one or more runs, each as one sample.
package struct TimeSamples: Sendable, Codable {
    package var elections: [PercentileLimit.Wait]
    package var writeOutages: [PercentileLimit.Wait]
    /// The number of the workload's acknowledged writes; nil if an older version did not record it.
    package var writes: Int?
    package var hasObservedLeader: Bool
    /// The resolution of the write outages, in nanoseconds; nil if an older version did not record it.
    package var writeResolution: Int64?
    /// The same for elections.
    package var electionResolution: Int64?

    package init(
        elections: [PercentileLimit.Wait] = [],
        writeOutages: [PercentileLimit.Wait] = [],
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

    package init(of course: RunCourse) {
        self.init(
            elections: course.possibleVacancies.map(course.wait),
            writeOutages: course.writes.outages.map(course.wait),
            writes: course.workloadWrites,
            hasObservedLeader: course.hasObservedLeader,
            writeResolution: course.writes.resolution,
            electionResolution: course.electionResolution
        )
    }

    /// The result of a limit; `compare` decides it if there are samples.
    func check(
        _ subject: PercentileLimit.Subject,
        limit: Int64,
        compare: ([PercentileLimit.Wait], [Evidence]) -> ExpectationResult
    ) -> ExpectationResult {
        let result = self.compare(subject, limit: limit, compare)
        let resolution =
            subject == .writeOutage
            ? self.writeResolution ?? 0 : self.electionResolution ?? Leaderships.resolution
        guard limit < resolution, result.status == .holds, result.isApplicable else {
            return result
        }
        var undecided = ExpectationResult.undecided(
            "The limit on \(subject.rawValue) is below this run's resolution of \(SpanText.rounded(resolution))."
        )
        undecided.evidence = result.evidence
        return undecided
    }

    private func compare(
        _ subject: PercentileLimit.Subject,
        limit: Int64,
        _ compare: ([PercentileLimit.Wait], [Evidence]) -> ExpectationResult
    ) -> ExpectationResult {
        switch subject {
        case .writeOutage:
            let waits = self.writeOutages
            let evidence =
                (self.writes.map { [Evidence($0, "write")] } ?? []) + [
                    Evidence(waits.count, "outage")
                ]
            let result =
                waits.isEmpty ? .met(evidence, observed: .nothing) : compare(waits, evidence)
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
            let waits = self.elections.filter { $0.counts(against: limit) }
            if !waits.isEmpty {
                let others = waits.count(where: \.lacksElection)
                let possible = Evidence(
                    waits.count(where: \.isInDoubt),
                    "possible time without a leader",
                    plural: "possible times without a leader"
                )
                let gaps = Evidence(
                    others - possible.count,
                    "other time without a leader",
                    plural: "other times without a leader"
                )
                let elections = Evidence(waits.count - others, "election")
                return compare(waits, [elections] + [gaps, possible].filter { $0.count > 0 })
            }
            return .notApplicable(
                self.elections.isEmpty ? "no leader change" : "no election could be timed"
            )
        }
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
