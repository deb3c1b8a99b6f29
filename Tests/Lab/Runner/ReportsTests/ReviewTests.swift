import Assessments
import ClusterModel
import Histories
import LabEvents
import Reports
import Testing

/// The answers and the advice of an assessment.
@Suite struct ReviewTests {
    /// An assessment of one step, with settings that call for no change unless `header` overrides them.
    private func run(_ header: [String: String] = [:]) throws -> AssessedRun {
        let sound = [
            "zones": "n1=a n2=b n3=c", "election-timeout": "1000", "roundTrip": "100000000",
            "data": "a snapshot",
            "quota": "1000000000", "memoryLimit": "500000000", "startLimit": "20000000000",
            "command": "tern run assess",
        ]
        var run = AssessedRun()
        for (name, value) in sound.merging(header, uniquingKeysWith: { $1 }) {
            run.set(name, value)
        }
        run.add(AssessedStep("pause n2", .member, "A follower hangs"), at: 0)
        try run.fault("pause n2", on: ["n2"], 1_000..<3_000)
        run.add(ContainerEvent(.peak, of: "n1", value: 300_000_000), at: 500)
        run.add(ContainerEvent(.answered, of: "n1", value: 4_000_000_000), at: 500)
        try self.addSnapshot(["size": "700000000"], to: &run, at: 1)
        return run
    }

    /// The first snapshot of a history counts.
    private func addSnapshot(
        _ fields: [String: String],
        to run: inout AssessedRun,
        at time: Int64 = 0
    ) throws {
        let event = LabEvent(
            time: 0,
            name: "snapshot",
            fields: fields.map { .init($0.key, $0.value) }
        )
        run.add(try #require(SnapshotEvent(event)), at: time)
    }

    private func advice(_ run: AssessedRun) -> [Advice.Kind]? {
        run.report().overview.review?.advice.map(\.kind)
    }

    private func answer(_ question: Answer.Question, _ report: RunReport) throws -> Answer {
        try #require(report.overview.review?.answers.first { $0.question == question })
    }

    @Test(
        arguments: [
            ([:], []), (["zones": ""], []), (["zones": "n1=a n2=a n3=a"], [Advice.Kind.zones]),
            (["roundTrip": "101000000"], [.electionTimeout]),
            (["syncTime": "10000000"], [.electionTimeout]),
            (["quota": "780000000"], [.quota]), (["startLimit": "7000000000"], [.startupProbe]),
            (["memoryLimit": "350000000"], [.memoryLimit]),
            (["livenessCheck": "/health"], [.livenessProbe]), (["livenessCheck": "/livez"], []),
            (["livenessCheck": "/readyz"], [.livenessProbe]),
            (["livenessCheck": "/readyz/serializable_read"], []),
            (["livenessCheck": "/readyz?exclude=linearizable_read"], []),
            (["livenessCheck": "/health?serializable=true"], [.livenessProbe]),
            (["livenessCheck": "/livez", "release": "3.5.10"], [.livenessProbe]),
            (["livenessCheck": "/livez", "livenessDefect": "wrongScheme"], [.livenessProbe]),
            (["livenessCheck": "read-all"], [.livenessProbe]),
            (["livenessCheck": "local-read"], []),
            (["startupCheck": "/health"], [.startupProbe]), (["startupCheck": "/readyz"], []),
            (["release": "3.5.5"], [.release]), (["release": "3.5.6"], []),
            (["release": "3.4.3"], [.release]), (["release": "3.4.20"], []),
            (["startupCheck": "health", "release": "3.5.16"], [.startupProbe]),
            (["startupCheck": "health", "release": "3.4.23"], []),
            (["autoCompaction": "no", "servesKubernetes": "no"], [.compaction]),
            (["autoCompaction": "no", "servesKubernetes": "yes"], []),
            (
                ["autoCompaction": "no", "servesKubernetes": "yes", "kubernetesCompacts": "no"],
                [.compaction]
            ),
            (["bootstrap": "foundsOwnCluster listsDiffer"], [.bootstrap, .bootstrap]),
            (["skipsSyncs": "yes", "zones": "n1=a n2=a n3=b"], [.sync, .zones]),
        ] as [([String: String], [Advice.Kind])]
    )
    func `each defect gets its advice, and a sound cluster none`(
        _ header: [String: String],
        _ kinds: [Advice.Kind]
    ) throws {
        #expect(self.advice(try self.run(header)) == kinds)
    }

    @Test func `data in an unknown place is not called safe`() throws {
        let report = try self.run(["bootstrap": "dataPlaceUnknown"]).report()
        #expect(try self.answer(.data, report).status == .undecided)
    }

    @Test(arguments: BootstrapProblem.allCases)
    func `only force-new-cluster and volatile storage hurt members that have started`(
        _ problem: BootstrapProblem
    ) throws {
        let report = try self.run(["bootstrap": problem.rawValue]).report()
        for question in [Answer.Question.data, .failures] {
            let isRefused = try self.answer(question, report).status == .no
            #expect(
                isRefused
                    == [.forceNewCluster, .dataInMemory, .dataOutsideVolume].contains(problem)
            )
        }
        let edits: [ClusterEdit] = problem == .dataPlaceUnknown ? [] : [.correctBootstrap(problem)]
        #expect(report.overview.review?.edits == edits)
    }

