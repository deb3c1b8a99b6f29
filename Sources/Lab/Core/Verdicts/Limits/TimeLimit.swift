import Faults
import Histories
import LabEvents
package import Timelines

/// A limit on every time without a leader, or on every write outage of a run.
package struct TimeLimit: Checker {
    let subject: PercentileLimit.Subject
    let limit: Int64

    package init(subject: PercentileLimit.Subject, limit: Int64) {
        self.subject = subject
        self.limit = limit
    }

    var name: CheckName { self.isElection ? .newLeaderWithin : .writeOutage }
    var feature: StoreFeature? { self.subject == .newLeaderWithin ? .leader : nil }
    var expected: ExpectationResult.Limit { .time(self.limit) }
    private var isElection: Bool { self.subject == .newLeaderWithin }

    package func check(_ course: RunCourse) -> ExpectationResult {
        if self.isElection, course.quorumDoubt != nil {
            return .notApplicable("the faults are unknown")
        }
        return TimeSamples(of: course).check(self.subject, limit: self.limit) { _, evidence in
            let all: [any Interruption] =
                self.isElection ? course.possibleVacancies : course.writes.outages
            let waits = all.map { (event: $0, wait: course.wait(of: $0)) }
                .filter { $0.wait.counts(against: self.limit) }
                .sorted { $0.wait.length > $1.wait.length }
            var undecided: ExpectationResult?
            for (event, wait) in waits where wait.length > self.limit {
                let result = self.excess(event, wait, evidence, course)
                if result.status == .violated { return result }
                undecided = undecided ?? result
            }
            if let undecided { return undecided }
            let observed = Self.observed(waits[0].wait)
            if let open = waits.first(where: { !$0.wait.isOver })?.event {
                let subject = self.isElection ? "a time without a leader" : "a write outage"
                return .undecided(
                    "The load ended during \(subject), which may have exceeded its time limit.",
                    detail: self.detail(of: open, course),
                    observed: observed,
                    evidence: evidence
                )
            }
            let widest = self.isElection ? nil : course.writes.outages.max { $0.gap < $1.gap }
            guard let widest, widest.withoutQuorum > 0 else {
                return .met(evidence, observed: observed)
            }
            let note =
                "Clients saw a gap of \(SpanText.rounded(widest.gap)), including"
                + " \(SpanText.rounded(widest.withoutQuorum)) without a quorum."
            return .met(evidence, observed: observed, note: note)
        }
    }

    /// The result for a time above the limit: a violation, unless the lab cannot be sure of the excess.
    private func excess(
        _ event: any Interruption,
        _ wait: PercentileLimit.Wait,
        _ evidence: [Evidence],
        _ course: RunCourse
    ) -> ExpectationResult {
        let sentence =
            switch event as? Election {
            case nil: "A write outage exceeded its time limit."
            case let vacancy? where vacancy.newLeader == nil:
                "No new leader was observed after the leader was lost."
            case let vacancy? where vacancy.isSameTerm:
                "The cluster elected no new leader within its time limit."
            default: "An election exceeded its time limit."
            }
        let detail = self.detail(of: event, course)
        let observed = self.isElection && !event.isClosed ? .never : Self.observed(wait)
        let violation = ExpectationResult.violated(
            sentence,
            witness: detail,
            observed: observed,
            evidence: evidence
        )
        let doubt = course.quorumDoubt ?? course.harnessDoubt(during: event.time)
        if wait.lengthMin > self.limit { return violation.doubted(doubt) }
        if course.isOverload(event) {
            return violation.doubted(
                "This machine was too busy to tell whether the store caused it."
            )
        }
        if course.majority.unknownLength(within: event.time) > 0 {
            return violation.doubted(doubt ?? RunCourse.unknownQuorum)
        }
        if event.lowerEnd != nil, event.length - event.uncertainty <= self.limit {
            return .undecided(
                Self.sentence(onUnknownTimeOf: event),
                detail: detail,
                observed: .unknown,
                evidence: evidence
            )
        }
        let isClearWithoutDelays = event.length - event.uncertainty > self.limit
        let startDelay = event.counted.flatMap(course.startDelays.parts).length
        if isClearWithoutDelays, startDelay > wait.harnessDelay / 2 {
            return violation.doubted(
                "The lab may have kept a member down for \(SpanText.rounded(startDelay)) longer, to read or copy its files."
            )
        }
        guard isClearWithoutDelays, let delay = course.lateness.share(of: event.counted) else {
            return violation.doubted("The excess is within the resolution of the measurement.")
        }
        // A delay that makes the whole run doubtful is reported separately.
        return .undecided(
            delay.longest.isLong ? sentence : delay.longest.sentence(on: course.clock),
            detail: "\(detail) Harness delays account for \(SpanText.rounded(delay.length)) of it.",
            observed: observed,
            evidence: evidence
        )
    }

    private static func sentence(onUnknownTimeOf event: any Interruption) -> String {
        guard let outage = event as? Outage else {
            return "The result depends on a time in which it is unknown whether a member led."
        }
        guard outage.unaskedLength == 0 else {
            return
                "A write outage exceeds its limit only with a time in which a running member got no request."
        }
        return outage.isPartial
            ? "A write outage exceeds its limit only with a time in which some keys were served and others not."
            : "A write outage exceeds its limit only with the time that the lab took to start clients."
    }

    private static func observed(_ wait: PercentileLimit.Wait) -> ExpectationResult.Observation {
        guard let least = wait.lowerEnd else {
            return .preciseTime(wait.length, isLowerBound: !wait.isOver)
        }
        if wait.isOver { return .timeRange(from: least, to: wait.length) }
        return least > 0 ? .preciseTime(least, isLowerBound: true) : .unknown
    }

    private func detail(of event: any Interruption, _ course: RunCourse) -> String {
        let whole = Int64(event.time.count)
        let excluded =
            whole == event.length
            ? ""
            : ", of which \(Self.rounded(whole - event.length)) without a quorum does not count"
        let unknown =
            event.lowerEnd != nil
            ? ", of which \(Self.rounded(event.unknownLength)) is unknown" : ""
        let noun = (event as? Election).map { $0.isSameTerm ? "time without a leader" : "election" }
        let outage = event as? Outage
        let hasOtherFaults = outage?.otherFaults.isEmpty == false
        let lead = hasOtherFaults ? "It most likely began with" : "The fault was"
        let cause = event.fault.map { "\(lead) \(course.faults[$0].title)." }
        let unexplained = "No fault of the lab explains \(hasOtherFaults ? "its start" : "it")."
        let causes = course.namingOtherFaults(during: outage, after: cause ?? unexplained)
        return
            "The \(noun ?? "outage") at \(course.clock.moment(event.time.lowerBound)) lasted \(event.isClosed ? "" : "over ")"
            + "\(Self.rounded(whole))\(excluded)\(unknown). The limit is \(SpanText.print(self.limit)). \(causes)"
    }

    static func rounded(_ nanoseconds: Int64) -> String {
        SpanText.print((nanoseconds + 500_000) / 1_000_000 * 1_000_000)
    }
}
