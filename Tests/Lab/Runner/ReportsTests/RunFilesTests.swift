import Checkers
import Foundation
import Histories
import Reports
import TestSupport
import Testing
import Verdicts

@Suite struct RunFilesTests {
    private let directory: TemporaryDirectory

    init() throws {
        self.directory = try TemporaryDirectory()
    }

    @Test func `a run is judged again from its history, whatever was said of it`() throws {
        try self.lay(out: SmallRun.report(.holds), against: Self.promises)
        let report = try RunFiles(path: self.directory.path).report()
        #expect(report.status == .holds, "\(report.sentence)")
        #expect(report.expectations.map(\.name) == [.linearizable, .writeOutage, .agreement])
        try self.write("verdict.json", report.text(as: .json))

        try self.lay(out: SmallRun.report(.violated), against: Self.promises)
        let changed = try RunFiles(path: self.directory.path).report()
        #expect(changed.status == .violated)
        #expect(changed.outcome.violations.first?.name == "lost-write")
    }

    @Test func `a history without promises says in every form why it is broken`() {
        var history = SmallRun.history()
        for event in history.events.indices where history.events[event].name == "agreement" {
            history.events[event].fields.append(.init("n4", "9af2"))
        }
        let words = CheckText(RunRecord(ofFile: history))
        #expect(words.evaluation.status == .violated)
        #expect(words.text.contains("The members hold different data."))
        #expect(words.json.contains("The members hold different data."))
    }

    /// What `verdict.json` said of a run before histories said what they are held to.
    private static let former = """
        {"version": 1, "verdict": "holds", "sentence": "Holds: …", "reproduce": "tern run small",
        "run": {"id": "0001", "experiment": "small", "workload": "register", "cluster": "three",
        "members": ["n1"], "store": "etcd 3.4.23", "lab": "Tern 0.1.0", "seed": "7",
        "startedAt": "", "duration": 1},
        "expectations": [
        {"name": "linearizable", "expected": "yes", "observed": "yes", "status": "holds",
        "sentence": ""},
        {"name": "writeOutage", "expected": "at most 1s", "observed": "900ms", "status": "holds",
        "sentence": ""}], "violations": [], "undecided": []}
        """

    @Test func `a run of a former version is held to what its verdict says it promised`() throws {
        try self.lay(out: SmallRun.report(.holds))
        try self.write("verdict.json", Self.former)
        let report = try RunFiles(path: self.directory.path).report()
        #expect(report.details.rerunCommand == "tern run small")
        // The excess is within the resolution.
        #expect(report.expectations.map(\.status) == [.holds, .inconclusive, .holds])
        #expect(report.expectations[1].observed.description == "up to 1.2 s")
    }

    /// `Snapshots/former` is what a judge reads of a run that such a version recorded: the leader killed.
    @Test func `the directory of a former version gives its verdict again, or another one`() throws
    {
        let kept = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("Snapshots/former")
        for file in ["history.jsonl", "verdict.json"] {
            let text = try String(contentsOf: kept.appendingPathComponent(file), encoding: .utf8)
            try self.write(file, text)
        }
        let report = try RunFiles(path: self.directory.path).report()
        #expect(report.sentence.hasPrefix("Holds: 5 of 5 expectations met in 94 operations"))
        // A write in the new term was answered before the poll that found the leader, at 1.466s.
        // The member that ended the outage got no write in its first 1.133s.
        #expect(
            report.expectations.map(\.observed.description) == [
                "yes", "0", "1.4 s", "up to 1.6 s", "yes",
            ]
        )
        #expect(report.details.rerunCommand == "tern run small.yaml --seed 7")
        #expect(report.details.store == "etcd 3.4.23")

