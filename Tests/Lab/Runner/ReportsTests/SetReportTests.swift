import Basics
import Documents
import Foundation
import Histories
import LabEvents
import Reports
import Results
import ResultText
import Testing
import TestSupport
import Timelines
import Verdicts

@Suite struct SetReportTests {
    /// A set with one election in each run; the times are milliseconds.
    private func set(_ variants: [Int64]...) -> RunSet {
        var set = RunSet(
            experiment: "<b>",
            reproduce: "tern run x",
            planned: variants.joined().count
        )
        for (index, times) in variants.enumerated() {
            for time in times {
                var run = RunSample(verdict: .holds, sentence: "Holds: <b>")
                run.variant = ["<b>=\(index)"]
                run.faults = [
                    FaultSample(fault: "kill <b>", times: ["newLeader": time * 1_000_000])
                ]
                set.runs.append(run)
            }
        }
        return set
    }

    @Test func `variants with different verdicts are told apart`() {
        var set = self.set([1, 1], [1, 1])
        set.runs[0].verdict = .violated
        #expect(SetReport(set).sentence.contains("=0 was violated in 1 of 2 runs"))
    }

    @Test func `runs of an older version are not compared with an application's share`() throws {
        var set = self.set(Array(repeating: 1, count: 10), Array(repeating: 1, count: 10))
        func count(_ failed: Int) throws -> RequestCount {
            try JSONDecoder().decode(
                RequestCount.self,
                from: Data(#"{"requests":100,"failed":\#(failed)}"#.utf8)
            )
        }
        for index in set.runs.indices {
            set.runs[index].failedRequests = try count(30)
            if index >= 10 { set.runs[index].applicationRequests = try count(0) }
        }
        #expect(SetReport(set).sentence.contains("cannot tell"))
        for index in 0..<10 { set.runs[index].applicationRequests = try count(30) }
        #expect(SetReport(set).sentence.contains("is better"))
    }

    @Test(arguments: [(0, false), (900, false), (3_000, true)] as [(Int64, Bool)])
    func `a variant is slower only if the lower ends of its times are`(least: Int64, isSlower: Bool)
    {
        var set = self.set(Array(1_000..<1_010), Array(4_000..<4_010))
        for index in 10..<20 {
            set.runs[index].faults[0].lowerEnds = ["newLeader": least * 1_000_000]
        }
        let report = SetReport(set)
        #expect(report.sentence.contains("is better than") == isSlower)
        #expect(report.sentence.contains("cannot tell") != isSlower)
        #expect(report.table.contains { $0.contains("<=4.0") })
    }

    @Test func `the p-value is the share of all orders that are as extreme`() {
        let splits = (0..<512).filter { $0.nonzeroBitCount == 4 }.map { mask in
            (0..<Int64(9)).filter { mask >> $0 & 1 == 1 }
        }
        let distances = splits.map { abs($0.reduce(0, +) - 16) }
        for (one, distance) in zip(splits, distances) {
            let expected = Double(distances.count { $0 >= distance }) / Double(splits.count)
            let found = RankTest.pValue(one, (0..<9).filter { !one.contains($0) })
            #expect(abs(found - expected) < 1e-12)
        }
        #expect(RankTest.pValue([1, 1, 1, 1, 1], [1, 1, 1, 1, 1]) == 1)
        #expect(RankTest.threshold(of: [0.04, 0.5, 0.6, 0.7]) == nil)
        #expect(RankTest.threshold(of: [0.02, 0.024, 0.6, 0.7]) == 0.024)
    }

    @Test(arguments: [5, 30]) func `equal variants are rarely called different`(_ runs: Int) {
        var random = SeededRandom(seed: 1)
        func times(from least: Int) -> [Int64] {
            (0..<runs).map { _ in Int64(least + random.below(1_000)) }
        }
        let alarms = (0..<100).count { _ in
            SetReport(self.set(times(from: 0), times(from: 0), times(from: 0))).comparisons
                .contains(where: \.significant)
        }
        #expect(alarms <= 10)
        let real = SetReport(self.set(times(from: 0), times(from: 1_500))).comparisons[0]
        #expect(real.significant && real.slower == "<b>=1")
        #expect(!SetReport(self.set([1, 2, 3], [901, 902, 903])).comparisons[0].significant)
    }

    @Test func `a percentile is checked for each variant, without inconclusive runs`() throws {
        var set = self.set((1...10).map { $0 * 100 } + [9_000], [100, 2_000])
        set.runs[10].verdict = .inconclusive
        let limit = try #require(PercentileLimit(name: "newLeaderWithin.p90", limit: 900_000_000))
        set.limits = [limit]
        let report = SetReport(set)
        #expect(report.table.contains { $0.contains("10  0.55/0.90/1.00") })
        #expect(report.table.allSatisfy { $0.count <= 80 })
        #expect(report.variants.flatMap(\.expectations).map(\.status) == [.holds, .violated])
        #expect(report.status == .violated)
        #expect(try report.text(as: .junit).contains("tests=\"6\" failures=\"1\" errors=\"1\""))
        func result(_ waits: TimeSample...) -> ExpectationResult {
            limit.result(of: TimeSamples(elections: waits))
        }
        #expect(result(.init(1), .init(1, isOver: false)).status == .inconclusive)
        #expect(!result().isApplicable)
        #expect(result(.init(limit.limit + 5, harnessDelay: 5)).status == .inconclusive)
        #expect(result(.init(limit.limit + 5, harnessDelay: 4)).status == .violated)
    }

    @Test func `a set limits the elections of each service apart`() throws {
        var set = self.set([1, 1])
        set.limits = [try #require(PercentileLimit(name: "newLeaderWithin.p50", limit: 10))]
        for index in 0..<2 {
            set.runs[index].serviceSamples = [("db", [1, 1, 1]), ("b", [11])].map { name, times in
                var samples = TimeSamples(
                    elections: times.map { TimeSample(Int64($0)) },
                    electionResolution: 0
                )
                samples.service = name
                return samples
            }
        }
        let stored = try JSONDecoder().decode(RunSet.self, from: JSONEncoder().encode(set))
        let results = SetReport(stored).variants[0].expectations
        #expect(results.map(\.subject) == ["db", "b"])
        #expect(results.map(\.status) == [.holds, .violated])
    }

    @Test func `a sample of an older set gets bounds`() throws {
        let text = #"{"length":900,"isOver":true,"harnessDelay":100,"uncertainty":50}"#
        let sample = try JSONDecoder().decode(TimeSample.self, from: Data(text.utf8))
        #expect(sample.bounds.least == 750 && sample.bounds.most == 900)
        let saved = String(decoding: try JSONEncoder().encode(sample), as: UTF8.self)
        #expect(saved.contains(#""length":900"#) && saved.contains(#""uncertainty":50"#))
    }

    @Test func `a set pools the outages of its runs, with or without a fault`() throws {
        var set = self.set([1, 1])
        set.limits = ["writeOutage.p90", "newLeaderWithin.p90"].compactMap {
            PercentileLimit(name: $0, limit: 10)
        }
        for index in 0..<2 { set.runs[index].samples = TimeSamples(writes: 5) }
        #expect(SetReport(set).status == .holds)
        #expect(try SetReport(set).text(as: .junit).contains("<skipped message=\"Not applicable"))
        #expect(try SetReport(set).text(as: .html).contains(">not applicable<"))
        set.runs[1].samples?.writeOutages = [.init(11)]
        #expect(SetReport(set).status == .violated)
        #expect(SetReport(set).variants[0].expectations[0].evidence == "10 writes, 1 outage")
        for index in 0..<2 { set.runs[index].verdict = .inconclusive }
        #expect(SetReport(set).variants[0].expectations.allSatisfy { $0.status == .inconclusive })
    }

    @Test func `a variant with missing samples is not called faster`() {
        var set = self.set([1, 2, 3, 4, 5, 6], [901, 902, 903, 904, 905])
        set.runs[0].faults[0].times = [:]
        #expect(SetReport(set).comparisons.isEmpty)
        #expect(SetReport(set).sentence.contains("cannot tell"))
    }

    @Test func `a set opens with the better variant and its drawbacks`() {
        var set = self.set([901, 902, 903, 904, 905], [101, 102, 103, 104, 105])
        for index in set.runs.indices {
            set.runs[index].needlessElections = index / 5 * 2
            // Significant, but under a tenth.
            set.runs[index].latency = ["p50": 1_000_000 + Int64(index)]
            set.runs[index].store = "etcd 3.5.16"
            set.runs[index].configuration = ["members": index < 5 ? "3" : "5", "links": "proxy"]
        }
        let report = SetReport(set)
        #expect(
            report.sentence
                == "Holds: <b>=1 is better than <b>=0 in failover time (100 ms against 900 ms), but worse in"
                + " needless elections (10 in 5 runs against 0 in 5 runs). 10 of 10 runs held."
        )
        #expect(
            report.remarks(in: "").contains("  members: 3 | 5")
                && !report.remarks(in: "").joined().contains("proxy")
        )
        #expect(
            SetReport(self.set([1, 2, 3], [901, 902, 903])).sentence.hasPrefix(
                "Holds: In these runs, <b>=1 was slower than <b>=0 to fail over, by 900 ms. They are too few"
            )
        )
    }

    @Test(arguments: [
        ([String](), ["cut @clients n1"], 0..<6, true),
        (["kill n1"], ["kill n1 n2"], 0..<6, true),
        // An optional fault that one variant skipped in most runs.
        (["pause n1"], ["pause n1"], 0..<1, true),
        (["pause n1"], ["pause n1"], 0..<5, false),
        (["kill n1", "compact 17"], ["kill n3", "compact 25"], 0..<6, false),
    ])
    func `variants that ran different faults have no winner`(
        _ ofFaster: [String],
        _ ofSlower: [String],
        _ runs: Range<Int>,
        _ differ: Bool
    ) {
        var set = self.set(Array(100..<106), Array(900..<906))
        for index in runs {
            set.runs[index].faults += ofFaster.map { .init(fault: $0, times: [:]) }
        }
        for index in 6..<12 {
            set.runs[index].faults += ofSlower.map { .init(fault: $0, times: [:]) }
        }
        let sentence = SetReport(set).sentence
        #expect(sentence.contains("is better than") != differ, "\(sentence)")
        #expect(sentence.contains("<b>=1 had \"\(ofSlower[0])\"") == differ, "\(sentence)")
    }

    @Test func `the answer has what restores rolled back`() {
        var set = self.set([1, 2, 3])
        #expect(!SetReport(set).sentence.contains("rolled back"))
        (set.runs[0].rolledBackWrites, set.runs[1].rolledBackWrites) = (40, 2)
        #expect(
            SetReport(set).sentence.hasSuffix(
                "Restores rolled back 42 acknowledged writes in 2 runs."
            )
        )
        (set.runs[0].variant, set.runs[0].silentWatchers, set.runs[2].verdict) = (
            ["a"], 3, .violated
        )
        #expect(
            SetReport(set).sentence.contains(
                "With a, restores rolled back 40 acknowledged writes in 1 run, and did not notify 3 watchers."
            )
        )
    }

    @Test func `a report and a set mark an outage that two faults share`() throws {
        var run = AssessedRun()
        try run.fault("pause n1", on: ["n1"], 2_000..<6_000)
        try run.fault("pause n2", on: ["n2"], 4_000..<6_000)
        let report = run.report(hang: 2_000..<7_000)
        let terminal = report.terminalSections(isDetailed: true).flatMap(\.terminalLines)
            .joined(separator: "\n")
        #expect(terminal.contains(/… with another\D*yes/), "\(terminal)")
        #expect(terminal.contains(/… counts in another\D*yes/), "\(terminal)")
        let cells = report.times.steps.map { report.timeWords.gap(in: .write, of: $0) }
        #expect(cells.map(\.first) == ["up to 5.1 s", "up to 3.1 s"])
        #expect(cells.map(\.last) == ["with another fault", "counts in another row"])
        let markdown = report.text(as: .markdown)
        let outages = report.faultRows.compactMap { $0["write outage"] }
        #expect(outages[0].contains(/^up to 5.1 s;.* with another fault$/))
        #expect(outages[1].contains(/^up to 3.1 s;.* counts in another row$/))
        #expect(markdown.contains(/longest write outage.* quorum; 5.0 s while/))
        #expect(
            markdown.contains("followed pause n1. During it, pause n2 was active.")
        )
        let directory = try TemporaryDirectory()
        try report.text(as: .json).write(
            toFile: "\(directory.path)/verdict.json",
            atomically: true,
            encoding: .utf8
        )
        var set = self.set()
        set.runs = [try RunSample(RunFiles(path: directory.path))]
        set.runs[0].verdict = .holds
        let notes = try SetReport(set).text(as: .markdown)
        #expect(notes.contains("more than one possible cause under pause n1, pause n2."))
        #expect(notes.contains("requests under pause n1 can include those of another"))
    }

    @Test(arguments: [
        (true, "also 5.1 s with 4.9 s without a quorum"),
        (false, "also up to 5.1 s counts in another row"),
    ])
    func `a row mentions an outage that is longer than its own`(
        isOwn: Bool,
        note: String
    ) throws {
        var run = AssessedRun()
        if !isOwn {
            try run.fault("pause n3", on: ["n3"], 1_000..<8_900)
            try run.fault("pause n1", on: ["n1"], 2_000..<6_900)
        } else {
            try run.fault("pause n2 n3", on: ["n2", "n3"], 2_000..<6_900)
            try run.fault("slow-cpu n1 50%", on: ["n1"], 2_010..<10_000)
        }
        let report = run.report(hang: 2_000..<7_000, secondHang: 8_900..<9_900)
        let row = report.times.steps[isOwn ? 1 : 0]
        #expect(report.timeWords.gap(in: .write, of: row) == ["up to 1.1 s", note])
        let terminal = report.terminalSections(isDetailed: true).flatMap(\.terminalLines)
        #expect(
            terminal.contains { $0.contains(/… longest during it +(up to )?5.1 s/) },
            "\(terminal)"
        )
        #expect(!report.text(as: .markdown).contains("longest of 2"))
    }

    @Test func `a report keeps an outage that includes a restore in the row of its start`() throws {
        var run = AssessedRun()
        try run.fault("pause n3", on: ["n3"], 1_000..<12_000)
        try run.fault("restore backup.db", on: ["n1", "n2", "n3"], 2_000..<6_700)
        let report = run.report(hang: 1_000..<12_000)
        let markdown = report.text(as: .markdown)
        #expect(markdown.contains("includes a restore"))
        #expect(
            markdown.contains(
                "followed pause n3. During it, restore"
            ),
            "\(markdown)"
        )
        #expect(report.text(as: .html).contains("row includes the time before it."))
    }

    @Test func `a set takes needless elections and the figures of Kubernetes from its runs`() throws
    {
        var run = AssessedRun(["apiservers": "api1 api2", "components": "manager"])
        try run.fault("pause n1", on: ["n1"], 1_000..<9_700)
        // The fault's own election, one at its heal, and one without a fault.
        for (term, time) in [(3, Int64(2_000)), (4, 10_000), (5, 18_000)] {
            run.add(LeaderEvent(member: "n2", term: term), at: time)
        }
        run.add(ComponentEvent(.lostLease, of: "manager"), at: 8_000)
        var details = RunDetails()
        (details.store, details.kubernetes) = ("etcd 3.5.16", "v1.31")
        let report = RunReport(
            run.report(through: ["api1", "api2"], hang: 7_000..<9_000).evaluation,
            details: details
        )
        let directory = try TemporaryDirectory()
        try report.text(as: .json).write(
            toFile: "\(directory.path)/verdict.json",
            atomically: true,
            encoding: .utf8
        )
        var set = self.set()
        set.runs = [try RunSample(RunFiles(path: directory.path))]
        #expect(set.runs[0].needlessElections == 2)
        #expect(
            SetReport(set).remarks(in: "").first
                == "With etcd 3.5.16, 25.0% of requests failed after the first 5 s of pause n1; the controller-manager lost its lease in 1 of 1 run."
        )
    }

    @Test func `a replay has a table only for a time limit, and a shrink is no replay`() {
        var set = self.set([1, 2])
        set.sought = "newLeaderWithin"
        #expect(!SetReport(set).table.isEmpty)
        set.sought = "exclusive"
        #expect(
            SetReport(set).table.isEmpty && SetReport(set).sentence.contains("returned in 0 of 2")
        )
        set.planned = 0
        #expect(SetReport(set).sentence.contains("Shrinking tried smaller experiments in 2 runs"))
    }

    @Test func `names stay text, and an unfinished set does not hold`() throws {
        var set = self.set([1, 2, 3, 4, 5], [901, 902, 903, 904, 905])
        set.planned = 11
        let report = SetReport(set)
        #expect(report.status == .inconclusive)
        #expect(
            try !report.text(as: .junit).contains("<b>")
                && !report.text(as: .markdown).contains("<b>")
        )
        #expect(try !report.text(as: .html).components(separatedBy: "</main>")[0].contains("<b>"))
    }

    @Test func `stored sets and runs of earlier versions keep opening`() throws {
        let snapshots =
            URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/Snapshots"
        let stored = try #require(try RunSet.named("\(snapshots)/set-1"))
        #expect(SetReport(stored.set).variants.map(\.faults.count) == [1])
        #expect(try RunSample(RunFiles(path: "\(snapshots)/former")).store.hasPrefix("etcd"))
    }
}
