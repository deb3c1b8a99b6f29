import Basics
import Checkers
import ClusterModel
import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// The system has db1 to db3, metrics1 and the etcd member n1, and its load lasts from 1 s to 60 s.
@Suite struct SelfFencingTests {
    private static let second: Int64 = 1_000_000_000
    private static let members = ["db1", "db2", "db3", "metrics1", "n1"]

    /// The fault lasts from 10 s to 20 s.
    private func history(
        under text: String,
        _ events: [LabEvent],
        exits: String? = nil
    ) throws -> History {
        let fault = try Fault(parsing: text)
        var resolver = TargetResolver(
            members: Self.members,
            running: Self.members,
            leader: nil,
            random: SeededRandom(seed: 1)
        )
        let record = FaultRecord(
            id: 1,
            fault: fault,
            resolved: try resolver.action(of: fault).resolved,
            requestedStart: 10 * Self.second,
            requestedEnd: 20 * Self.second
        )
        let entries = Self.members.map {
            RosterEvent.Entry(
                member: $0,
                isLearner: false,
                kind: $0 == "n1" ? "etcd" : String($0.dropLast()),
                version: ""
            )
        }
        var history = History()
        history.header = HeaderKey.fields([.system: "toy"]) + .present(["exits.db": exits])
        history.events =
            events + [
                RosterEvent(entries: entries).event(at: 0), RunPhase.load.event(at: Self.second),
                FaultStateEvent(record, origin: 0).event(at: 20 * Self.second),
                VotersEvent(members: ["db1", "db2"]).event(at: 0),
                RunPhase.final.event(at: 60 * Self.second),
            ]
        history.events.sort { $0.time < $1.time }
        return history
    }