        let history = try String(
            contentsOf: kept.appendingPathComponent("history.jsonl"),
            encoding: .utf8
        )
        let hash = "\"n2\":\"3d3832a0\""
        #expect(history.contains(hash))
        let other = history.replacingOccurrences(of: hash, with: "\"n2\":\"3d3832a1\"")
        try self.write("history.jsonl", other)
        let changed = try RunFiles(path: self.directory.path).report()
        #expect(changed.sentence == "Violated: The members hold different data.")
    }

    @Test func `a former run without a verdict is inconclusive unless its history is illegal`()
        throws
    {
        let run = [LabEvent.Field("run", "0001")]
        try self.lay(out: SmallRun.report(.holds), header: run)
        let again = try RunFiles(path: self.directory.path).report()
        #expect(again.status == .inconclusive)
        #expect(
            again.reason
                == "The run ended without a verdict. Only its recorded history was checked."
        )

        try self.lay(out: SmallRun.report(.violated), header: run)
        #expect(try RunFiles(path: self.directory.path).report().status == .violated)
    }

    @Test(arguments: [
        "program: {environment: {PIN: s3cret}}",
        "programs:\n- environment:\n    PIN: |\n      s3cret",
        "program: {environment: {PIN: s3cret",
    ])
    func `no form of a report has the value of a program's variable`(experiment: String) throws {
        try self.lay(out: SmallRun.report())
        try self.write(RunFiles.experiment, experiment)
        let report = try RunFiles(path: self.directory.path).report()
        for form in ReportForm.allCases { #expect(!report.text(as: form).contains("s3cret")) }
        let text = report.details.experimentText
        #expect(experiment.hasSuffix("PIN: s3cret") ? text.isEmpty : text.contains("PIN: null"))
    }

    @Test func `members are shown with their unit, their words and the end of their log`() throws {
        try self.lay(out: SmallRun.report())
        try self.write(
            "units/tern-three-n1.service",
            "[Service]\nExecStart=/usr/bin/etcd --name n1 \\\n  --data-dir /tmp/n1\nType=notify\n"
                + "Environment=GOGC=50\nEnvironment=\"URL=u:a b@host\"\nEnvironment=ETCD_PASSWORD=1234\n"
        )
        let lines = (1...100).map { "line \($0)" }.joined(separator: "\n")
        try self.write("logs/n1.log", lines)
        let report = try RunFiles(path: self.directory.path).report()
        let page = try #require(report.details.members.first { $0.name == "n1" })
        #expect(page.arguments == ["/usr/bin/etcd", "--name", "n1", "--data-dir", "/tmp/n1"])
        #expect(
            page.unit.hasSuffix(
                "GOGC=(hidden)\nEnvironment=URL=(hidden)\nEnvironment=ETCD_PASSWORD=(hidden)\n"
            )
        )
        #expect(page.logTail.last == "line 100")
        #expect(page.logTail.count == 60)
        #expect(page.logBytesOmitted == (1...40).map { "line \($0)\n".utf8.count }.reduce(0, +))
        let paths = report.details.artefacts.map(\.path)
        #expect(
            paths == ["history.jsonl", "logs/n1.log", "units/tern-three-n1.service"]
        )
    }

    /// No machine could hold what stands before the lines, which is a hole in the file.
    @Test func `of a log only the end is read`() throws {
        try self.write("logs/n1.log", "")
        let log = try #require(FileHandle(forWritingAtPath: "\(self.directory.path)/logs/n1.log"))
        let size: UInt64 = 1 << 40
        try log.truncate(atOffset: size)
        try log.write(contentsOf: Data("\nstarted\nended\n".utf8))
        try log.close()
        var history = History()
        _ = history.member("n1")
        let page = try #require(RunFiles(path: self.directory.path).members(of: history).first)
        #expect(page.logTail == ["started", "ended"])
        #expect(page.logBytesOmitted == Int(size) + 1)
    }

    @Test func `a member's name leads to no log outside of the run`() throws {
        try self.write("other.log", "not of this run")
        try self.write("run/logs/n1.log", "started")
        var history = History()
        for name in ["../../other", "n1"] { _ = history.member(name) }
        let pages = RunFiles(path: "\(self.directory.path)/run").members(of: history)
        #expect(pages.map(\.logTail) == [[], ["started"]])
    }

    @Test func `what is no run is refused in one sentence`() throws {
        #expect(throws: UnusableFile.self) { try RunFiles(named: self.directory.path) }
        try self.write("history.jsonl", "{\"type\":\"nonsense\"}\nmore\n")
        let files = try RunFiles(named: self.directory.path)
        do {
            _ = try files.report()
            Issue.record("nonsense was read as a history")
        } catch {
            #expect(error.exitCode == 64)
            #expect(
                error.description.contains("history.jsonl is not a valid history: the first line")
            )
        }
    }

    private static var promises: Expectations {
        var expectations = Expectations()
        expectations.lostAcks = nil
        expectations.writeOutage = 3_000_000_000
        return expectations
    }

    private func lay(out report: RunReport, against expectations: Expectations) throws {
        try self.lay(out: report, header: [expectations.field])
    }

    private func lay(out report: RunReport, header: [LabEvent.Field] = []) throws {
        let file = SmallRun.file(of: report, header: header)
        try self.write("history.jsonl", String(decoding: file, as: UTF8.self))
    }

    private func write(_ file: String, _ text: String) throws {
        let url = URL(fileURLWithPath: "\(self.directory.path)/\(file)")
        try FileManager.default.createDirectory(
            at: url.deletingLastPathComponent(),
            withIntermediateDirectories: true
        )
        try text.write(to: url, atomically: true, encoding: .utf8)
    }
}
