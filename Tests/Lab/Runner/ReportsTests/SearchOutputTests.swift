import Histories
import LabEvents
import Reports
import Testing
import Verdicts

/// The end of a search's output in the terminal.
@Suite struct SearchOutputTests {
    private var set = RunSet(experiment: "explore", reproduce: "", planned: 1)

    init() {
        self.set.findings = []
        self.set.runs = [RunSample(verdict: .holds, sentence: "Holds")]
    }

    @Test func `it says why steps were skipped, and why kinds are missing`() {
        var set = self.set
        set.faultKinds = ["kill", "reset", "clock", "corrupt", "power-loss"]
        set.faultCounts = ["kill": 2]
        set.excludedKinds = ["power-loss", "corrupt"]
        set.unrequestedKinds = ["clock", "corrupt"]
        set.count(skipped: [.noLeader, .loadEnded])
        set.count(skipped: [.noLeader])
        #expect(
            set.report.remarks(in: "search") == [
                "Faults that took effect: kill 2.",
                "Skipped steps: 2 found no leader; 1 came after the load.",
                "Not tested: reset. Excluded: corrupt, power-loss. Drawn only on request: clock.",
            ]
        )
    }

    @Test func `it warns of the cluster file only with a finding`() {
        var set = self.set
        set.hasClusterFile = true
        #expect(set.report.remarks(in: "search").isEmpty)
        set.findings = [
            SearchFinding(symptom: "lost-write", sentence: "", foundAfter: 0, directory: "a")
        ]
        #expect(set.report.remarks(in: "search").last?.contains("your cluster file") == true)
    }

    @Test func `it lists only the inconclusive runs that belong to no finding`() {
        var set = self.set
        set.runs = (UInt64(1)...2).map { seed in
            var run = RunSample(verdict: .inconclusive, sentence: "Inconclusive: \(seed)")
            run.seed = seed
            return run
        }
        var finding = SearchFinding(symptom: "crash", sentence: "", foundAfter: 0, directory: "a")
        finding.seeds = [1]
        set.findings = [finding]
        let lines = set.report.remarks(in: "search").filter { $0.hasPrefix("Inconclusive") }
        #expect(lines == ["Inconclusive: 2"])
    }

    @Test func `the verdict on a system names neither a store nor what every search has`() {
        var set = self.set
        set.caveats = [.uncheckedFailover]
        (set.runs[0].store, set.runs[0].isSystem) = ("raft", true)
        #expect(
            set.report.sentenceWithStore == "Holds: The search has no finding. 1 of 1 run held."
        )
    }
}
