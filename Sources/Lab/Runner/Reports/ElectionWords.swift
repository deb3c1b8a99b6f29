import Verdicts

/// The elections in a cluster that the lab does not run, the same in every form of the report.
package enum ElectionWords {
    package static let heads = ["Time", "Old leader", "New leader", "Write outage", "Read outage"]

    /// One row under `heads` for each election.
    package static func rows(of report: RunReport) -> [[String]] {
        (report.judgement.course.availability?.elections ?? []).map { election in
            let length = Figures.duration(election.time.upperBound - election.time.lowerBound)
            let leader = election.newLeader.map { "\(length) (\($0), term \(election.term ?? 0))" }
            return [
                Figures.moment(election.time.lowerBound - report.clock.origin), election.oldLeader,
                leader ?? "none observed", OutageWords.gap(election.writeOutage),
                OutageWords.gap(election.readOutage),
            ]
        }
    }
}
