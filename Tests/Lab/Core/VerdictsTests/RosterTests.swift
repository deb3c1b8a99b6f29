import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// A cluster of n1, n2 and n3, of which n1 leads in term 5.
///
/// Times are milliseconds.
private struct Run {
    static let millisecond: Int64 = 1_000_000

    private var history = History()
    private var faults = 0

    init() {
        for name in ["n1", "n2", "n3", "n4"] { _ = self.history.member(name) }
        self.roster(["n1", "n2", "n3"], at: 0)
        self.leads("n1", 5, at: 0)
    }

    mutating func event(_ name: String, _ fields: [LabEvent.Field], at time: Int64) {
        let event = LabEvent(time: time * Self.millisecond, name: name, fields: fields)
        self.history.events.append(event)
    }

    mutating func roster(
        _ voters: [String],
        learners: [String] = [],
        upgraded: [String] = [],
        at time: Int64
    ) {
        let entries = (voters + learners).map {
            RosterEvent.Entry(
                member: $0,
                isLearner: learners.contains($0),
                kind: "etcd",
                version: upgraded.contains($0) ? "3.5.16" : "3.4.23"
            )
        }
        self.event(RosterEvent.eventName, RosterEvent(entries: entries).fields, at: time)
    }

    mutating func leads(_ member: String, _ term: Int, at time: Int64) {
        self.event("leader", [.init("member", member), .init("term", "\(term)")], at: time)
    }

    mutating func process(_ member: String, _ states: KeyValuePairs<String, Int64>) {
        for (state, time) in states {
            self.event("member", [.init("member", member), .init("state", state)], at: time)
        }
    }

    mutating func caughtUp(_ member: String, at time: Int64) {
        self.event(CatchUpEvent.eventName, CatchUpEvent(member: member).fields, at: time)
    }

    mutating func restore(at time: Int64) {
        let restore = RestoreEvent(revision: 1, bump: 0, compacted: false, backupTime: 0)
        self.event(RestoreEvent.eventName, restore.fields, at: time)
    }

    /// A fault as the command line spells it.
    ///
    /// An operation takes effect when it ends.
    mutating func fault(_ words: String, _ resolved: [String], _ time: Range<Int64>) {
        self.faults += 1
        let (start, end) = (time.lowerBound * Self.millisecond, time.upperBound * Self.millisecond)
        let isOperation = FaultKind.operations.contains { words.hasPrefix($0.rawValue) }
        let record = FaultRecord(
            id: self.faults,
            fault: .ring,
            resolved: resolved,
            requestedStart: start,
            requestedEnd: end,
            effectiveStart: isOperation ? end : start,
            effectiveEnd: end
        )
        let fields = record.fields(phase: .healed).map {
            LabEvent.Field($0.name, $0.name == "fault" ? words : $0.value)
        }
        self.event("fault", fields, at: time.upperBound)
        self.history.events +=
            FaultRecord(fields: fields.map { ($0.name, $0.value) })?.processEvents ?? []
    }

    mutating func fault(_ record: FaultRecord, at time: Int64) {
        self.history.events.append(
            FaultStateEvent(record, origin: 0).event(at: time * Self.millisecond)
        )
    }

    /// A write every 100 ms for 20 s, which fails during `outages`.
    mutating func write(except outages: Range<Int64>..., restoredAt restore: Int64 = .max) {
        let key = self.history.symbols.intern("a")
        let put = Transaction(success: [.put(key: key, value: key, lease: 0, wantsPrevious: false)])
        var revision: Int64 = 1
        for time in stride(from: Int64(0), to: 20_000, by: 100) {
            let call = time * Self.millisecond
            let id = self.history.invoke(
                process: 0,
                member: 1,
                label: 0,
                transaction: put,
                at: call
            )
            revision = time == restore ? 1 : revision
            guard !outages.contains(where: { $0.contains(time) }) else {
                self.history.complete(id, outcome: .fail, error: 0, at: call + 1)
                continue
            }
            revision += 1
            let answer = TransactionAnswer(revision: revision, term: 0, results: [.init()])
            self.history.complete(id, with: answer, at: call + Self.millisecond)
        }
    }

