import Assessments
import ClusterModel
import Faults
import Histories
import LabEvents
import Reports
import Testing
import Timelines
import Verdicts

/// An answer is yes only with evidence.
@Suite struct AnswerStatusTests {
    /// Step `n` starts at second `n + 1`, and lasts for half a second.
    private static let steps: [(fault: String, topic: AssessedStep.Topic)] = [
        ("pause n2", .member), ("pause n3", .zone), ("slow-disk n1 1s", .leaderDisk),
        ("slow-disk n2 1s", .followerDisk), ("restart n2", .restart), ("replace n2", .replace),
        ("defrag n2", .defrag), ("backup b.db", .backup), ("restore b.db", .restore),
        ("upgrade n2 --binary new", .upgrade), ("upgrade n2 --binary old", .downgrade),
        ("power-loss n2", .power),
    ]
    private static let needs: [(Answer.Question, [AssessedStep.Topic])] = [
        (.data, [.member, .power]), (.failures, [.member, .zone]),
        (.maintenance, [.restart, .replace, .defrag]), (.upgrade, [.upgrade, .downgrade]),
        (.restore, [.backup, .restore]), (.disk, [.leaderDisk, .followerDisk]),
        (.kubernetes, [.member, .zone]),
    ]

    /// An assessment with all its evidence, unless the arguments take some away.
    private func run(
        _ header: KeyValuePairs<String, String> = [:],
        release: String? = "3.6.14",
        upgradingTo target: String = "3.7.1",
        restoring revision: Int64 = 1,
        omitting omitted: AssessedStep.Topic? = nil,
        spoiling spoiled: AssessedStep.Topic? = nil
    ) throws -> AssessedRun {
        // The first field of a name counts.
        var run = AssessedRun(header)
        run.set("zones", "n1=a n2=b n3=c")
        if let release { run.set("release", release) }
        run.set("apiservers", "api1")
        run.set("assessCommand", "tern run assess")
        run.results = [.linearizable, .lostAcks, .agreement].map {
            ExpectationResult(name: $0, observed: .yes, status: .holds)
        }
        for (index, step) in Self.steps.enumerated() {
            let fault = "\(try Fault(parsing: step.fault))"
            run.add(AssessedStep(fault, step.topic, step.fault, release: target), at: 0)
            guard step.topic != omitted else { continue }
            let start = 1_000 * Int64(index + 1)
            let outcome: FaultRecord.Outcome = step.topic == spoiled ? .ineffective : .effective
            try run.fault(fault, on: ["n2"], start..<start + 500, outcome: outcome)
            if step.topic == .restore {
                run.add(
                    RestoreEvent(revision: revision, bump: 0, compacted: false, backupTime: 0),
                    at: start + 50
                )
            }
        }
        return run
    }

    private func review(_ run: AssessedRun, hang: Range<Int64> = 0..<0) throws -> ClusterReview {
        try #require(run.report(hang: hang).overview.review)
    }

    private func approved(_ run: AssessedRun) throws -> [Answer.Question] {
        let answers = try self.review(run).answers
        return answers.filter { $0.status == .yes || $0.text.hasPrefix("Yes") }.map(\.question)
    }

    private func answer(
        _ question: Answer.Question,
        _ run: AssessedRun,
        hang: Range<Int64> = 0..<0
    ) throws -> Answer {
        try #require(self.review(run, hang: hang).answers.first { $0.question == question })
    }

    /// The writes before the restore are acknowledged at 2 ms, 102 ms, and so on until 9,002 ms.
    @Test(
        arguments: [
            (1, "9.00 s of writes (91 acknowledged writes)"),
            (61, "3.00 s of writes (31 acknowledged writes)"),
            (91, "1 acknowledged write"), (92, "0 acknowledged writes"),
        ] as [(Int64, String)]
    )
    func `with a backup timer, the restore's answer has the seconds of lost writes`(
        revision: Int64,
        loss: String
    ) throws {
        let run = try self.run(["backupPeriod": "600000000000"], restoring: revision)
        let text = try self.answer(.restore, run).text
        #expect(text.contains("With a backup every 10m, it can lose 10m of writes"))
        #expect(text.contains("an extra backup just before, and lost \(loss)."))
        let plain = try self.answer(.restore, self.run(restoring: revision)).text
        #expect(plain.contains("It loses the writes since the backup."))
    }