    @Test(arguments: [(3, []), (19, []), (20, [.startupProbe])] as [(Int64, [Advice.Kind])])
    func `a kill before the start limit does not call for a longer limit`(
        _ seconds: Int64,
        _ kinds: [Advice.Kind]
    ) throws {
        var run = try self.run()
        run.add(ContainerEvent(.startKill, of: "n1", value: seconds * 1_000_000_000), at: 600)
        #expect(self.advice(run) == kinds)
    }

    @Test(arguments: [
        (["alarms": "NOSPACE"], [Advice.Kind.alarm]), (["falseLearners": "1"], [.memberRecords]),
        (["members": "4", "unknownMembers": "1"], [.memberRecords]),
        (["members": "2", "unknownMembers": "1"], [.memberRecords]), (["members": "5"], []),
        (["sizeInUse": "200000000"], [.defragmentation]),
    ])
    func `a snapshot is advised on`(_ fields: [String: String], _ kinds: [Advice.Kind]) throws {
        var run = try self.run()
        try self.addSnapshot(fields.merging(["size": "700000000"]) { $1 }, to: &run)
        #expect(self.advice(run) == kinds)
    }

    @Test(arguments: [("0", [Advice.Kind.compaction]), ("10", [.compaction]), ("5000", [])])
    func `a snapshot shows whether a client compacts`(
        _ compacted: String,
        _ kinds: [Advice.Kind]
    ) throws {
        var run = try self.run(["autoCompaction": "no"])
        try self.addSnapshot(
            ["size": "1", "revision": "6000", "compactRevision": compacted],
            to: &run
        )
        #expect(self.advice(run) == kinds)
    }

    @Test(arguments: [("1h", [Advice.Kind.compaction]), ("1000", [])])
    func `a compaction by revision needs a number`(
        _ retention: String,
        _ kinds: [Advice.Kind]
    ) throws {
        let run = try self.run([
            "servesKubernetes": "no", "flag.auto-compaction-mode": "revision",
            "flag.auto-compaction-retention": retention,
        ])
        #expect(self.advice(run) == kinds)
    }

    @Test(arguments: [("3.5.25", [Advice.Kind.memberRecords]), ("3.5.26", [])])
    func `the real release decides on wrong member records`(
        _ release: String,
        _ kinds: [Advice.Kind]
    ) throws {
        var run = try self.run(["release": release])
        try self.addSnapshot(["size": "1", "falseLearners": "1"], to: &run)
        #expect(self.advice(run) == kinds)
    }

    @Test(arguments: [
        ("3.4.23", "/metrics"), ("3.4.29", "/livez"), ("3.7.1", "/livez"), ("unknown", "/metrics"),
        ("3.5.10", "/health?exclude=NOSPACE&serializable=true"),
    ])
    func `the advised probe is one that the release has`(_ release: String, _ path: String) throws {
        let report = try self.run([
            "release": release, "livenessCheck": "/health", "advisedCommand": "tern run it",
        ]).report()
        #expect(report.overview.review?.edits == [.setCheck(.liveness, path: path)])
        #expect(report.text(as: .markdown).contains("To assess it: tern run it"))
        #expect(self.advice(try self.run(["release": release, "livenessCheck": path])) == [])
    }

    @Test func `the controllers pause while the active one is frozen`() throws {
        var run = try self.run(["apiservers": "api1", "components": "api1 one two"])
        run.add(ComponentEvent(.acquiredLease, of: "one"), at: 0)
        run.add(ComponentEvent(.paused, of: "one"), at: 1_000)
        run.add(ComponentEvent(.acquiredLease, of: "two"), at: 2_500)
        run.add(ComponentEvent(.resumed, of: "one"), at: 3_000)
        let answer = try self.answer(.kubernetes, run.report(through: ["api1"]))
        #expect(answer.text.contains("the controllers pause for up to 1.50 s"))
    }

    @Test func `the controllers pause while the active one cannot renew its lease`() throws {
        var run = try self.run([
            "apiservers": "api1", "components": "api1 one two",
            "controllerLease": "15000000000 2000000000",
        ])
        run.add(ComponentEvent(.acquiredLease, of: "one"), at: 0)
        run.add(ComponentEvent(.lostLease, of: "one"), at: 2_000)
        run.add(ComponentEvent(.acquiredLease, of: "two"), at: 2_500)
        let answer = try self.answer(.kubernetes, run.report(through: ["api1"]))
        #expect(answer.text.contains("the controllers pause for up to 1.50 s"))
    }

