package import Faults
import Histories
package import LabEvents
import Timelines
import Verdicts

/// The results of an assessment's steps, from which its answers and its advice follow.
final class ReviewEvidence {
    /// A step that was carried out.
    struct Trial {
        let step: AssessedStep
        let fault: FaultRecord
        let row: FaultOutage
        /// The longest outages of writes and of reads that it caused or that overlap it.
        let outage: Outage?
        let readOutage: Outage?
        let hasRecovered: Bool
        /// Whether the lab gave up waiting although the cluster served, as when its own probes starve.
        let mayHaveRecovered: Bool

        var failures: RequestCount { self.row.failedRequests.application }

        /// Whether the cluster failed it; a fault without effect shows nothing.
        var hasFailed: Bool {
            let staysDown = !self.hasRecovered && !self.mayHaveRecovered
            return staysDown || (self.fault.isOperation && self.fault.outcome != .effective)
        }

        /// Whether it took effect under load, and ended as planned.
        var isComplete: Bool {
            self.hasRecovered && !self.hasFailed && self.fault.tookEffect && self.outage != nil
        }
    }

    let evaluation: RunEvaluation
    let overview: RunOverview
    let cluster: AssessedCluster
    let snapshot: SnapshotEvent?
    let containers: [(time: Int64, event: ContainerEvent)]
    /// The time at which the database reached its quota, after which no step can be measured.
    let quotaTime: Int64?
    /// Whether the lab had a long delay, or was late for a tenth of a step.
    let wasBusy: Bool
    private let all: [Trial]

    var analysis: RunAnalysis { self.evaluation.analysis }
    var setup: RecordedSetup { self.analysis.setup }
    var rules: any ReviewRules {
        self.analysis.history.hasEtcdAPI ? EtcdReviewRules() : SystemReviewRules()
    }
    var hasLeader: Bool { !self.analysis.history.storeLacks("leader") }
    var wasInterrupted: Bool { self.evaluation.analysis.wasInterrupted }
    var hasData: Bool { self.analysis.history[.data] != nil }

    init(_ evaluation: RunEvaluation, _ overview: RunOverview) {
        let analysis = evaluation.analysis
        self.evaluation = evaluation
        self.overview = overview
        self.cluster = AssessedCluster(of: analysis)
        self.snapshot = analysis.history.events(of: SnapshotEvent.self).first?.event
        self.containers = analysis.history.events(of: ContainerEvent.self)
        let quotaTime = evaluation.firstSpaceRefusal
        self.quotaTime = quotaTime
        // Steps run one at a time, so a failed recovery belongs to the last one before it.
        let unrecovered = analysis.history.events(of: Undecided.self)
            .filter { $0.event.reason == .noRecovery }
            .compactMap { doubt in analysis.faults.lastIndex { $0.requestedStart <= doubt.time } }
        let rows = analysis.outages.filter { $0.window.upperBound <= quotaTime ?? .max }
        self.all = rows.compactMap { row in
            let fault = analysis.faults[row.fault]
            func longest(_ own: Outage?, _ all: [Outage]) -> Outage? {
                let outages = all.overlapping(row.window) + [own].compactMap(\.self)
                return outages.first { !$0.isClosed } ?? outages.widest
            }
            return overview.step(of: fault).map {
                Trial(
                    step: $0,
                    fault: fault,
                    row: row,
                    outage: longest(row.writeOutage, analysis.writes.outages),
                    readOutage: longest(row.readOutage, analysis.reads.outages),
                    hasRecovered: fault.outcome != .notHealed && !unrecovered.contains(row.fault),
                    mayHaveRecovered: unrecovered == [row.fault]
                        && Self.isServing(after: fault, in: analysis)
                )
            }
        }
        let hasLateStep = rows.contains { row in
            let delay = analysis.lateness.length(during: row.window)
            return analysis.lateness.isOverloaded(during: row.window)
                && delay > row.window.count / 10
        }
        self.wasBusy = hasLateStep || evaluation.undecided.contains { $0.reason == .harnessDelay }
    }

