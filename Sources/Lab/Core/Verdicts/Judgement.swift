package import Checkers
import Faults
package import Histories

/// What a run amounts to.
///
/// There is one way from what was recorded to a verdict, and it is here: `tern run`, `check`, `report`
/// and `sim` take it, and the files they write say what came of it. It depends on the history, which
/// tells of the faults too, and on what the run is held to; the same two give the same verdict.
package struct Judgement: Sendable {
    /// How hard the checkers try before they leave a question undecided.
    package enum Effort: Sendable {
        case full
        /// Little, for thousands of histories a minute.
        case brief
    }

    package let course: RunCourse
    /// What the sweep says of reads and writes.
    package let sweep: SweepReport
    /// What the checkers of watches, leases and rights say.
    package let guarantees: Guarantees
    package let outcome: CheckOutcome
    package let results: [ExpectationResult]
    package let status: RunStatus

    /// Judges a history.
    ///
    /// - Parameters:
    ///   - history: What was recorded.
    ///   - expectations: What it is held to.
    ///   - known: What is known about the run and does not follow from its history.
    ///   - effort: How hard the checkers try.
    package init(
        of history: History,
        held expectations: Expectations,
        known: CheckOutcome = CheckOutcome(),
        effort: Effort = .full
    ) {
        let course = RunCourse(of: history)
        let verdicts = Guarantees.all(
            of: history,
            sweep: SweepOptions(expectations, effort),
            lease: LeaseOptions(expectations),
            isPatient: effort == .full
        )
        var report = verdicts.sweep
        report.verdict = report.verdict.told(in: course)
        var sweep = report.verdict
        // Nobody else speaks for what the watches say of reads and writes.
        if !expectations.watch, let contradiction = verdicts.contradiction {
            sweep = .invalid(contradiction)
        }
        let guarantees = verdicts.guarantees
        var outcome = known
        if let complaint = course.delay?.complaint { outcome.doubt(complaint) }
        outcome.addRecorded(in: history)
        if expectations.linearizable { outcome.add(sweep) }
        if expectations.watch { outcome.add(guarantees.watch) }
        if expectations.lease { outcome.add(guarantees.lease) }
        if expectations.users { outcome.add(guarantees.users) }
        if history.isTruncated, expectations.agreement {
            outcome.doubt("The last line of the history is truncated and was ignored.")
        }
        outcome.compare(course.agreement, isWanted: expectations.agreement)
        outcome.weigh(report, least: expectations.operationsMin)
        self.init(
            course: course,
            outcome: outcome,
            results: expectations.results(
                verdict: sweep,
                watch: guarantees.watch?.verdict ?? .valid,
                lease: guarantees.lease?.verdict ?? .valid,
                users: guarantees.users,
                lost: expectations.lostAcks == nil ? nil : LostWrites(history),
                course: course
            ),
            sweep: report,
            guarantees: guarantees
        )
    }

    /// A judgement made up of its parts; the word follows from them.
    ///
    /// A violation, proven or expected, outweighs doubt; a fault that did not bite or did not heal is
    /// doubt, because what the run shows is then not what it was asked.
    package init(
        course: RunCourse,
        outcome: CheckOutcome,
        results: [ExpectationResult] = [],
        sweep: SweepReport = SweepReport(verdict: .valid),
        guarantees: Guarantees = Guarantees()
    ) {
        self.course = course
        self.outcome = outcome
        self.results = results
        self.sweep = sweep
        self.guarantees = guarantees
        var status = outcome.status
        for result in results { status = status.combined(with: result.status) }
        for fault in course.faults where fault.outcome != .effective {
            status = status.combined(with: .inconclusive)
        }
        self.status = status
    }
}

extension Verdict {
    /// The same, saying so when the member that answered wrongly heard nobody who could lead.
    fileprivate func told(in course: RunCourse) -> Verdict {
        guard case .invalid(var violation) = self, let id = violation.charge.answer else {
            return self
        }
        let answer = course.history.operations[id]
        // A fault takes effect a little before that is known.
        let faults = course.faults.map { record in
            var record = record
            record.effectiveStart = nil
            return record
        }
        let isCutOff = [answer.call, answer.ret].contains { time in
            let time = min(time, course.duration)
            let voters = course.timeline.voters(at: time)
            return Reachability(members: voters, under: faults, at: time)
                .isCutOff(course.history.members[Int(answer.member)])
        }
        if isCutOff { violation.charge.circumstance = "cut off" }
        return .invalid(violation)
    }
}

extension SweepOptions {
    init(_ expectations: Expectations, _ effort: Judgement.Effort) {
        self.init()
        self.serializableReadsAreLinearizable = !expectations.serializableReadsMayBeStale
        guard effort == .brief else { return }
        // Many short searches find more than a few long ones.
        self.searchStepsMax = 20_000
        // One history in a hundred would else take longer than all others together.
        self.planWorkMax = 5_000_000
    }
}

extension LeaseOptions {
    fileprivate init(_ expectations: Expectations) {
        self.init()
        self.clockDriftMax = expectations.clockDriftMax
    }
}