    @Test func `complete evidence gives yes to every question`() throws {
        let review = try self.review(self.run())
        for answer in review.answers { #expect(answer.status == .yes, "\(answer.text)") }
        #expect(review.summary == "Nothing needs changing.")
    }

    @Test(arguments: [RunStatus.violated, .inconclusive], 0..<3)
    func `a violated or undecided check leaves no yes`(_ status: RunStatus, _ check: Int) throws {
        var run = try self.run()
        run.results[check].status = status
        #expect(try self.approved(run) == [])
        #expect(try self.answer(.data, run).status == (status == .violated ? .no : .undecided))
    }

    @Test func `a missing check leaves no yes`() throws {
        var run = try self.run()
        run.results.removeFirst()
        #expect(try self.approved(run) == [])
    }

    @Test(arguments: Self.steps.map(\.topic))
    func `a step that did not run or take effect costs only its questions their yes`(
        _ topic: AssessedStep.Topic
    ) throws {
        let others = Self.needs.filter { !$0.1.contains(topic) }.map(\.0)
        #expect(try self.approved(self.run(omitting: topic)) == others)
        #expect(try self.approved(self.run(spoiling: topic)) == others)
    }

    @Test(arguments: ["timeout", "Read timed out", "no answer"])
    func `the words of an error do not change an outage`(error: String) throws {
        var run = try self.run()
        run.error = error
        run.asksAllMembers = true
        let outages = run.report(hang: 5_000..<6_000).evaluation.analysis.writes.outages
        let outage = try #require(outages.first)
        #expect(outage.unknown.isEmpty)
    }

    @Test func `a late lab spoils all answers but that on data, and the page says so first`() throws
    {
        var run = try self.run()
        run.add(LabDelay(place: "link n2>n3", time: 0, length: 757_000_000), at: 15_000)
        #expect(try self.approved(run) == [.data])
        run.asksAllMembers = true
        let review = try self.review(run, hang: 5_000..<7_000)
        #expect(review.summary.hasPrefix("This machine was busy"))
        for answer in review.answers where answer.question != .data {
            #expect(
                answer.status == .undecided && !answer.text.contains(/\d( m?s\b|%)/),
                "\(answer.text)"
            )
        }
    }

    @Test(arguments: [(Int64(1_100), false), (1_400, true)])
    func `a quick rolling restart may fail the requests in flight`(
        _ end: Int64,
        _ isTooMany: Bool
    ) throws {
        var run = AssessedRun()
        for (member, start) in [("n1", Int64(1_000)), ("n2", 7_000), ("n3", 13_000)] {
            let fault = "restart \(member)"
            run.add(AssessedStep(fault, .restart, fault), at: 0)
            try run.fault(fault, on: [member], start..<start + 500)
        }
        let answer = try self.answer(.maintenance, run, hang: 1_000..<end)
        #expect(answer.text.contains("Over 1% of requests fail") == isTooMany, "\(answer.text)")
    }

    @Test(arguments: [(Int64(7_400), "of requests fail"), (8_500, "Writes stop for longer")])
    func `maintenance tolerates neither failed requests nor long outages`(
        _ end: Int64,
        _ reason: String
    ) throws {
        var run = try self.run()
        run.asksAllMembers = true
        let answer = try self.answer(.maintenance, run, hang: 7_000..<end)
        #expect(answer.status == .no && answer.text.contains(reason), "\(answer.text)")
    }

    @Test func `an outage while the lab reads files is only a doubt, and the review says so`()
        throws
    {
        var run = try self.run()
        let read = FileRead(start: 7_400_000_000, length: 1_000_000_000, downtime: 0)
        run.add(FileReadEvent(read, of: "n2"), at: 7_400)
        let answer = try self.answer(.maintenance, run, hang: 7_000..<8_500)
        #expect(!answer.text.contains("Writes stop for longer"), "\(answer.text)")
        let opening = run.report(hang: 7_000..<8_500).reviewLines
        #expect(opening.contains { $0.contains("1.00 s to read or copy their files") })
    }

    @Test func `the time of a restore names the part in which the lab read the files`() throws {
        var run = try self.run()
        #expect(try !self.answer(.restore, run).text.contains("the lab's reading"))
        let read = FileRead(start: 9_050_000_000, length: 40_000_000, downtime: 0)
        run.add(FileReadEvent(read, of: "n2"), at: 9_050)
        let text = try self.answer(.restore, run).text
        #expect(text.contains("up to 40.0 ms shorter without the lab's reading"), "\(text)")
    }

