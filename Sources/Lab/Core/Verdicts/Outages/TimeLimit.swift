import Faults
import Histories

/// A limit on every election or on every write outage of a run.
struct TimeLimit: Checker {
    /// An election or an outage.
    private struct Wait {
        /// The time with a quorum.
        var length: Int64
        /// Above `length` if the end was not observed.
        var lengthMax: Int64
        var time: Range<Int64>
        var fault: Int?

        var isOver: Bool
    }

    let subject: PercentileLimit.Subject
    let limit: Int64

    var name: String { self.subject.rawValue }
    var feature: StoreFeature? { self.subject == .newLeaderWithin ? .leader : nil }
    var expected: String { "at most \(SpanText.print(self.limit))" }
    private var isElection: Bool { self.subject == .newLeaderWithin }

    func check(_ course: RunCourse) -> CheckResult {
        if self.isElection, course.history.isOfExistingCluster, course.quorumDoubt != nil {
            return .notApplicable("the faults are unknown")
        }
        return TimeSamples(of: course).check(self.subject, limit: self.limit) { _, evidence in
            let waits = self.waits(in: course).sorted { $0.length > $1.length }
            let excesses = waits.prefix { $0.length > self.limit }.map {
                self.excess($0, evidence, course)
            }
            if let worst = excesses.first(where: { if case .violated = $0 { true } else { false } })
                ?? excesses.first
            {
                return worst
            }
            if let open = waits.first(where: { $0.lengthMax > self.limit }) {
                return .undecided(
                    "The \(self.isElection ? "run ended during an election" : "load ended during a write outage"), which may have exceeded its time limit.",
                    detail: self.detail(of: open, course),
                    observed: self.observed(waits[0]),
                    evidence: evidence
                )
            }
            var note = ""
            if !self.isElection, let widest = course.writes.outages.max(by: { $0.gap < $1.gap }),
                widest.withoutQuorum > 0
            {
                note =
                    "Clients saw a gap of \(Figures.duration(widest.gap)), including \(Figures.duration(widest.withoutQuorum)) without a quorum."
            }
            return .met(evidence, observed: waits.first.map(self.observed) ?? "none", note: note)
        }
    }

    private func waits(in course: RunCourse) -> [Wait] {
        guard !self.isElection else {
            return course.elections.filter { !$0.isCutShort || $0.length > self.limit }.map {
                Wait(
                    length: $0.length,
                    // Without a quorum at the end, no leader was due.
                    lengthMax: $0.newLeader == nil
                        && $0.counted.last?.upperBound == $0.time.upperBound ? .max : $0.length,
                    time: $0.time,
                    fault: $0.fault,
                    isOver: $0.newLeader != nil
                )
            }
        }
        return course.writes.outages.map { outage in
            var lengthMax = outage.length
            if !outage.isClosed {
                // It had ended by the first write after the load.
                let next = course.history.operations.first {
                    $0.ret >= outage.time.upperBound && course.history.wrote($0)
                }
                // Older runs have no such write, and are judged by the part that they saw.
                let end = next?.ret ?? outage.time.upperBound
                lengthMax = course.majority.length(within: outage.time.lowerBound..<end)
            }
            return Wait(
                length: outage.length,
                lengthMax: lengthMax,
                time: outage.time,
                fault: outage.fault,
                isOver: outage.isClosed
            )
        }
    }

    /// The result for a wait above the limit: a violation, unless the lab may have caused it.
    private func excess(_ wait: Wait, _ evidence: [Evidence], _ course: RunCourse) -> CheckResult {
        let isLeaderless = self.isElection && !wait.isOver
        let sentence =
            isLeaderless
            ? "No new leader was observed after the leader was lost."
            : "\(self.isElection ? "An election" : "A write outage") exceeded its time limit."
        let (detail, observed) = (
            self.detail(of: wait, course), isLeaderless ? "never" : self.observed(wait)
        )
        guard let delay = course.lateness.share(of: course.majority.pieces(of: wait.time)),
            wait.length - delay.length <= self.limit
        else {
            return .violated(sentence, witness: detail, observed: observed, evidence: evidence)
                .doubted(course.quorumDoubt ?? course.harnessDoubt(during: wait.time))
        }
        // A delay that makes the whole run doubtful is reported separately.
        return .undecided(
            delay.longest.complaint == nil ? delay.longest.sentence : sentence,
            detail: "\(detail) Harness delays account for \(Figures.duration(delay.length)) of it.",
            observed: observed,
            evidence: evidence
        )
    }

    private func observed(_ wait: Wait) -> String {
        (wait.isOver ? "" : "at least ") + Self.rounded(wait.length)
    }

    private func detail(of wait: Wait, _ course: RunCourse) -> String {
        let whole = Int64(wait.time.count)
        let excluded =
            whole == wait.length
            ? "" : ", of which \(Self.rounded(whole - wait.length)) without a quorum does not count"
        let cause = wait.fault.map { "The fault was \(course.faults[$0].title)." }
        return
            "The \(self.isElection ? "election" : "outage") at \(Figures.moment(wait.time.lowerBound)) lasted \(wait.isOver ? "" : "over ")"
            + "\(Self.rounded(whole))\(excluded). The limit is \(SpanText.print(self.limit)). \(cause ?? "No fault explains it.")"
    }

    private static func rounded(_ nanoseconds: Int64) -> String {
        SpanText.print((nanoseconds + 500_000) / 1_000_000 * 1_000_000)
    }
}
