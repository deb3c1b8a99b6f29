import Checkers
package import Faults
import Histories

/// The results of an assessment's steps, from which its answers and its advice follow.
struct ReviewEvidence {
    /// A step that was carried out.
    struct Trial {
        let step: AssessedStep
        let fault: FaultRecord
        let row: FaultOutage
        /// The longest write outage that it caused or that overlaps it.
        let outage: Outage?

        var gap: Int64 { self.outage?.gap ?? 0 }
        var failures: RequestCount { self.row.failedRequests.application }
    }

    let judgement: Judgement
    let assessment: Assessment
    let snapshot: SnapshotEvent?
    let containers: [(time: Int64, event: ContainerEvent)]
    /// The time at which the database reached its quota, after which no step can be measured.
    let quotaTime: Int64?
    private let all: [Trial]

    var course: RunCourse { self.judgement.course }
    var hasData: Bool { self.course.history[.data] != nil }

    init(_ judgement: Judgement, _ assessment: Assessment) {
        let course = judgement.course
        self.judgement = judgement
        self.assessment = assessment
        self.snapshot = course.history.events(of: SnapshotEvent.self).first?.event
        self.containers = course.history.events(of: ContainerEvent.self)
        let quotaTime = judgement.firstSpaceRefusal
        self.quotaTime = quotaTime
        let rows = course.outages.filter { $0.window.upperBound <= quotaTime ?? .max }
        self.all = rows.compactMap { row in
            let fault = course.faults[row.fault]
            let outages =
                course.writes.outages.overlapping(row.window) + [row.writeOutage].compactMap(\.self)
            return assessment.step(of: fault).map {
                Trial(
                    step: $0,
                    fault: fault,
                    row: row,
                    outage: outages.max { $0.gap < $1.gap }
                )
            }
        }
    }

    /// The steps on these topics that took effect and ended as planned.
    func trials(_ topics: AssessedStep.Topic...) -> [Trial] {
        self.all.filter {
            topics.contains($0.step.topic) && $0.fault.outcome == .effective && $0.outage != nil
        }
    }

    /// The highest version that a member runs at a time, such as [3, 5, 24]; empty if it is unknown.
    func version(at time: Int64) -> [Int] {
        let timeline = self.course.timeline
        return timeline.members.compactMap { member in
            timeline.roles(of: member.name).last { $0.time.lowerBound <= time }?.entry.version
                .split { !$0.isNumber }.compactMap { Int($0) }
        }.max { $0.lexicographicallyPrecedes($1) } ?? []
    }

    /// "No." if the cluster has failed a step on these topics; a step without effect shows nothing.
    func refusal(_ topics: AssessedStep.Topic...) -> String? {
        self.all.contains {
            topics.contains($0.step.topic) && $0.fault.outcome != .effective
                && ($0.fault.isOperation || $0.fault.outcome == .notHealed)
        } ? "No." : nil
    }

    /// A sentence about the first step on these topics that went wrong.
    func mishap(_ topics: AssessedStep.Topic...) -> String? {
        let own = self.all.filter { topics.contains($0.step.topic) }
        guard let trial = own.first(where: { $0.fault.outcome != .effective }) else { return nil }
        let title = "\"\(trial.step.title)\""
        if let kill = self.containers.last(where: {
            trial.row.window.contains($0.time) && $0.event.cause != nil
        })?.event {
            return "The step \(title) failed: \(kill.member) was killed \(kill.cause ?? "")."
        }
        if trial.fault.isOperation { return "The step \(title) failed." }
        return trial.fault.outcome == .notHealed
            ? "The cluster did not recover from the step \(title)."
            : "The step \(title) did not take effect."
    }

    /// The reason why a step on these topics was not carried out, to follow "because"; nil if all were.
    func omission(_ topics: AssessedStep.Topic...) -> String? {
        let missing = self.assessment.steps.filter { step in
            topics.contains(step.topic) && !self.all.contains { $0.step == step }
        }
        guard !missing.isEmpty else { return nil }
        let stated = self.assessment.notRun.first { missing.map(\.fault).contains($0.step) }
        return stated?.reason
            ?? (self.quotaTime == nil
                ? "the run ended before it" : "the database reached its quota")
    }

    /// The command of this run, with further options.
    func command(adding options: String = "") -> String? {
        self.course.history[.command].map { command in
            let end = command.firstRange(of: " -- ")?.lowerBound ?? command.endIndex
            return "\(command[..<end])\(options.isEmpty ? "" : " ")\(options)\(command[end...])"
        }
    }
}

extension [ReviewEvidence.Trial] {
    var longestGap: Int64 { self.map(\.gap).max() ?? 0 }

    /// The longest write outage, as in "writes stop for up to 1.2 s".
    var pause: String {
        guard let longest = self.compactMap(\.outage).max(by: { $0.gap < $1.gap }), longest.gap > 0
        else {
            return "writes do not stop"
        }
        return
            "writes stop for \(longest.isClosed ? "up to" : "over") \(SpanText.rounded(longest.gap))"
    }

    /// The step in which an application has the most failed requests.
    var worstForRequests: ReviewEvidence.Trial? {
        self.max { $0.failures.share < $1.failures.share }
    }
}

extension Assessment {
    /// The planned step that a fault belongs to.
    package func step(of fault: FaultRecord) -> AssessedStep? {
        self.steps.first { $0.fault == "\(fault.fault)" }
    }
}
