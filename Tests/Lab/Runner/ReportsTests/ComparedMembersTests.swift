import Histories
import Reports
import Testing
import Verdicts

@Suite struct ComparedMembersTests {
    @Test(arguments: [false, true])
    func `a search must compare each member in some run`(isCompared: Bool) {
        var set = RunSet(experiment: "try", reproduce: "", planned: 3)
        set.findings = []
        let runs: [[String: Bool]?] = [
            ["a1": true, "a2": false], nil, ["a1": false, "a2": isCompared],
        ]
        set.runs = runs.map { members in
            var run = RunSample(verdict: .holds, sentence: "Holds")
            run.comparedMembers = members
            return run
        }
        #expect(set.report.status == (isCompared ? .holds : .inconclusive))
        #expect(set.report.sentence.contains("a digest of a2 with") != isCompared)
    }
}
