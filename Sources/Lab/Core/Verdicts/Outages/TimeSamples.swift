import Faults

/// The elections and write outages of one or more runs, each as one sample.
package struct TimeSamples: Sendable, Codable {
    package var elections: [PercentileLimit.Wait]
    package var writeOutages: [PercentileLimit.Wait]
    /// The number of acknowledged writes; nil if an older version did not record it.
    package var writes: Int?
    package var hasObservedLeader: Bool

    package init(
        elections: [PercentileLimit.Wait] = [],
        writeOutages: [PercentileLimit.Wait] = [],
        writes: Int? = nil,
        hasObservedLeader: Bool = true
    ) {
        self.elections = elections
        self.writeOutages = writeOutages
        self.writes = writes
        self.hasObservedLeader = hasObservedLeader
    }

    package init(pooling runs: [TimeSamples]) {
        let writes = runs.compactMap(\.writes)
        self.init(
            elections: runs.flatMap(\.elections),
            writeOutages: runs.flatMap(\.writeOutages),
            writes: writes.count == runs.count ? writes.reduce(0, &+) : nil,
            hasObservedLeader: runs.contains(where: \.hasObservedLeader)
        )
    }

    init(of course: RunCourse) {
        self.init(
            elections: course.elections.filter { !$0.isCutShort }.map {
                .init(
                    $0.length,
                    isOver: $0.newLeader != nil,
                    harnessDelay: course.harnessDelay(in: $0.time)
                )
            },
            writeOutages: course.writes.outages.map {
                .init(
                    $0.length,
                    isOver: $0.isClosed,
                    harnessDelay: course.harnessDelay(in: $0.time)
                )
            },
            writes: course.writes.moments.count,
            hasObservedLeader: course.hasObservedLeader
        )
    }

    subscript(subject: PercentileLimit.Subject) -> [PercentileLimit.Wait] {
        subject == .writeOutage ? self.writeOutages : self.elections
    }

    /// The result of a limit with its evidence, before any sample is compared with it.
    func result(
        named name: String,
        _ subject: PercentileLimit.Subject,
        limit: Int64
    ) -> ExpectationResult {
        var result = ExpectationResult(
            name: name,
            expected: "at most \(SpanText.print(limit))",
            observed: "none",
            status: .holds
        )
        switch subject {
        case .writeOutage:
            let writes = self.writes.map { "\(Figures.quantity($0, "write")), " } ?? ""
            result.evidence = writes + Figures.quantity(self.writeOutages.count, "outage")
            guard self.writes ?? self.writeOutages.count > 0 else {
                return result.undecided(
                    "No write was acknowledged, so write outages cannot be measured."
                )
            }
        case .newLeaderWithin:
            result.evidence = Figures.quantity(self.elections.count, "election")
            guard self.hasObservedLeader else {
                return result.undecided("No leader was observed, so elections cannot be timed.")
            }
            if self.elections.isEmpty {
                (result.observed, result.isApplicable) = ("no leader change", false)
            }
        }
        return result
    }
}

extension RunCourse {
    /// The part of a period in which there was a quorum and the lab itself was late, in nanoseconds.
    package func harnessDelay(in time: Range<Int64>) -> Int64 {
        self.lateness.share(of: self.majority.pieces(of: time))?.length ?? 0
    }
}

extension ExpectationResult {
    /// The same result, inconclusive for lack of evidence.
    package func undecided(_ reason: String) -> ExpectationResult {
        var result = self
        (result.status, result.observed, result.sentence) = (.inconclusive, "unknown", reason)
        return result
    }
}