    /// The writes go to n2, so an outage is certain only if the other members refuse too.
    mutating func refuseAtOthers(during outage: Range<Int64>) {
        let key = self.history.symbols.intern("a")
        let put = Transaction(success: [.put(key: key, value: key, lease: 0, wantsPrevious: false)])
        for time in stride(from: outage.lowerBound, to: outage.upperBound, by: 100) {
            for member: Int16 in [0, 2] {
                let call = time * Self.millisecond
                let id = self.history.invoke(
                    process: 1,
                    member: member,
                    label: 0,
                    transaction: put,
                    at: call
                )
                self.history.complete(id, outcome: .fail, error: 0, at: call + 1)
            }
        }
        self.history.operations.sort { $0.call < $1.call }
    }

    /// The verdict with a limit of one second on elections and on write outages.
    var evaluation: RunEvaluation {
        var run = self
        run.event("phase", [.init("name", "final")], at: 20_000)
        run.history.events.sort { $0.time < $1.time }
        var expectations = Expectations.undeclared
        expectations.newLeaderWithin = 1_000 * Self.millisecond
        expectations.writeOutage = 1_000 * Self.millisecond
        return RunEvaluation(of: run.history, against: expectations)
    }

    var analysis: RunAnalysis { self.evaluation.analysis }

    var catchUps: [Int64?] {
        self.analysis.outages.map { $0.catchUp.map { $0 / Self.millisecond } }
    }
}

@Suite struct FaultCoverageTests {
    @Test func `faults are counted by the role that their member had then`() {
        var run = Run()
        run.roster(["n1", "n2", "n3"], learners: ["n4"], at: 500)
        run.fault("pause n1", ["n1"], 1_000..<3_000)
        run.leads("n2", 6, at: 2_000)
        run.fault("pause n1", ["n1"], 4_000..<5_000)
        run.fault("clock n4 +1s", ["n4"], 6_000..<7_000)
        run.fault("isolate n2", ["n2>n1", "n1>n2", "n2>n3", "n3>n2"], 8_000..<8_100)
        run.fault("pause n3 --at @wal", ["n3"], 9_000..<9_100)
        let coverage = FaultCoverage(of: run.analysis)
        #expect(coverage.rows.map(\.name) == ["clock", "isolate", "pause", "pause --at @wal"])
        #expect(
            coverage.rows.map(\.hits) == [
                [.learner: 1], [.leader: 1], [.leader: 1, .follower: 1], [.follower: 1],
            ]
        )
        #expect(coverage.unused.contains(.kill) && !coverage.unused.contains(.pause))
    }
}

extension Range<Int64> {
    fileprivate var milliseconds: Range<Int64> {
        self.lowerBound / Run.millisecond..<self.upperBound / Run.millisecond
    }
}

@Suite struct RosterTests {
    private var run = Run()

    @Test mutating func `a member outside the roster is absent, not down`() {
        self.run.roster(["n1", "n2", "n3"], learners: ["n4"], at: 1_000)
        self.run.process("n4", ["started": 1_100, "ready": 1_500])
        self.run.roster(["n1", "n2", "n3", "n4"], at: 2_000)
        self.run.roster(["n1", "n2", "n4"], upgraded: ["n4"], at: 3_000)
        self.run.process("n3", ["exited": 3_100])
        let timeline = self.run.analysis.timeline
        #expect(timeline.members[2].spans.map(\.time.milliseconds) == [0..<3_000])
        #expect(timeline.members[3].spans.map(\.state) == [.down, .starting, .running])
        #expect(timeline.members[3].spans.first?.time.milliseconds == 1_000..<1_100)
        let roles = timeline.roles(of: "n4")
        #expect(roles.map(\.time.milliseconds) == [1_000..<2_000, 2_000..<3_000, 3_000..<20_000])
        #expect(roles.map(\.entry.isLearner) == [true, false, false])
        #expect(roles.map(\.entry.version) == ["3.4.23", "3.4.23", "3.5.16"])
        #expect(timeline.roles(of: "n1").count == 1)
    }

