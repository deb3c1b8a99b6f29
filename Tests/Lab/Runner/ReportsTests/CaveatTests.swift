import Histories
import Reports
import Testing
import Verdicts

@Suite struct CaveatTests {
    @Test(arguments: ReportForm.allCases, [true, false])
    func `every form of a set and a search has the caveats`(form: ReportForm, isSearch: Bool) throws
    {
        var set = RunSet(experiment: "try", reproduce: "", planned: 1)
        set.runs = [RunSample(verdict: .holds, sentence: "Holds")]
        set.runs[0].caveats = [.uncheckedIsolation]
        set.caveats = [.uncheckedFailover]
        if isSearch { set.findings = [] }
        let (text, sentence) = (try set.report.text(as: form), set.report.sentence)
        #expect([text, sentence].allSatisfy { $0.contains("In 1 run: The promised isolation") })
        #expect(text.contains("failoverTime") && sentence.contains("failoverTime") != isSearch)
    }
}
