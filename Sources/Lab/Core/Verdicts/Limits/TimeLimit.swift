import Faults
import Histories
import LabEvents
package import Timelines

/// A limit on every time without a leader, or on every gap between the acknowledged writes of a run.
package struct TimeLimit: Checker {
    private let measure: PercentileLimit.Subject
    private let limit: Int64
    /// Nil for the first service.
    private let limited: LimitedService?

    package init(subject: PercentileLimit.Subject, limit: Int64, service: LimitedService? = nil) {
        self.measure = subject
        self.limit = limit
        self.limited = service
    }

    var name: CheckName { self.measure == .newLeaderWithin ? .newLeaderWithin : .writeOutage }
    var service: String? { self.limited?.name }
    var feature: StoreFeature? { self.limited?.feature }
    var expected: ExpectationResult.Limit { .time(self.limit) }

    package func check(_ analysis: RunAnalysis) -> ExpectationResult {
        if self.measure == .newLeaderWithin, analysis.availability != nil {
            return .notApplicable("the faults are unknown")
        }
        let leader = self.limited?.leader ?? analysis.firstService
        let samples = TimeSamples(of: analysis, leader: leader)
        return samples.result(of: self.measure, under: self.limit) { _, evidence, resolution in
            switch self.measure {
            case .newLeaderWithin: self.longestVacancy(of: leader, analysis, evidence, resolution)
            case .writeOutage: self.longestOutage(in: analysis, evidence, resolution)
            }
        }
    }

    private func longestOutage(
        in analysis: RunAnalysis,
        _ evidence: [Evidence],
        _ resolution: TimeResolution
    ) -> Figure {
        let gaps = analysis.writes.outages + analysis.writes.ordinaryGaps
        var figure = Figure(
            longestOf: gaps,
            noun: "The longest write outage",
            resolution: resolution,
            evidence: evidence,
            excess: { _ in "A write outage exceeded its time limit." },
            detail: {
                self.detail(of: $0, noun: "outage", analysis, resolution)
                    + analysis.otherSteps(during: $0)
            }
        )
        if gaps.isEmpty { figure.observed = .below(analysis.writes.resolution ?? 0) }
        if let widest = gaps.widest, widest.withoutQuorum > 0 {
            figure.note =
                "Clients saw a gap of \(resolution.text(of: widest.wholeBounds)), including"
                + " \(resolution.text(of: widest.withoutQuorum)) without a quorum."
        }
        return figure
    }

    private func longestVacancy(
        of leader: ServiceLeader,
        _ analysis: RunAnalysis,
        _ evidence: [Evidence],
        _ resolution: TimeResolution
    ) -> Figure {
        let vacancies = leader.possibleVacancies
        var figure = Figure(
            longestOf: vacancies,
            noun: "The longest time without a leader",
            resolution: resolution,
            evidence: evidence,
            excess: { vacancy in
                if vacancy.newLeader == nil {
                    return "No new leader was observed after the leader was lost."
                }
                return vacancy.isSameTerm
                    ? "\(self.limited?.holder ?? "The cluster") elected no new leader within its time limit."
                    : "An election exceeded its time limit."
            },
            detail: {
                let noun = $0.isSameTerm ? "time without a leader" : "election"
                return self.detail(of: $0, noun: noun, analysis, resolution)
            }
        )
        if vacancies.contains(where: { !$0.isClosed && !$0.isOver }) { figure.observed = .never }
        return figure
    }

    private func detail(
        of event: some Interruption,
        noun: String,
        _ analysis: RunAnalysis,
        _ resolution: TimeResolution
    ) -> String {
        let parts = [
            (event.withoutQuorum, "without a quorum does not count"),
            (event.unknown.length, "is unknown"),
        ].filter { length, _ in length > 0 }
            .map { length, words in ", of which \(resolution.text(of: length)) \(words)" }
        let step = event.fault.map { "It is in the row of \(analysis.faults[$0].title)." }
        return "The \(noun) at \(analysis.clock.moment(event.time.lowerBound)) lasted"
            + " \(resolution.duration(of: event.wholeBounds))\(parts.joined())."
            + " The limit is \(SpanText.print(self.limit))."
            + " \(step ?? "No step on the cluster was active or recovering at its start.")"
    }
}

extension Figure {
    /// The longest of some interruptions.
    init<Event: Interruption>(
        longestOf events: [Event],
        noun: String,
        resolution: TimeResolution,
        evidence: [Evidence],
        excess: (Event) -> String,
        detail: (Event) -> String
    ) {
        let all = events.map { (event: $0, bounds: $0.bounds) }
        let surest = all.max { $0.bounds.least < $1.bounds.least }?.event
        let widest = all.max { ($0.bounds.most ?? .max) < ($1.bounds.most ?? .max) }?.event
        self.init(
            noun: noun,
            bounds: all.map(\.bounds).maximum,
            resolution: resolution,
            evidence: evidence,
            excess: (surest.map(excess) ?? "", surest.map(detail) ?? ""),
            widest: widest.map(detail) ?? ""
        )
    }
}

extension RunAnalysis {
    /// A sentence, with a space before it, that names the other steps during an outage; empty without any.
    package func otherSteps(during outage: Outage) -> String {
        guard let last = outage.otherFaults.last else { return "" }
        let others = outage.otherFaults.count - 1
        let more = others > 0 ? " and \(Evidence(others, "other step").text) were" : " was"
        return " During it, \(self.faults[last].title)\(more) active."
    }
}