    @Test mutating func `only the current voters count towards a majority`() {
        self.run.roster(["n1", "n2", "n3"], learners: ["n4"], at: 1_000)
        self.run.fault("kill n3", ["n3"], 2_000..<9_000)
        self.run.roster(["n1", "n3"], learners: ["n4"], at: 4_000)
        self.run.roster(["n1", "n3", "n4"], at: 5_000)
        #expect(self.run.analysis.majority.gaps.map(\.milliseconds) == [4_000..<5_000])
    }

    /// The lab reports the old leader with its old term until a majority agrees on a lower one.
    @Test mutating func `elections are timed after a restore although terms fall`() {
        self.run.restore(at: 2_000)
        self.run.leads("", 5, at: 2_010)
        self.run.leads("n1", 5, at: 2_950)
        self.run.leads("n1", 2, at: 3_000)
        self.run.fault("kill @leader", ["n1"], 5_000..<8_000)
        self.run.leads("n2", 3, at: 5_400)
        let analysis = self.run.analysis
        #expect(analysis.timeline.leaders.filter { !$0.member.isEmpty }.map(\.term) == [5, 2, 3])
        let time = 400 * Run.millisecond
        #expect(
            analysis.outages.map(\.timedLeadership) == [
                .changed(after: time, member: "n2", term: 3)
            ]
        )
        #expect(analysis.outages.map(\.termsBurnt) == [1])
    }
}

@Suite struct OutageRowTests {
    private var run = Run()

    @Test(
        arguments: [
            ("pause n3", 5_200, nil), ("pause n3", 4_900, 0), ("slow-cpu n1 50%", 2_000, 0),
        ] as [(String, Int64, Int?)]
    )
    mutating func `the leader's own exit counts for any step that is active then`(
        words: String,
        start: Int64,
        fault: Int?
    ) {
        self.run.process("n1", ["exited": 4_990])
        self.run.fault(words, [words.contains("n1") ? "n1" : "n3"], start..<6_000)
        self.run.leads("n2", 6, at: 7_000)
        self.run.write(except: 5_000..<7_000)
        let analysis = self.run.analysis
        #expect(analysis.elections.map(\.fault) == [fault])
        #expect(analysis.writes.outages.map(\.fault) == [fault])
    }

    @Test(
        arguments: [
            (6_000..<8_000, 3_001), (2_000..<6_000, 4_001), (2_000..<4_900, nil),
            (9_100..<12_000, nil),
        ] as [(Range<Int64>, Int64?)]
    )
    mutating func `a fault during another's outage gets the rest of it`(
        time: Range<Int64>,
        rest: Int64?
    ) throws {
        self.run.fault("kill n1", ["n1"], 5_000..<8_000)
        self.run.fault("pause n3", ["n3"], time)
        self.run.leads("n2", 6, at: 8_900)
        self.run.write(except: 5_000..<9_000)
        let analysis = self.run.analysis
        let pause = try #require(analysis.faults.firstIndex { $0.fault.kind == .pause })
        let (own, other) = (analysis.outages[1 - pause], analysis.outages[pause])
        #expect(own.writeOutage?.otherFaults == (rest == nil ? [] : [pause]))
        #expect(own.overlappingWriteOutage == nil && other.writeOutage?.gap == 0)
        #expect(other.overlappingWriteOutage?.gap == rest.map { $0 * Run.millisecond })
    }