    @Test func `an outage that exceeds the timeout within its error is only a doubt`() throws {
        let index = try #require(Self.steps.firstIndex { $0.topic == .upgrade })
        let start = 1_000 * Int64(index + 1)
        let answer = try self.answer(.upgrade, self.run(), hang: start..<start + 1_000)
        #expect(
            answer.status == .undecided && answer.text.contains("may stop for longer"),
            "\(answer.text)"
        )
    }

    @Test func `a step without recovery has no bound on its outage`() throws {
        var run = try self.run()
        run.add(Undecided(.noRecovery, "No recovery."), at: 1_900)
        let answer = try self.answer(.failures, run)
        #expect(answer.status == .no && answer.text.hasPrefix("The lab saw no recovery"))
        #expect(!answer.text.contains("If a member fails"))
    }

    @Test(arguments: [(["n1", "n2", "n3"], Answer.Status.undecided), (["n1", "n3"], .no)])
    func `an unseen recovery is no failure if every member served`(
        servers: [String],
        status: Answer.Status
    ) throws {
        var run = try self.run()
        run.add(Undecided(.noRecovery, "No recovery."), at: 1_950)
        let answers = run.report(through: servers).overview.review?.answers
        #expect(answers?.first { $0.question == .failures }?.status == status)
    }

    @Test(arguments: [
        ("3.5.1", Answer.Status.no), ("3.5.6", .yes), ("3.5", .undecided), ("3.6", .yes),
        ("unknown", .undecided),
    ])
    func `the real release decides on data`(_ release: String, _ status: Answer.Status) throws {
        let answer = try self.answer(.data, self.run(["release": release, "differsIn": "release"]))
        #expect(answer.status == status && answer.text.hasSuffix("in its release."))
    }

    @Test(arguments: [
        ("etcd", "3.5.16", Answer.Status.no), ("etcd", "3.5.32", .yes), ("tern", "3.5.30", .yes),
    ])
    func `only etcd needs a patch release before an upgrade`(
        _ kind: String,
        _ release: String,
        _ status: Answer.Status
    ) throws {
        var run = try self.run(release: nil, upgradingTo: "3.6.14")
        let entries = [
            RosterEvent.Entry(member: "n1", isLearner: false, kind: kind, version: release),
            RosterEvent.Entry(member: "n2", isLearner: false, kind: "tern", version: "3.5.30"),
            RosterEvent.Entry(member: "n3", isLearner: false, kind: "tern", version: "3.5.30"),
        ]
        run.add(RosterEvent(entries: entries), at: 0)
        #expect(try self.answer(.upgrade, run).status == status)
    }

    @Test(arguments: [
        ("3.5.16", "", "3.6.14", ClusterEdit.setRelease("3.5.32")),
        ("3.6.10", "", "3.7.1", .setRelease("3.6.11")),
        ("3.5.32", "enable-v2 name", "3.6.14", .removeFlag("enable-v2")),
        (
            "3.6.14", "experimental-memory-mlock", "3.7.1",
            .renameFlag("experimental-memory-mlock", release: "3.7.1")
        ),
    ])
    func `an upgrade needs the required patch release and flags`(
        _ release: String,
        _ flags: String,
        _ target: String,
        _ edit: ClusterEdit
    ) throws {
        let run = try self.run(["release": release, "flagNames": flags], upgradingTo: target)
        #expect(try self.answer(.upgrade, run).status == .no)
        #expect(try self.review(run).edits == [edit])
    }

    @Test(arguments: [("experimental-memory-mlock", Answer.Status.undecided), ("enable-v2", .yes)])
    func `a removed flag outside the command line rules no upgrade out`(
        _ flag: String,
        _ status: Answer.Status
    ) throws {
        let run = try self.run(["flagNames": flag, "indirectFlags": flag])
        #expect(try self.answer(.upgrade, run).status == status)
    }

    @Test func `probes that an old import may have assumed decide nothing`() throws {
        let run = try self.run([
            "release": "3.5.9", "livenessCheck": "/livez", "doubtfulProbes": "yes",
        ])
        #expect(try self.answer(.failures, run).status == .undecided)
        #expect(try self.answer(.maintenance, run).status == .undecided)
    }
}
