import Histories
import LabEvents
import Reports
import Testing
import Verdicts

@Suite struct JUnitTests {
    private func names(in text: String) -> [Substring] {
        text.matches(of: /<testcase (classname=".*?" name=".*?")/).map(\.1)
    }

    @Test func `the cases of a run have the same names whatever happened`() {
        let all = SmallRun.Variant.allCases.map {
            self.names(in: SmallRun.report($0).text(as: .junit))
        }
        #expect(Set(all).count == 1)
        #expect(Set(all[0]).count == all[0].count)
        #expect(!all[0].contains { $0.contains("n1") })
    }

    @Test(arguments: [false, true])
    func `the cases of a set have the same names whatever happened`(isSearch: Bool) throws {
        let outcomes: [(String, [RunStatus])] = [
            ("etcd 3.5.16", [.holds, .holds, .holds]), ("etcd 3.6.1", [.violated]),
            ("", [.inconclusive, .holds]),
        ]
        let all = try outcomes.map { store, verdicts in
            var set = RunSet(experiment: "try", reproduce: "", planned: 3)
            set.runs = verdicts.map { RunSample(verdict: $0, sentence: $0.word) }
            set.runs[0].store = store
            if isSearch { set.findings = [] }
            let text = try set.report.text(as: .junit)
            #expect(store.isEmpty || text.contains("name=\"store\" value=\"\(store)\""))
            #expect(set.report.sentenceWithStore.contains(store) || store.isEmpty)
            return self.names(in: text)
        }
        #expect(Set(all).count == 1)
    }

    @Test(arguments: ["testsuite", "testcase"])
    func `the times add up to the run's duration`(element: String) {
        let times = SmallRun.report().text(as: .junit).matches(of: /<(\w+) .* time="(.*?)"/)
            .filter { $0.1 == element }.compactMap { Double($0.2) }
        #expect(times.reduce(0, +) == 6.2)
    }

    @Test func `a caveat is the body of a skipped case, which GitLab shows`() {
        var history = SmallRun.history()
        history.header = HeaderKey.fields([.substituteStore: "yes"])
        var details = RunDetails()
        details.store = "tern 3.6.14"
        let report = RunReport(RunEvaluation(of: history, against: .undeclared), details: details)
        let text = report.text(as: .junit)
        #expect(text.contains(">\(Caveat.substituteStore.sentence)</skipped>"))
        #expect(text.contains("name=\"store\" value=\"ternd (as etcd 3.6.14)\""))
        for form in ReportForm.allCases {
            #expect(report.text(as: form).contains("No etcd was found"))
        }
    }
}
