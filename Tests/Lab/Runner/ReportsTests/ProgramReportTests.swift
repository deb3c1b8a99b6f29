import Histories
import LabEvents
import Reports
import Testing
import Verdicts

@Suite struct ProgramReportTests {
    @Test(arguments: [([false, false], RunStatus.inconclusive), ([false, true], .holds)])
    func `a search needs a second holder in only one run`(holders: [Bool], status: RunStatus) {
        var set = RunSet(experiment: "try", reproduce: "", planned: holders.count)
        set.findings = []
        set.runs = holders.map { hasSecondHolder in
            var run = RunSample(verdict: .holds, sentence: "Holds")
            run.hasSecondHolder = hasSecondHolder
            return run
        }
        #expect(set.report.status == status)
    }

    @Test func `the JUnit cases do not depend on the lines that a program prints`() {
        let kinds: [ProgramEvent.Kind] = [.note, .act, .value]
        let all = kinds.map { kind in
            var history = SmallRun.history()
            history.header = HeaderKey.fields([.program: "./service"])
            history.events.append(ProgramEvent(kind, of: "app1", at: 0, text: "x").event(at: 0))
            let evaluation = RunEvaluation(of: history, against: .undeclared)
            #expect(evaluation.results.contains { $0.name == .takeovers } == (kind == .act))
            let text = RunReport(evaluation, details: RunDetails()).text(as: .junit)
            return text.matches(of: /<testcase .*? name="(.*?)"/).map { String($0.1) }.sorted()
        }
        #expect(Set(all).count == 1)
    }
}