    /// Whether every member acknowledged a write in the second half of the lab's wait for a recovery.
    private static func isServing(after fault: FaultRecord, in analysis: RunAnalysis) -> Bool {
        let history = analysis.history
        let doubt = history.events(of: Undecided.self).first { $0.event.reason == .noRecovery }
        guard fault.outcome == .effective, let start = fault.end, let end = doubt?.time, start < end
        else { return false }
        let secondHalf = start + (end - start) / 2..<end
        let writes = history.operations.filter {
            secondHalf.contains($0.call) && history.acknowledges($0, as: .write)
        }
        return Set(writes.map(\.member)).count == history.members.count
    }

    /// The steps on these topics that were carried out, with any result.
    func attempts(_ topics: [AssessedStep.Topic]) -> [Trial] {
        self.all.filter { topics.contains($0.step.topic) }
    }

    /// The complete steps on these topics.
    func trials(_ topics: AssessedStep.Topic...) -> [Trial] {
        self.attempts(topics).filter(\.isComplete)
    }

    /// A sentence about the first step that failed, or else the first that is incomplete.
    func mishap(among attempts: [Trial]) -> String? {
        let incomplete = attempts.filter { !$0.isComplete }
        guard let trial = incomplete.first(where: \.hasFailed) ?? incomplete.first else {
            return nil
        }
        let title = "\"\(trial.step.title)\""
        if let kill = self.killDescription(in: trial) {
            return "The step \(title) failed: \(kill)."
        }
        if trial.fault.isOperation, trial.fault.outcome != .effective {
            return "The step \(title) failed."
        }
        if !trial.hasRecovered { return "The lab saw no recovery from the step \(title)." }
        return trial.fault.tookEffect
            ? "No client wrote during the step \(title)."
            : "The step \(title) was not seen to take effect."
    }

    /// The last kill by a probe or the memory limit during a step, in words.
    func killDescription(in trial: Trial) -> String? {
        self.containers.filter { trial.row.window.contains($0.time) }.compactMap { _, event in
            event.cause.map { "\(event.member) was killed \($0)" }
        }.last
    }

    /// The planned steps on these topics that were not carried out.
    func missingSteps(_ topics: [AssessedStep.Topic]) -> [AssessedStep] {
        self.overview.steps.filter { step in
            topics.contains(step.topic) && !self.all.contains { $0.step == step }
        }
    }

    /// The reason for the first missing step on these topics; nil if none is missing.
    func reasonForOmitting(_ topics: [AssessedStep.Topic]) -> String? {
        self.missingSteps(topics).first.map(self.reason(forOmitting:))
    }

    /// The reason why a step was not carried out, to follow "because".
    func reason(forOmitting step: AssessedStep) -> String {
        if let stated = self.overview.notRun.first(where: { $0.step == step.fault }) {
            return stated.reason
        }
        guard self.quotaTime == nil else { return "the database reached its quota" }
        let later = self.overview.steps.drop { $0 != step }
        let hasContinued = self.all.contains { later.contains($0.step) }
        return hasContinued ? "the lab could not start it" : "the run ended before it"
    }

    /// The command of this assessment, with further options.
    func command(adding options: String = "") -> String? {
        (self.analysis.history[.assessCommand] ?? self.analysis.history[.command]).map { command in
            let end = command.firstRange(of: " -- ")?.lowerBound ?? command.endIndex
            return "\(command[..<end])\(options.isEmpty ? "" : " ")\(options)\(command[end...])"
        }
    }
}

extension [ReviewEvidence.Trial] {
    /// The longest write outage, as in "writes stop for up to 1.2 s", beside the clients' timeout.
    func pause(beside timeout: Int64) -> String {
        let outages = self.compactMap(\.outage).filter { !$0.isEmpty }
        guard let widest = outages.widest else { return "writes do not stop" }
        var bounds = outages.map(\.wholeBounds).maximum
        if bounds.most != nil { bounds.least = 0 }
        let writes = widest.isPartial ? "the writes of some keys" : "writes"
        let length = TimeResolution.fine.limited(by: [timeout]).duration(of: bounds)
        return "\(writes) stop for \(length)"
    }

    /// The step in which an application has the most failed requests.
    var worstForRequests: ReviewEvidence.Trial? {
        self.max { $0.failures.share < $1.failures.share }
    }
}

extension RunOverview {
    /// The planned step that a fault belongs to.
    package func step(of fault: FaultRecord) -> AssessedStep? {
        self.steps.first { $0.fault == "\(fault.fault)" }
    }
}