    /// The step begins at 1 s, and the outage at 5 s.
    @Test(
        arguments: [
            ("pause n3", 2_000, nil, false), ("upgrade n3 --store tern", 2_000, nil, false),
            ("upgrade n3 --store tern", 2_000, 1_200, true),
            ("upgrade n3 --store tern", 2_000, 4_000, false),
            ("upgrade n3 --store tern", 7_000, nil, true),
        ] as [(String, Int64, Int64?, Bool)]
    )
    mutating func `an operation that failed lasts until its members run again`(
        words: String,
        failureTime: Int64,
        exit: Int64?,
        isOther: Bool
    ) throws {
        let fault = try Fault(parsing: words)
        let outcome: FaultRecord.Outcome = fault.operation == nil ? .ineffective : .notHealed
        let failure = ProbeResult(
            phase: outcome == .ineffective ? .during : .after,
            name: outcome == .ineffective ? "process n3" : ProbeResult.undoName,
            passed: false
        )
        let record = FaultRecord(
            id: 9,
            fault: fault,
            resolved: ["n3"],
            requestedStart: 1_000 * Run.millisecond,
            probes: [failure],
            outcome: outcome
        )
        self.run.fault(record, at: failureTime)
        if let exit { self.run.process("n3", ["stopping": exit - 100, "exited": exit]) }
        self.run.fault("kill n1", ["n1"], 5_000..<8_000)
        self.run.leads("n2", 6, at: 8_900)
        self.run.write(except: 5_000..<9_000)
        #expect(self.run.analysis.writes.outages.map(\.otherFaults) == [isOther ? [0] : []])
    }

    @Test mutating func `an outage that began before a restore stays in the row of its start`() {
        self.run.fault("kill n2 n3", ["n2", "n3"], 1_000..<3_000)
        self.run.fault("restore backup.db", ["n1", "n2", "n3"], 2_000..<7_000)
        self.run.restore(at: 3_000)
        self.run.leads("n2", 2, at: 6_800)
        self.run.write(except: 1_000..<9_000, restoredAt: 3_000)
        let analysis = self.run.analysis
        #expect(analysis.writes.outages.map(\.fault) == [0])
        #expect(analysis.writes.outages.map(\.otherFaults) == [[1]])
        #expect(analysis.outages[1].writeOutage?.gap == 2_001 * Run.millisecond)
        #expect(analysis.outages[1].writeOutage?.otherFaults == [])
        let result = TimeLimit(subject: .writeOutage, limit: 1_000 * Run.millisecond).check(
            analysis
        )
        let steps =
            "It is in the row of kill n2 n3. During it, restore backup.db → n1, n2, n3 was active."
        #expect(result.detail.hasSuffix(steps), "\(result.detail)")
    }

    @Test mutating func `a failed operation is over when its member runs again`() throws {
        let upgrade = FaultRecord(
            id: 9,
            fault: try Fault(parsing: "upgrade n3 --store tern"),
            resolved: ["n3"],
            requestedStart: 1_000 * Run.millisecond,
            probes: [ProbeResult(phase: .after, name: ProbeResult.undoName, passed: false)],
            outcome: .notHealed
        )
        self.run.fault(upgrade, at: 2_000)
        self.run.process("n3", ["stopping": 1_100, "exited": 1_200, "running": 6_500])
        self.run.fault("restore backup.db", ["n1", "n2", "n3"], 4_000..<7_000)
        self.run.restore(at: 5_000)
        self.run.leads("n2", 2, at: 6_800)
        self.run.write(except: 4_000..<10_000, 12_000..<14_000, restoredAt: 5_000)
        let analysis = self.run.analysis
        #expect(analysis.writes.outages.map(\.fault) == [1, nil])
        #expect(analysis.writes.outages.map(\.otherFaults) == [[0], []])
        #expect(analysis.outages[1].writeOutage?.gap == 3_001 * Run.millisecond)
        #expect(analysis.outages[1].writeOutage?.otherFaults == [])
    }

    @Test mutating func `an outage that outlasts a heal is cut short by a restore`() {
        self.run.fault("pause n3", ["n3"], 1_000..<2_000)
        self.run.fault("restore backup.db", ["n1", "n2", "n3"], 4_000..<7_000)
        self.run.restore(at: 5_000)
        self.run.leads("n2", 2, at: 6_800)
        self.run.write(except: 1_900..<9_000, restoredAt: 5_000)
        let analysis = self.run.analysis
        #expect(analysis.writes.outages.map(\.fault) == [0])
        #expect(analysis.outages.map(\.areOutagesCutShort) == [true, false])
    }

