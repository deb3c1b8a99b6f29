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
    /// The cost of each restore, in order of time.
    package let restores: [RestoreOutcome]
    package let outcome: CheckOutcome
    package let results: [ExpectationResult]
    package let status: RunStatus
    /// Sentences that follow the verdict: crashes, likely causes and next steps.
    package private(set) var remarks: [String] = []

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
        var (checks, restores) = Self.check(course, held: expectations, effort: effort)
        checks.sweep.verdict = checks.sweep.verdict.explained(in: course, held: expectations)
        checks.order = checks.order.explained(in: course, held: expectations)
        var outcome = known
        if let complaint = course.delay?.complaint { outcome.doubt(complaint) }
        outcome.addRecorded(in: history)
        let crashes = CrashReview(of: course)
        outcome.findings += crashes.outcome.findings
        let pauses = PauseReview(of: course)
        for doubt in crashes.outcome.undecided + pauses.doubts { outcome.doubt(doubt) }
        checks.add(to: &outcome)
        if expectations.exclusive, let finding = course.program.exclusivity.finding {
            outcome.findings.append(finding)
        }
        if history.isTruncated, expectations.agreement {
            outcome.doubt("The last line of the history is truncated and was ignored.")
        }
        if let difference = AgreementChecker.difference(in: course) {
            outcome.findings.append(difference)
        }
        let results = expectations.results(of: checks, course: course)
        outcome.weigh(history, least: expectations.operationsMin, results: results)
        // Each undecided check is a reason for doubt, unless nothing at all was answered.
        for result in results where result.status == .inconclusive && checks.sweep.ok > 0 {
            outcome.doubt(result.statement)
        }
        outcome.requireFinalReads(in: history)
        let effects = FaultEffects(course.faults)
        if let doubt = effects.doubt { outcome.doubt(doubt) }
        self.init(
            course: course,
            outcome: outcome,
            results: results,
            sweep: checks.sweep,
            guarantees: Guarantees(checks.reports),
            restores: restores
        )
        self.remarks =
            (self.status == .holds ? [] : course.exits.sentences) + crashes.remarks + pauses.remarks
            + effects.remarks.filter { !outcome.undecided.contains($0) } + self.advice
            + UnsupportedEvent.remarks(on: history)
    }

    private static func check(
        _ course: RunCourse,
        held expectations: Expectations,
        effort: Effort
    ) -> (CheckerResults, [RestoreOutcome]) {
        guard course.epochs.all.count > 1 else {
            let leases = LeaseOptions(expectations, of: course.history)
            return (
                CheckerResults(
                    of: course.history,
                    held: expectations,
                    leases: leases,
                    effort: effort
                ), []
            )
        }
        let likely = PlacedHistory(course.history, course.epochs)
        let (results, placed) = CheckerResults.search(likely, held: expectations, effort: effort)
        return (results, RestoreOutcome.all(of: placed, course: course))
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
        guarantees: Guarantees = Guarantees(),
        restores: [RestoreOutcome] = []
    ) {
        self.course = course
        self.outcome = outcome
        self.results = results
        self.sweep = sweep
        self.guarantees = guarantees
        self.restores = restores
        var status = outcome.status
        for result in results { status = status.combined(with: result.status) }
        for fault in course.faults where fault.outcome != .effective {
            status = status.combined(with: .inconclusive)
        }
        self.status = status
    }
}

extension Verdict {
    /// Adds whether the member at fault was partitioned, and whether etcd allows its response.
    fileprivate func explained(in course: RunCourse, held expectations: Expectations) -> Verdict {
        guard case .invalid(var violation) = self, let id = violation.charge.answer else {
            return self
        }
        let answer = course.history.operations[id]
        let isCutOff = [answer.call, answer.ret].contains {
            course.states.state(at: min($0, course.duration)).cluster
                .isCutOff(course.history.members[Int(answer.member)])
        }
        if isCutOff { violation.charge.circumstance = "while partitioned" }
        if violation.kind == .staleRead, !expectations.serializableReadsMayBeStale,
            course.history.operationClass(answer) == .serializableRead
        {
            violation.detail +=
                " etcd allows stale serializable reads, but they are checked here as if they were"
                + " linearizable."
        }
        return .invalid(violation)
    }
}
