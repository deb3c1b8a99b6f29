import Basics
import Checkers
import Documents
import Histories
import Reports
import ResultText
import Results
import Testing
import Verdicts

/// The order of the checks decides nothing, and their wording no status.
@Suite struct IndependentChecksTests {
    enum Run: CaseIterable {
        case holds, lostWrite, exceededLimits, crashesAndLoss, doubts

        var status: RunStatus {
            switch self {
            case .holds: .holds
            case .doubts: .inconclusive
            case .lostWrite, .exceededLimits, .crashesAndLoss: .violated
            }
        }

        var evaluation: RunEvaluation {
            var expectations = Expectations()
            expectations.lostAcks = nil
            var known = CheckOutcome()
            switch self {
            case .holds, .lostWrite: break
            case .exceededLimits: (expectations.writeOutage, expectations.newLeaderWithin) = (1, 1)
            case .crashesAndLoss:
                known.violations = ["n1", "n2"].map {
                    Violation(.memberCrash, sentence: "\($0) died.")
                }
                known.undecided = [Undecided(.environment, "The disk was full.")]
            case .doubts:
                (expectations.progress, expectations.operationsMin) = (true, 1_000_000)
                expectations.lostAcks = 0
                known.undecided = ["n1", "n2"].map { Undecided(.environment, "\($0) had no port.") }
            }
            let hasLoss = [.lostWrite, .crashesAndLoss].contains(self)
            let history = SmallRun.report(hasLoss ? .violated : .holds).history
            return RunEvaluation(of: history, against: expectations, known: known)
        }
    }

    /// The terminal's two forms, and all files.
    private func texts(of report: RunReport) -> [String] {
        let terminal = TerminalReport(report.result, answers: [], closing: [], store: nil)
        return [terminal.short(.init(), areOptional: false, observations: [])]
            + [terminal.detailed(.init())] + ReportForm.allCases.map(report.text)
    }

    @Test(arguments: Run.allCases)
    func `shuffled checks give the same status and the same reports`(_ run: Run) {
        let evaluation = run.evaluation
        #expect(evaluation.status == run.status)
        let expected = self.texts(of: RunReport(evaluation, details: RunDetails()))
        var random = SeededRandom(seed: 1)
        for _ in 0..<5 {
            let checks = evaluation.findings.checks.shuffled(using: &random)
            let shuffled = RunEvaluation(evaluation, findings: Findings(numbering: checks))
            #expect(shuffled.status == run.status)
            #expect(self.texts(of: RunReport(shuffled, details: RunDetails())) == expected)
        }
    }

    @Test(arguments: Run.allCases)
    func `one word for every finding changes no status, violation or reason for doubt`(_ run: Run) {
        let evaluation = run.evaluation
        let checks = evaluation.findings.checks.map { check in
            var check = check
            check.expectation?.sentence = "word"
            for index in check.violations.indices { check.violations[index].sentence = "word" }
            for index in check.doubts.indices { check.doubts[index].sentence = "word" }
            return check
        }
        let result = evaluation.result
        let reworded = RunEvaluation(evaluation, findings: Findings(numbering: checks)).result
        #expect(reworded.status == run.status)
        #expect(reworded.checks.map(\.status) == result.checks.map(\.status))
        #expect(reworded.violations.map(\.kind) == result.violations.map(\.kind))
        // Doubts that have become equal count once.
        #expect(Set(reworded.doubts.map(\.reason)) == Set(result.doubts.map(\.reason)))
        #expect(reworded.remarks.map(\.kind) == result.remarks.map(\.kind))
    }

    /// A renderer that compared sentences would print equal ones less often than different ones.
    @Test(arguments: Run.allCases)
    func `one word for every sentence changes the structure of no report`(_ run: Run) {
        let report = RunReport(run.evaluation, details: RunDetails())
        var (same, different) = (report, report)
        var count = 1_000
        same.result.reword { "Word1000" }
        different.result.reword {
            count += 1
            return "Word\(count)"
        }
        let texts = self.texts(of: same)
        #expect(texts.allSatisfy { $0.contains("Word1000") || run == .holds })
        #expect(
            self.texts(of: different).map { $0.replacing(/Word\d{4}/, with: "Word1000") } == texts
        )
    }

    @Test func `a finding that a check states is printed once, and any other has its own line`() {
        let lines = Run.crashesAndLoss.evaluation.result.lines.filter { $0.hasPrefix("  FAIL") }
        #expect(lines.count == 2)
        #expect(lines.last == "  FAIL n1 died.")
    }
}

extension RunResult {
    /// Replaces every sentence that is not empty.
    fileprivate mutating func reword(_ word: () -> String) {
        func replace(_ text: inout String) { if !text.isEmpty { text = word() } }
        func replaceAll(_ texts: inout [String]) { texts = texts.map { _ in word() } }
        replace(&self.headline)
        replaceAll(&self.summary)
        replaceAll(&self.caveats)
        for index in self.checks.indices {
            replace(&self.checks[index].text)
            replace(&self.checks[index].statement)
            replace(&self.checks[index].detail)
        }
        for index in self.violations.indices {
            replace(&self.violations[index].sentence)
            replace(&self.violations[index].detail)
            replaceAll(&self.violations[index].detailLines)
            replaceAll(&self.violations[index].witnessLines)
        }
        for index in self.explanations.indices {
            replace(&self.explanations[index].title)
            replaceAll(&self.explanations[index].notes)
        }
        for index in self.doubts.indices { replace(&self.doubts[index].sentence) }
        for index in self.remarks.indices { replace(&self.remarks[index].text) }
    }
}