    @Test(arguments: [(9_000, false), (7_500, true), (8_000, false)] as [(Int64, Bool)])
    mutating func `the outage after a restore is cut short if it lasts until the next one`(
        start: Int64,
        isCutShort: Bool
    ) {
        for request: Int64 in [4_000, 9_000] {
            self.run.fault("restore backup.db", ["n1", "n2", "n3"], request..<request + 3_000)
            self.run.restore(at: request + 1_000)
            self.run.leads("n2", 2, at: request + 2_800)
        }
        self.run.write(except: 4_000..<7_500, start..<15_000, restoredAt: 5_000)
        let rows = self.run.analysis.outages
        #expect(rows.map(\.areOutagesCutShort) == [isCutShort, false])
        #expect(rows[1].writeOutage?.gap == 3_001 * Run.millisecond)
    }

    /// A restore that is requested at 4 s and given up at 5 s, with all members running.
    private mutating func failRestore() throws {
        let failed = FaultRecord(
            id: 9,
            fault: try Fault(parsing: "restore backup.db"),
            resolved: ["n1", "n2", "n3"],
            requestedStart: 4_000 * Run.millisecond,
            probes: [ProbeResult(phase: .after, name: ProbeResult.undoName, passed: false)],
            outcome: .notHealed
        )
        self.run.fault(failed, at: 5_000)
    }

    @Test mutating func `a failed restore does not excuse a later outage`() throws {
        try self.failRestore()
        self.run.fault("pause n3", ["n3"], 9_000..<12_000)
        self.run.write(except: 9_000..<12_000)
        self.run.refuseAtOthers(during: 9_000..<12_000)
        let analysis = self.run.analysis
        let limit = TimeLimit(subject: .writeOutage, limit: 1_000 * Run.millisecond)
        #expect(limit.check(analysis).status == .violated)
        #expect(analysis.outages.map(\.failedRequests.total.failed) == [0, 90])
        #expect(analysis.outages.map(\.areOutagesCutShort) == [false, false])
    }

    @Test mutating func `a failed restore excuses an outage until its members run`() throws {
        try self.failRestore()
        self.run.process("n1", ["stopping": 4_100, "exited": 4_200, "running": 12_000])
        self.run.write(except: 4_000..<12_500)
        #expect(self.run.analysis.writes.outages.map(\.length) == [501 * Run.millisecond])
    }

    @Test mutating func `a failed restore does not get the downtime of the next one`() throws {
        try self.failRestore()
        self.run.fault("restore backup.db", ["n1", "n2", "n3"], 9_000..<12_000)
        self.run.restore(at: 10_000)
        self.run.leads("n2", 2, at: 11_800)
        self.run.write(except: 4_000..<6_500, 9_000..<15_000, restoredAt: 10_000)
        let downtimes = self.run.analysis.outages.map { $0.writeDowntime?.gap }
        #expect(downtimes == [2_501 * Run.millisecond, 6_001 * Run.millisecond])
    }

    @Test mutating func `an exceeded limit names the other steps during the outage`() {
        self.run.process("n1", ["exited": 2_000])
        self.run.fault("slow-cpu n2 50%", ["n2"], 3_500..<4_000)
        self.run.fault("isolate n3", ["n3>n1", "n3>n2", "n1>n3", "n2>n3"], 3_000..<4_000)
        self.run.leads("n2", 6, at: 11_900)
        self.run.write(except: 2_000..<12_000)
        let result = TimeLimit(subject: .writeOutage, limit: 1_000 * Run.millisecond)
            .check(self.run.analysis)
        #expect(
            result.detail.contains(
                "at its start. During it, slow-cpu n2 50% and 1 other step were active."
            )
        )
    }

    @Test mutating func `an election does not explain an outage after the next write`() {
        self.run.fault("kill n1", ["n1"], 1_000..<2_000)
        self.run.leads("n2", 6, at: 2_990)
        self.run.fault("full-disk n2", ["n2"], 3_050..<6_000)
        self.run.write(except: 1_000..<3_000, 3_100..<6_000)
        #expect(self.run.analysis.writes.outages.map(\.fault) == [0, 1])
    }
}

