import Documents
import Faults
import Histories
import LabEvents
import Reports
import Testing
import Verdicts

/// The words and tables of a report on a cluster without a known quorum.
@Suite struct SystemReportTests {
    private func report(_ header: KeyValuePairs<String, String>) throws -> RunReport {
        var run = AssessedRun(header)
        try run.fault("pause n2", on: ["n2"], 1_000..<3_000)
        return run.report()
    }

    @Test(arguments: [
        ("system", "toy", false), ("lacks", "leader", false), ("cluster", "toy", true),
    ])
    func `a page speaks only of a known quorum`(key: String, value: String, isKnown: Bool) throws {
        let page = try self.report([key: value, "zones": "n1=a n2=b n3=c"]).text(as: .html)
        let mentions = page.split(separator: "\n").filter { $0.contains(" quorum") }
        #expect(mentions.isEmpty != isKnown)
    }

    @Test func `the coverage has only possible kinds and known roles`() throws {
        let kinds: [FaultKind] = [
            .kill, .upgrade, .corrupt, .emptyDisk, .namedOperation, .defrag, .clock,
        ]
        let store = FaultCoverage(of: try self.report([:]).evaluation.analysis)
        #expect(kinds.filter { !store.unused.contains($0) } == [.emptyDisk, .namedOperation])
        let system = FaultCoverage(
            of: try self.report(["system": "toy", "lacks": "leader"]).evaluation.analysis
        )
        #expect(kinds.filter { !system.unused.contains($0) } == [.defrag])
        #expect(system.roles == [.member] && system.rows.map(\.hits) == [[.member: 1]])
    }

    @Test(arguments: [nil, 17780])
    func `a search counts known issues only if it has one`(issue: Int?) {
        var finding = SearchFinding(
            symptom: "lost-write",
            sentence: "",
            foundAfter: 0,
            directory: "a"
        )
        finding.issue = issue
        var set = RunSet(experiment: "search", reproduce: "", planned: 0)
        set.findings = [finding]
        #expect(set.report.reasons[0].contains("known issue") == (issue != nil))
    }

    @Test func `a hang on an overloaded machine is no finding until it is confirmed`() {
        func isFinding(_ finding: SearchFinding) -> Bool {
            var set = RunSet(experiment: "search", reproduce: "", planned: 1)
            (set.runs, set.findings) = ([RunSample(verdict: .holds, sentence: "")], [finding])
            #expect(set.report.status == (finding.isHang ? .inconclusive : .violated))
            return set.report.reasons[0] != "The search has no finding."
        }
        var hang = SearchFinding(
            symptom: "no-recovery",
            sentence: "",
            foundAfter: 0,
            directory: "a"
        )
        var loss = SearchFinding(symptom: "lost-write", sentence: "", foundAfter: 0, directory: "b")
        loss.add(seed: 1, wasOverloaded: true)
        hang.add(seed: 1, wasOverloaded: true)
        hang.addReplay(hasSymptom: false)
        #expect(isFinding(loss) && !isFinding(hang))
        var repeated = hang
        repeated.add(seed: 2, wasOverloaded: false)
        repeated.add(seed: 3, wasOverloaded: true)
        hang.addReplay(hasSymptom: true)
        #expect(isFinding(hang) && isFinding(repeated))
    }

    @Test(arguments: [(["b"], RunStatus.holds), (["a", "b"], .inconclusive)])
    func `a search needs each required text in one run`(_ second: [String], _ status: RunStatus) {
        var set = RunSet(experiment: "search", reproduce: "", planned: 2)
        set.findings = []
        set.runs = [["a"], second].map { texts in
            var run = RunSample(verdict: .holds, sentence: "")
            run.unloggedTexts = texts
            return run
        }
        #expect(set.report.status == status)
    }

    @Test func `a search counts its faults by kind`() throws {
        var set = RunSet(experiment: "search", reproduce: "", planned: 0)
        set.findings = []
        #expect(set.report.paragraphs.isEmpty)
        for faults in [["pause n1", "kill n2"], ["pause @leader", "isolate n1"]] {
            var run = RunSample(verdict: .holds, sentence: "")
            run.faults = faults.map { FaultSample(fault: $0, times: [:]) }
            set.countFaults(of: run)
        }
        let summary = "Faults that took effect: pause 2, isolate 1, kill 1."
        #expect(set.report.remarks(in: "") == [summary])
        #expect(try set.report.text(as: .json).contains("faultCounts"))
    }

    @Test func `no semicolon follows a sentence in a cell`() {
        #expect(Cell("Yes.", notes: ["Source: a", "b"]).plainText == "Yes. Source: a; b")
    }

    @Test(arguments: ["n2", "postgresql2"])
    func `an election's range fits a terminal`(successor: String) throws {
        var run = AssessedRun(["system": "toy"])
        try run.fault("pause @leader", on: ["n1"], 2_000..<9_000)
        run.add(LeaderEvent(member: successor, term: 3, lag: 2_000_000_000), at: 6_000)
        let lines = run.report(hang: 2_000..<6_000).terminalSections(isDetailed: true)[0]
            .terminalLines
        #expect(lines.contains { $0.contains("pause @leader → n1  2.0 s to 4.0 s") }, "\(lines)")
        #expect(lines.allSatisfy { $0.count <= 80 } && lines.contains { $0.hasSuffix(successor) })
    }
}