    @Test func `a liveness probe may kill a member that hangs, but no other`() throws {
        var run = try self.run()
        run.add(ContainerEvent(.livenessKill, of: "n2", value: 1), at: 2_000)
        #expect(self.advice(run) == [])
        run.add(ContainerEvent(.livenessKill, of: "n3", value: 1), at: 2_000)
        #expect(self.advice(run) == [.livenessProbe])
    }

    @Test func `a start that waits for a cut link is not blamed on the startup probe`() throws {
        var run = try self.run(["livenessCheck": "/health"])
        try run.fault("isolate n3", on: ["n3"], 5_000..<17_000)
        run.add(ContainerEvent(.livenessKill, of: "n3", value: 1), at: 6_000)
        run.add(ContainerEvent(.answered, of: "n3", value: 11_500_000_000), at: 17_500)
        let advice = try #require(run.report().overview.review?.advice)
        #expect(
            advice.map(\.kind) == [.livenessProbe] && advice[0].evidence.contains("It killed n3")
        )
    }

    @Test func `two members are named in the first line`() throws {
        var run = try self.run()
        run.add(VotersEvent(members: ["n1", "n2"]), at: 0)
        #expect(self.advice(run) == [.members])
        #expect(
            run.report().text(as: .markdown).prefix { $0 != "\n" }.contains(
                "With 2 members, any failure loses the quorum."
            )
        )
    }

    @Test func `an answer has the figure of its row, or the command that tests it`() throws {
        var run = try self.run()
        run.asksAllMembers = true
        let report = run.report(hang: 1_000..<2_000)
        #expect(
            try self.answer(.failures, report).text.contains(
                "If a member fails, writes stop for up to 1.10 s."
            )
        )
        let row = try #require(report.faultRows.first)
        #expect(row["fault"]?.hasPrefix("A follower hangs; pause n2;") == true)
        #expect(row["write outage"] == "1.1 s")
        let upgrade = try self.answer(.upgrade, report)
        #expect(!upgrade.isTested && upgrade.command == "tern run assess --upgrade-to VERSION")
        // No check has run on this history.
        #expect(try self.answer(.data, report).status == .undecided)
    }

    @Test func `an outage from a full quota is not blamed on a step`() throws {
        var run = try self.run()
        run.error = "etcdserver: mvcc: database space exceeded"
        let report = run.report(hang: 1_000..<20_000)
        #expect(
            try self.answer(.failures, report).text
                == "Not tested, because the database reached its quota."
        )
        #expect(report.overview.review?.advice.map(\.kind) == [.quota])
    }

    @Test func `the disk's limit is the first rung with failures`() throws {
        var run = try self.run()
        for (index, time) in [Int64(100), 300, 900].enumerated() {
            let (fault, start) = ("slow-disk n3 \(time)ms", 5_000 + 4_000 * Int64(index))
            run.add(AssessedStep(fault, .followerDisk, "", syncTime: time * 1_000_000), at: 0)
            try run.fault(fault, on: ["n3"], start..<start + 2_000)
        }
        #expect(
            try self.answer(.disk, run.report()).text.contains(
                "On a follower, syncs of 900 ms cause neither"
            )
        )
        let text = try self.answer(.disk, run.report(hang: 9_500..<10_500)).text
        #expect(
            text.contains(
                "of requests fail with syncs of 300 ms; there is no election up to 900 ms"
            )
        )
        #expect(text.contains("syncs of 100 ms cause neither"))
        #expect(text.contains("300 ms but not of 900 ms, so the disk may not be the cause"))
        var leaderless = run
        leaderless.add(LeaderEvent(member: "", term: 2), at: 13_550)
        leaderless.add(LeaderEvent(member: "n2", term: 3), at: 14_500)
        #expect(
            try self.answer(.disk, leaderless.report()).text.contains(
                "election comes with syncs of 900 ms"
            )
        )
        run.add(ContainerEvent(.livenessKill, of: "n3", value: 1), at: 9_500)
        let killed = try self.answer(.disk, run.report(hang: 9_500..<10_500)).text
        #expect(killed.contains("n3 was killed") && !killed.contains("requests fail"))
    }

    @Test func `the time without a controller ends when another one takes over`() throws {
        var run = try self.run([
            "apiservers": "api1", "components": "api1 one two", "controllerManagers": "one two",
        ])
        run.add(ComponentEvent(.acquiredLease, of: "one"), at: 0)
        run.add(ComponentEvent(.exited, of: "two"), at: 500)
        run.add(ComponentEvent(.stopped, of: "one"), at: 1_500)
        run.add(ComponentEvent(.restarted, of: "one"), at: 3_000)
        run.add(ComponentEvent(.acquiredLease, of: "two"), at: 17_500)
        #expect(
            try self.answer(.kubernetes, run.report(through: ["api1"])).text.hasSuffix(
                "the controllers pause for up to 16.0 s."
            )
        )
    }
}