@Suite struct StoreChangeTests {
    private var run = Run()

    @Test(arguments: [
        ([["n1", "n2", "n3"]], "The store went from etcd 3.4.23 to etcd 3.5.16."),
        ([["n1"]], "The store of n1 went from etcd 3.4.23 to etcd 3.5.16."),
        (
            [["n1", "n2", "n3"], ["n3"]],
            "The store of n1, n2 went from etcd 3.4.23 to etcd 3.5.16 to etcd 3.4.23. "
                + "The store of n3 went from etcd 3.4.23 to etcd 3.5.16."
        ),
    ])
    mutating func `a change of only some members names them`(stages: [[String]], text: String) {
        for (index, upgraded) in stages.enumerated() {
            self.run.roster(["n1", "n2", "n3"], upgraded: upgraded, at: 1_000 * Int64(index + 1))
        }
        self.run.write()
        let analysis = self.run.analysis
        #expect(
            analysis.timeline.storeChanges(until: analysis.duration).joined(separator: " ") == text
        )
    }
}

@Suite struct CatchUpTests {
    private var run = Run()

    @Test mutating func `it runs from the fault's end to the last affected member`() {
        self.run.fault("kill n2 n3", ["n2", "n3"], 1_000..<2_000)
        self.run.caughtUp("n2", at: 2_300)
        #expect(self.run.catchUps == [nil])
        self.run.caughtUp("n3", at: 2_700)
        self.run.caughtUp("n1", at: 2_900)
        self.run.caughtUp("n3", at: 9_000)
        #expect(self.run.catchUps == [700])
    }

    @Test mutating func `a partition affects the members on its smaller side`() {
        self.run.fault("split n1,n2/n3", ["n1>n3", "n3>n1", "n2>n3", "n3>n2"], 1_000..<2_000)
        self.run.caughtUp("n3", at: 2_150)
        #expect(self.run.catchUps == [150])
    }

    @Test mutating func `a later fault of the same member gets the observation`() {
        self.run.fault("kill n2", ["n2"], 1_000..<2_000)
        self.run.fault("pause n2", ["n2"], 2_100..<5_000)
        self.run.caughtUp("n2", at: 5_200)
        #expect(self.run.catchUps == [nil, 200])
    }

    @Test mutating func `after a restart it runs from the start of the process`() {
        self.run.fault("restart n2", ["n2"], 1_000..<2_000)
        self.run.process("n2", ["exited": 1_200, "started": 1_300, "ready": 1_900])
        self.run.caughtUp("n2", at: 1_950)
        #expect(self.run.catchUps == [650])
    }
}

@Suite struct ClusterOperationTests {
    private var run = Run()

    private func elected(
        _ member: String,
        _ term: Int64,
        after time: Int64
    ) -> TimedLeadership {
        .changed(after: time * Run.millisecond, member: member, term: term)
    }

    /// The restore ends at 7 s.
    ///
    /// An outage that lasts until 9 s exceeds the limit.
    @Test(arguments: [(Int64(7_000), RunStatus.holds), (9_000, .violated)])
    mutating func `only the outage after a restore counts`(end: Int64, status: RunStatus) {
        self.run.fault("restore backup.db", ["n1", "n2", "n3"], 2_000..<7_000)
        for name in ["n1", "n2", "n3"] {
            self.run.process(
                name,
                ["stopping": 2_010, "exited": 2_100, "started": 4_000, "ready": 6_900]
            )
        }
        self.run.restore(at: 3_000)
        self.run.leads("n2", 2, at: 6_800)
        self.run.write(except: 2_000..<end, restoredAt: 3_000)
        self.run.refuseAtOthers(during: 2_000..<end)
        let verdict = self.run.evaluation
        #expect(verdict.status == status, "\(verdict.sentence)")
        #expect(verdict.restores.map(\.timeToResume) == [(end - 2_000 + 1) * Run.millisecond])
        #expect(verdict.analysis.outages.map(\.termsBurnt) == [0])
    }