    @Test(
        arguments: [
            ("isolate db1", "db1", 0...11, true), ("pause db1", "db1", 0...21, true),
            ("kill db2,db3", "db1", 0...11, true), ("kill n1", "db1", 0...11, true),
            ("cut db1 db2", "db1", 0...11, true), ("isolate db2", "db1", 0...11, false),
            ("kill db2", "db1", 0...11, false), ("kill db1", "db1", 19...21, false),
            ("isolate db1", "db1", 0...9, false), ("isolate db1", "db1", 0...31, false),
            ("isolate db1", "db1", 21...22, false), ("isolate n1", "n1", 0...11, false),
            ("kill metrics1", "db1", 0...11, false),
        ] as [(String, String, ClosedRange<Int64>, Bool)]
    )
    func `only a process that was cut off may exit, and never of a fatal signal`(
        fault: String,
        member: String,
        life: ClosedRange<Int64>,
        isCutOff: Bool
    ) throws {
        for signal in [nil, 6] as [Int32?] {
            var crash = MemberCrash(member: member)
            crash.startedAt = life.lowerBound * Self.second
            crash.exitStatus = 1
            crash.signal = signal
            var exit = MemberStateEvent(.exited, of: member)
            exit.signal = signal
            let end = life.upperBound * Self.second
            let start = MemberStateEvent(.started, of: member).event(
                at: life.lowerBound * Self.second
            )
            let history = try self.history(
                under: fault,
                [start, exit.event(at: end), crash.event(at: end)]
            )
            let verdict = RunEvaluation(of: history, against: .undeclared)
            let isExplained = isCutOff && signal == nil
            #expect(verdict.outcome.violations.isEmpty == isExplained)
            #expect(
                verdict.remarks.contains("\(member) exited after it was cut off.") == isExplained
            )
            #expect(UnplannedExit.fencedMembers(in: history) == (isExplained ? [member] : []))
        }
    }

    /// The second step takes from 12 s to 24 s to have its effect, and db1 exits in between, after db2 has stopped.
    @Test(arguments: [
        ("isolate db3", "upgrade db2", true), ("isolate db2", "upgrade db2", false),
        ("isolate db2", "upgrade db2 db3", false), ("isolate db2", "replace db3", true),
        ("isolate db3", "move-leader db2", false), ("isolate db3", "power-loss db1", true),
    ])
    func `a step in progress can cut a member off`(
        first: String,
        second: String,
        isCutOff: Bool
    ) throws {
        let fault = try Fault(parsing: second)
        let step = FaultRecord(
            id: 2,
            fault: fault,
            resolved: fault.namedMembers,
            requestedStart: 12 * Self.second,
            requestedEnd: 25 * Self.second,
            // The exit is reported after the lab has reverted the files.
            effectiveStart: (fault.kind == .powerLoss ? 12 : 24) * Self.second,
            effectiveEnd: 25 * Self.second
        )
        let stop = MemberStateEvent(.stopping, of: "db2").event(at: 12 * Self.second)
        let history = try self.history(under: first, [stop])
        let certainty = CutOff(in: history, faults: history.faults + [step])
            .certainty(of: "db1", startedAt: 0, at: 13 * Self.second)
        #expect(certainty == (isCutOff ? .certain : nil))
    }

    /// The isolation of db3 begins at 10 s.
    @Test(arguments: [(9, false), (11, true)] as [(Int64, Bool)])
    func `a peer that an upgrade had restarted before a fault cuts nobody off`(
        readyAt: Int64,
        isCutOff: Bool
    ) throws {
        let upgrade = FaultRecord(
            id: 2,
            fault: try Fault(parsing: "upgrade @all"),
            resolved: ["db1", "db2", "db3"],
            requestedStart: 7 * Self.second
        )
        let restart = [
            MemberStateEvent(.stopping, of: "db2").event(at: 8 * Self.second),
            MemberStateEvent(.ready, of: "db2").event(at: readyAt * Self.second),
        ]
        let history = try self.history(under: "isolate db3", restart)
        let certainty = CutOff(in: history, faults: history.faults + [upgrade])
            .certainty(of: "db1", startedAt: 0, at: 13 * Self.second)
        #expect(certainty == (isCutOff ? .certain : nil))
    }

    private func judge(
        status: Int32,
        isPanic: Bool = false,
        under fault: String,
        exits: String?
    ) throws -> RunEvaluation {
        var crash = MemberCrash(member: "db1")
        (crash.exitStatus, crash.isPanic) = (status, isPanic)
        let history = try self.history(
            under: fault,
            [crash.event(at: 11 * Self.second)],
            exits: exits
        )
        return RunEvaluation(of: history, against: .undeclared)
    }

    @Test(
        arguments: [
            (nil, 255, false, true), (nil, 139, false, false), (nil, 1, true, false),
            ("none", 1, false, false), ("3:cutOff,deposed", 3, false, true),
            ("3:cutOff", 1, false, false), ("3:deposed", 3, false, false),
            ("3:cutOff", 3, true, false), ("1:stopped 2,3:cutOff:panics", 3, true, true),
            ("134:cutOff", 134, false, true), ("any:cutOff", 139, false, true),
        ] as [(String?, Int32, Bool, Bool)]
    )
    func `a declaration replaces the default, and excuses by status and situation`(
        exits: String?,
        status: Int32,
        isPanic: Bool,
        isExcused: Bool
    ) throws {
        let verdict = try self.judge(
            status: status,
            isPanic: isPanic,
            under: "isolate db1",
            exits: exits
        )
        #expect(verdict.outcome.violations.map(\.kind) == (isExcused ? [] : [.memberCrash]))
    }

    @Test func `a verdict shows the declaration that would excuse an exit, if one could`() throws {
        let cutOff = try self.judge(
            status: 2,
            isPanic: true,
            under: "isolate db1",
            exits: "1:stopped"
        )
        let wider = "exits: [{status: 1, when: stopped}, {status: 2, when: cutOff, panics: true}]"
        #expect(cutOff.remarks.contains { $0.hasSuffix(wider) })
        let connected = try self.judge(status: 2, under: "kill db3", exits: nil)
        #expect(connected.status == .violated && !connected.remarks.joined().contains("exits:"))
    }

    /// db1 leads, and exits with each status in turn from 11 s on.
    private func judge(
        _ statuses: [Int32] = [1],
        under fault: String,
        header: [LabEvent.Field] = [],
        wasStopped: Bool = false
    ) throws -> RunEvaluation {
        let crashes = zip(Int64(11)..., statuses).map { second, status in
            var crash = MemberCrash(member: "db1")
            (crash.exitStatus, crash.log) = (status, ["FATAL: promotion failed"])
            crash.sent = wasStopped ? .init(signal: 15, time: 10 * Self.second) : nil
            return crash.event(at: second * Self.second)
        }
        let leader = LeaderEvent(member: "db1", term: 1).event(at: 0)
        var history = try self.history(under: fault, [leader] + crashes)
        history.header += header
        return RunEvaluation(of: history, against: .undeclared)
    }

    @Test(arguments: ["isolate db1", "kill db2,db3", "pause db1", "move-leader db2"])
    func `an exit of a member that was cut off or deposed needs the user's declaration`(
        fault: String
    ) throws {
        for isDeclared in [nil, false, true] as [Bool?] {
            let header = isDeclared.map {
                ExitDeclaration.system.fields(forService: "db", isDeclared: $0)
            }
            let verdict = try self.judge(under: fault, header: header ?? [])
            let doubts = verdict.undecided.filter { $0.reason == .undeclaredExit }
            #expect(verdict.outcome.violations.isEmpty)
            #expect(doubts.count == (isDeclared == true ? 0 : 1))
            #expect(doubts.allSatisfy { $0.sentence.contains("FATAL: promotion failed") })
        }
    }

    @Test func `an older history shows a declaration by its difference from the default`() throws {
        let verdict = try self.judge(under: "isolate db1", header: [.init("exits.db", "1:cutOff")])
        #expect(!verdict.undecided.map(\.reason).contains(.undeclaredExit))
    }

    @Test func `the default still excuses a member that was also told to stop`() throws {
        let verdict = try self.judge(under: "isolate db1", wasStopped: true)
        #expect(!verdict.undecided.map(\.reason).contains(.undeclaredExit))
    }

    @Test func `one declaration covers all exits of a service, and no others`() throws {
        let statuses: [Int32] = [1, 3, 1, 134]
        let verdict = try self.judge(statuses, under: "isolate db1")
        #expect(verdict.undecided.count { $0.reason == .undeclaredExit } == 2)
        let advised = ExitDeclaration(
            [
                .init([.error], when: [.stopped, .removed, .diskError]),
                .init([.any], when: [.damagedFiles], panics: true),
            ] + [1, 3, 134].map { ExitDeclaration.Rule([.number($0)], when: [.cutOff]) }
        )
        let advice = verdict.remarks.filter { $0.contains("exits:") }
        #expect(advice.map { $0.hasSuffix(advised.yaml) } == [true])
        let header = advised.fields(forService: "db", isDeclared: true)
        let again = try self.judge(statuses, under: "isolate db1", header: header)
        #expect(again.outcome.violations.isEmpty)
        #expect(!again.undecided.map(\.reason).contains(.undeclaredExit))
    }

    @Test(arguments: [true, false])
    func `a store that exits without its dependency needs a declaration too`(isDeclared: Bool) {
        var history = History()
        history.header = ExitDeclaration.store(hasDependencies: true)
            .fields(forService: nil, isDeclared: isDeclared)
        #expect(history.declaresExits(ofService: nil) == isDeclared)
    }

    @Test func `a possible cut is no doubt for a member that may not exit when it is cut off`()
        throws
    {
        #expect(
            try self.judge(status: 1, under: "lossy db1 db2 90%", exits: "none").status == .violated
        )
    }

    @Test func `a declaration with an unknown word convicts nobody`() throws {
        let verdict = try self.judge(status: 1, under: "isolate db1", exits: "1:bored")
        #expect(verdict.outcome.violations.isEmpty)
        #expect(verdict.undecided.map(\.reason).contains(.incompleteHistory))
    }

    @Test(arguments: [ExitDeclaration.system, .store(hasDependencies: true), ExitDeclaration([])])
    func `a declaration is read from the header as it was written`(_ declaration: ExitDeclaration) {
        var history = History()
        history.header = ["db", nil].flatMap {
            declaration.fields(forService: $0, isDeclared: true)
        }
        #expect(history.declaresExits(ofService: "db") && history.declaresExits(ofService: nil))
        #expect(history.exitDeclaration(ofService: "db") == declaration)
        #expect(history.exitDeclaration(ofService: nil) == declaration)
    }

    @Test(
        arguments: [
            ("isolate db1", "db1", "panic: lost the quorum", false),
            ("move-leader db2", "db1", nil, true), ("move-leader db2", "db3", nil, false),
            ("move-leader db2", "db1", "panic: no longer the leader", false),
            ("remove db1", "db1", "panic: no longer a member", false),
            ("remove db1", "db1", nil, true),
        ] as [(String, String, String?, Bool)]
    )
    func `by default a panic is a crash, but not the orderly exit of a deposed or removed member`(
        fault: String,
        member: String,
        panic: String?,
        isExcused: Bool
    ) throws {
        var crash = MemberCrash(member: member)
        crash.exitStatus = 2
        crash.isPanic = panic != nil
        crash.firstLine = panic
        let events = [
            LeaderEvent(member: "db1", term: 1).event(at: 0), crash.event(at: 11 * Self.second),
        ]
        let verdict = RunEvaluation(
            of: try self.history(under: fault, events),
            against: .undeclared
        )
        #expect(verdict.outcome.violations.isEmpty == isExcused)
    }

    @Test(arguments: [("restart 1", true), (nil, false)] as [(String?, Bool)])
    func `old-disk explains no crash before its own start of the member`(
        detail: String?,
        isCrash: Bool
    ) throws {
        var start = MemberStateEvent(.started, of: "db1")
        start.detail = detail
        var crash = MemberCrash(member: "db1")
        crash.signal = 6
        crash.startedAt = 12 * Self.second
        let exit = MemberStateEvent(.exited, of: "db1")
        let events = [
            exit.event(at: 11 * Self.second), start.event(at: 12 * Self.second),
            exit.event(at: 13 * Self.second), crash.event(at: 13 * Self.second),
        ]
        let verdict = RunEvaluation(
            of: try self.history(under: "old-disk db1", events),
            against: .undeclared
        )
        #expect(verdict.outcome.violations.map(\.kind) == (isCrash ? [.memberCrash] : []))
        #expect(
            verdict.analysis.exits.map { $0.time / Self.second } == (isCrash ? [11, 13] : [11])
        )
    }

    @Test(arguments: [(["db3"], true), (["db2", "db3"], false)], [true, false])
    func `a member without a disk error is cut off only if its peers got one`(
        _ row: (spared: [String], isCutOff: Bool),
        isEffective: Bool
    ) throws {
        let history = try self.history(under: "failed-sync db1,db2,db3", [])
        var faults = history.faults
        faults[0].outcome = isEffective ? .effective : .ineffective
        faults[0].probes = row.spared.map { .spared($0, "had no failed sync") }
        let certainty = CutOff(in: history, faults: faults)
            .certainty(of: "db3", startedAt: 0, at: 11 * Self.second)
        #expect((certainty == .certain) == row.isCutOff)
    }

    @Test func `old-disk hides no SIGKILL from outside`() throws {
        var exit = MemberStateEvent(.exited, of: "db1")
        exit.signal = 9
        let history = try self.history(under: "old-disk db1", [exit.event(at: 11 * Self.second)])
        let exits = RunEvaluation(of: history, against: .undeclared).analysis.exits
        #expect(exits.map(\.time) == [11 * Self.second])
    }

    @Test func `a failed removal hides no exit of a later process`() throws {
        let changes: [(MemberStateEvent.State, Int64)] = [
            (.exited, 11), (.started, 12), (.exited, 40),
        ]
        let events = changes.map { MemberStateEvent($0, of: "db1").event(at: $1 * Self.second) }
        let history = try self.history(under: "remove db1", events)
        var faults = history.faults
        faults[0].probes = [ProbeResult(phase: .after, name: ProbeResult.undoName, passed: false)]
        #expect(RunAnalysis(of: history, faults: faults).exits.map(\.time) == [40 * Self.second])
    }

    @Test(arguments: [("db3", true), ("db2", false)])
    func `a hand-over deposes every new leader but its target`(
        member: String,
        isExcused: Bool
    ) throws {
        var crash = MemberCrash(member: member)
        crash.exitStatus = 1
        let events = [
            LeaderEvent(member: "db1", term: 1).event(at: 0),
            LeaderEvent(member: member, term: 2).event(at: 11 * Self.second),
            crash.event(at: 12 * Self.second),
        ]
        let history = try self.history(under: "move-leader db2", events)
        #expect(
            RunEvaluation(of: history, against: .undeclared).outcome.violations.isEmpty == isExcused
        )
    }

    @Test(arguments: [
        ("lossy db1 db2 90%", true), ("slow db1 db3 2s", true), ("slow-disk db1 5s", true),
        ("lossy db2 db3 90%", false), ("slow-disk db2 5s", false),
    ])
    func `an exit under losses or delays is undecided if they may have cut it off`(
        fault: String,
        mayCutOff: Bool
    ) throws {
        var crash = MemberCrash(member: "db1")
        crash.exitStatus = 1
        let time = 15 * Self.second
        let exit = MemberStateEvent(.exited, of: "db1").event(at: time)
        let history = try self.history(under: fault, [exit, crash.event(at: time)])
        let verdict = RunEvaluation(of: history, against: .undeclared)
        #expect(verdict.outcome.violations.isEmpty == mayCutOff)
        #expect(verdict.undecided.map(\.reason).contains(.possibleSelfFencing) == mayCutOff)
        #expect(UnplannedExit.fencedMembers(in: history) == (mayCutOff ? ["db1"] : []))
    }

    @Test(
        arguments: [
            (0, [.exited], false), (40, [.exited, .failed], false),
            (40, [.exited, .started], true),
            (40, [.exited, .started, .exited, .started], false),
            (11, [.exited, .started, .exited, .started], true),
        ] as [(Int64, [MemberStateEvent.State], Bool)]
    )
    func `a member that stays down or keeps exiting has not recovered`(
        start: Int64,
        states: [MemberStateEvent.State],
        hasRecovered: Bool
    ) throws {
        let events = zip(start..., states).map {
            MemberStateEvent($1, of: "db1").event(at: $0 * Self.second)
        }
        let verdict = RunEvaluation(
            of: try self.history(under: "isolate db1", events),
            against: .undeclared
        )
        #expect(verdict.undecided.map(\.reason).contains(.noRecovery) != hasRecovered)
    }

    /// The state `failed` follows every exit without a restart, whatever its status.
    @Test(arguments: [true, false])
    func `a service that takes no requests may finish`(hasCrashed: Bool) throws {
        var events = [.exited, .failed].map { MemberStateEvent($0, of: "db3").event(at: 0) }
        if hasCrashed {
            var crash = MemberCrash(member: "db3")
            crash.exitStatus = 1
            events.append(crash.event(at: 0))
        }
        let verdict = RunEvaluation(
            of: try self.history(under: "isolate db1", events),
            against: .undeclared
        )
        #expect(verdict.undecided.map(\.reason).contains(.noRecovery) == hasCrashed)
    }

    @Test(arguments: [("kill metrics1", true), ("isolate db1", true), ("kill db2,db3", false)])
    func `a service may declare that it exits without another service`(
        fault: String,
        isExcused: Bool
    ) throws {
        let verdict = try self.judge(status: 1, under: fault, exits: "1:lostService")
        #expect(verdict.outcome.violations.isEmpty == isExcused)
        #expect(try self.judge(status: 1, under: "kill metrics1", exits: nil).status == .violated)
    }

    @Test(arguments: [("etcd", false), ("kine", true)])
    func `only a store with a profile may exit without a dependency`(kind: String, mayExit: Bool) {
        var history = History()
        history.header = HeaderKey.fields([.dependencies: "mock"])
        let entry = RosterEvent.Entry(member: "n1", isLearner: false, kind: kind, version: "1")
        history.events = [RosterEvent(entries: [entry]).event(at: 0)]
        #expect(history.exitDeclaration(ofService: nil) == .store(hasDependencies: mayExit))
    }

    @Test(
        arguments: [(13, nil, true), (nil, 1, false), (nil, 139, true), (10, nil, false)]
            as [(Int32?, Int32?, Bool)]
    )
    func `an exit without a crash event is undecided unless it is excused`(
        signal: Int32?,
        status: Int32?,
        isUndecided: Bool
    ) throws {
        var request = MemberStateEvent(.killed, of: "db1")
        request.signal = 10
        var exit = MemberStateEvent(.exited, of: "db1")
        (exit.signal, exit.exitStatus) = (signal, status)
        let events = [request.event(at: 11 * Self.second), exit.event(at: 12 * Self.second)]
        let verdict = RunEvaluation(
            of: try self.history(under: "isolate db1", events),
            against: .undeclared
        )
        #expect(verdict.undecided.map(\.reason).contains(.incompleteHistory) == isUndecided)
    }
}
