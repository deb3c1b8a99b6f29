import Checkers
import Faults
import Histories
package import LabEvents
import Timelines
package import Verdicts

/// The figures, findings and advice with which a report opens; they never change its verdict.
package struct RunOverview: Sendable {
    /// The cost of one fault or operation, in addition to its `FaultOutage`.
    package struct Event: Sendable {
        package let redundancy: Redundancy
        /// The acknowledged writes that it rolled back or lost; nil if that is unknown.
        package let lostWrites: Int?
    }

    /// In the order of `RunAnalysis.faults`.
    package let events: [Event]
    package let notRun: [UnsupportedEvent]
    package let samples: [(time: Int64, event: SampleEvent)]
    package let roundTrips: [RoundTripEvent]
    package let components: [ComponentTimeline]
    package let endpoint: EndpointActivity?
    package let controllerGaps: [ControllerGap]
    /// The planned steps of `schedule: assessment`; empty for other runs.
    package let steps: [AssessedStep]
    package private(set) var findings: [MeasuredFinding] = []
    /// Nil unless there are such steps.
    package private(set) var review: ClusterReview?

    package init(of evaluation: RunEvaluation) {
        let (analysis, history) = (evaluation.analysis, evaluation.analysis.history)
        self.events = analysis.faults.map {
            Event(
                redundancy: Redundancy(after: $0, in: analysis),
                lostWrites: evaluation.writes(lostBy: $0)
            )
        }
        self.notRun = history.events(of: UnsupportedEvent.self).map(\.event)
        self.samples = history.events(of: SampleEvent.self).sorted { $0.time < $1.time }
        self.roundTrips = history.events(of: RoundTripEvent.self).map(\.event)
        self.components = analysis.setup.components.map { ComponentTimeline(of: $0, in: analysis) }
        self.endpoint = EndpointActivity(of: analysis)
        self.controllerGaps = ControllerGap.all(
            among: self.components,
            until: min(analysis.timeline.loadEnd, analysis.duration)
        )
        self.steps = history.events(of: AssessedStep.self).map(\.event)
        self.findings = MeasuredFinding.all(of: evaluation, self)
        if !self.steps.isEmpty { self.review = ClusterReview(of: evaluation, self) }
    }

    /// The first sample of a database's size and the largest, in bytes.
    package var databaseSize: (first: Int64, max: Int64)? {
        let sizes = self.samples.compactMap(\.event.database)
        return sizes.max().map { (sizes[0], $0) }
    }
}

extension RunEvaluation {
    /// The number of acknowledged writes that the final reads miss; nil if it was not checked.
    var missingWrites: LostWriteCount? {
        let result = self.results.first { $0.name == .lostAcks && $0.isApplicable }
        return result == nil || result?.status == .inconclusive
            ? nil : self.checks.lostWrites.map { LostWriteCount($0, in: self.analysis.history) }
    }

    /// A history does not show which fault lost a write, so any loss makes the figure unknown.
    fileprivate func writes(lostBy fault: FaultRecord) -> Int? {
        if fault.isRestore {
            return self.restores.first { $0.requestTime == fault.requestedStart }?.lostWrites.count
        }
        // The final reads alone miss a lost write that was overwritten later.
        let isOrdered = self.results.contains {
            [.linearizable, .lock].contains($0.name) && $0.isApplicable && $0.status == .holds
        }
        let keepsEveryWrite = self.checks.finalElements != nil
        return (isOrdered || keepsEveryWrite) && self.missingWrites?.total == 0 ? 0 : nil
    }
}