    /// The leader n1 is killed, and the restore begins before or after its successor is elected.
    @Test(arguments: [(Int64(1_900), true), (500, false)])
    mutating func `a restore cuts the figures of a fault short`(kill: Int64, isCutShort: Bool) {
        self.run.fault("kill n1", ["n1"], kill..<kill + 50)
        self.run.process("n1", ["exited": kill])
        if !isCutShort { self.run.leads("n3", 6, at: 800) }
        self.run.fault("restore backup.db", ["n1", "n2", "n3"], 2_000..<7_000)
        self.run.restore(at: 3_000)
        self.run.leads("n2", 2, at: 6_800)
        self.run.write(except: (isCutShort ? kill : 2_000)..<7_000, restoredAt: 3_000)
        let outages = self.run.analysis.outages
        #expect(outages.map(\.isElectionCutShort) == [isCutShort, false])
        #expect(outages.map(\.areOutagesCutShort) == [isCutShort, false])
        #expect(outages[1].writeOutage?.time.lowerBound ?? 0 >= 7_000 * Run.millisecond)
    }

    @Test mutating func `a restore without its event is inconclusive`() {
        self.run.fault("restore backup.db", ["n1", "n2", "n3"], 2_000..<2_500)
        self.run.write(except: 2_000..<2_500, restoredAt: 2_200)
        #expect(self.run.evaluation.status == .inconclusive)
    }

    /// With n3 down, the quorum is gone from the stop of n2 until its next start.
    @Test(arguments: [true, false])
    mutating func `a member's stop can exclude time, and its own exit cannot`(
        isStopped: Bool
    ) {
        self.run.fault("kill n3", ["n3"], 1_000..<9_000)
        self.run.fault("upgrade n2 --store tern", ["n2"], 2_000..<6_000)
        if isStopped { self.run.process("n2", ["stopping": 3_000]) }
        self.run.process("n2", ["exited": 3_100, "started": 4_500, "ready": 5_000])
        self.run.write(except: 3_000..<5_000)
        let verdict = self.run.evaluation
        #expect(
            verdict.analysis.majority.gaps.map(\.milliseconds) == (isStopped ? [3_000..<4_500] : [])
        )
        #expect(verdict.status == (isStopped ? .holds : .violated))
        #expect(verdict.analysis.exits.map(\.process) == (isStopped ? [] : ["n2"]))
    }

    @Test mutating func `a rolling upgrade has its longest election and catch-up`() {
        self.run.fault("upgrade n1 n2 --store tern", ["n1", "n2"], 1_000..<9_000)
        self.run.process(
            "n1",
            ["stopping": 1_050, "exited": 1_100, "started": 2_000, "ready": 2_500]
        )
        self.run.leads("n2", 6, at: 1_200)
        self.run.caughtUp("n1", at: 2_900)
        self.run.process(
            "n2",
            ["stopping": 4_950, "exited": 5_000, "started": 6_000, "ready": 6_100]
        )
        self.run.leads("n3", 7, at: 5_700)
        self.run.caughtUp("n2", at: 6_200)
        #expect(
            self.run.analysis.outages.map(\.timedLeadership) == [self.elected("n3", 7, after: 700)]
        )
        #expect(self.run.catchUps == [900])
    }

    @Test mutating func `a leader transfer is attributed to its operation only`() {
        self.run.fault("slow n1 n2 50ms", ["n1>n2", "n2>n1"], 1_000..<9_000)
        self.run.fault("move-leader n3", ["n3"], 3_000..<3_100)
        self.run.leads("n3", 6, at: 3_030)
        let expected = [.kept(member: "n1"), self.elected("n3", 6, after: 30)]
        #expect(self.run.analysis.outages.map(\.timedLeadership) == expected)
    }

    @Test mutating func `a removed member is not awaited for the recovery`() {
        self.run.fault("remove n3", ["n3"], 3_000..<3_500)
        self.run.roster(["n1", "n2"], at: 3_100)
        self.run.write(except: 0..<0)
        #expect(self.run.analysis.outages.map(\.recoveryTime) == [0])
    }
}
