import Checkers
import Faults
import Histories
import LabEvents
import Testing
import Verdicts

@Suite struct MemberCrashTests {
    enum Exit { case error, refusal, panic, segfault }

    private static let second: Int64 = 1_000_000_000

    /// The verdict on a process of n1 that lives for these seconds, under a fault from 10 s to 20 s.
    private func judge(
        _ exit: Exit,
        _ life: ClosedRange<Int64>,
        under fault: String = "kill n2",
        beside events: [LabEvent] = [],
        system: String? = nil,
        keepsDamage: Bool = false,
        probes: [ProbeResult] = [],
        revertedAt: Int64? = nil,
        _ change: (inout MemberCrash) -> Void = { _ in }
    ) throws -> RunEvaluation {
        let fault = try Fault(parsing: fault)
        var record = FaultRecord(
            id: 1,
            fault: fault,
            resolved: fault.namedMembers,
            requestedStart: 10 * Self.second,
            requestedEnd: 20 * Self.second,
            probes: probes
        )
        record.revertedAt = revertedAt.map { $0 * Self.second }
        if keepsDamage {
            record.probes = [ProbeResult(phase: .during, name: "n1", passed: true)]
            record.probes[0].mark = .keepsDamage
            record.outcome = .effective
        }
        var crash = MemberCrash(member: "n1")
        crash.startedAt = life.lowerBound * Self.second
        crash.wasReady = exit != .refusal
        if exit == .segfault { crash.signal = 11 } else { crash.exitStatus = 2 }
        if exit == .panic {
            (crash.isPanic, crash.firstLine, crash.log) = (
                true, "panic: planted", ["panic: planted", "main.go:1"]
            )
        }
        change(&crash)
        #expect(MemberCrash(crash.event(at: 0)) == crash)
        var history = History()
        if let system { history.header = [.init("system", system)] }
        history.events =
            events + [
                FaultStateEvent(record, origin: 0).event(at: 20 * Self.second),
                crash.event(at: life.upperBound * Self.second),
            ]
        return RunEvaluation(of: history, against: .undeclared)
    }

    @Test(
        arguments: [
            ("failed-sync n1", .panic, 0...11, false), ("full-disk n1", .error, 0...21, false),
            ("failed-sync n1", .segfault, 0...11, true), ("failed-sync n1", .error, 0...9, true),
            ("failed-sync n1", .error, 0...23, true), ("failed-sync n2", .error, 0...11, true),
            ("full-disk n1", .error, 20...21, true), ("slow-disk n1 forever", .error, 0...11, true),
            ("power-loss n1", .refusal, 20...21, true), ("defrag n1", .error, 0...11, true),
            ("corrupt n1 db", .segfault, 12...13, false), ("corrupt n1 db", .error, 15...21, true),
            ("corrupt n2 db", .error, 0...13, true), ("remove n1", .panic, 0...11, false),
            ("remove n1", .segfault, 0...11, true), ("replace n1", .refusal, 12...13, false),
            ("replace n1", .error, 12...13, true), ("replace n1", .refusal, 12...21, true),
            ("upgrade n1 --store tern", .refusal, 12...13, true),
            ("replace n1", .panic, 12...13, true), ("remove n1", .panic, 12...13, false),
            ("remove n1", .refusal, 12...13, false),
            ("upgrade n1 --store tern", .panic, 0...13, true),
            ("upgrade n1 --store tern", .segfault, 12...13, true),
        ] as [(String, Exit, ClosedRange<Int64>, Bool)]
    )
    func `a fault excuses one member, interval and kind of exit, and hides no panic`(
        _ fault: String,
        _ exit: Exit,
        _ life: ClosedRange<Int64>,
        _ isViolation: Bool
    ) throws {
        let verdict = try self.judge(exit, life, under: fault)
        #expect(verdict.outcome.violations.map(\.name) == (isViolation ? ["member-crash"] : []))
        let text = ([verdict.sentence, verdict.evidence] + verdict.remarks).joined()
        #expect(text.contains("panic: planted") == (exit == .panic))
        #expect(text.contains(/SIGSEGV|signal 11/) == (exit == .segfault))
    }

    @Test(
        arguments: [
            (11, 99, .segfault, false), (15, 99, .panic, true), (15, 99, .segfault, true),
            (15, 99, .error, false),
            (1, 5, .error, true),
        ] as [(Int32, Int64, Exit, Bool)]
    )
    func `a signal excuses only the exit that it causes`(
        _ signal: Int32,
        _ time: Int64,
        _ exit: Exit,
        _ isViolation: Bool
    ) throws {
        let verdict = try self.judge(exit, 0...100) {
            $0.sent = .init(signal: signal, time: time * Self.second)
        }
        #expect((verdict.status == .violated) == isViolation)
    }

    @Test(
        arguments: [
            (0, [15], true), (12, [15], false), (13, [15], false), (16, [15], true),
            (13, [11, 15], false), (12, [], false), (16, [25], false),
        ] as [(Int64, [Int64], Bool)]
    )
    func `an old disk excuses every start on the copy, but not the replacement`(
        _ start: Int64,
        _ rosters: [Int64],
        _ isViolation: Bool
    ) throws {
        let events =
            rosters.map { RosterEvent(entries: []).event(at: $0 * Self.second) }
            + [12, 13, 16].map {
                MemberStateEvent(.started, of: "n1").event(at: $0 * Self.second)
            }
        let life = start...max(start, 12) + 1
        let verdict = try self.judge(.panic, life, under: "old-disk n1", beside: events)
        #expect((verdict.status == .violated) == isViolation)
    }

    @Test(arguments: [(12, true), (16, false)] as [(Int64, Bool)])
    func `an old disk excuses no process that the lab started on the member's own files`(
        start: Int64,
        isViolation: Bool
    ) throws {
        let starts = [12, 16].map {
            MemberStateEvent(.started, of: "n1").event(at: $0 * Self.second)
        }
        let verdict = try self.judge(
            .panic,
            start...start + 1,
            under: "old-disk n1",
            beside: starts,
            revertedAt: 15
        )
        #expect((verdict.status == .violated) == isViolation)
    }

    @Test(arguments: ["corrupt n1 any", "empty-disk n1", "old-disk n1"], [Exit.panic, .refusal])
    func `a step that left the disk unchanged excuses no exit`(step: String, exit: Exit) throws {
        let verdict = try self.judge(
            exit,
            12...13,
            under: step,
            beside: [MemberStateEvent(.started, of: "n1").event(at: 12 * Self.second)],
            probes: [.spared("n1", "was left unchanged")]
        )
        #expect(verdict.status == .violated)
    }

    @Test(arguments: [[RunPhase.setup], [.setup, .load]])
    func `a member that cannot start violates nothing before the load`(_ phases: [RunPhase]) throws
    {
        let verdict = try self.judge(.refusal, 0...1, beside: phases.map { $0.event(at: 0) })
        #expect((verdict.status == .violated) == phases.contains(.load))
    }

    @Test(
        arguments: [
            (nil, 13, "signal 13"), (139, nil, "signal 11"), (nil, 15, "signal 15"),
            (255, nil, "exit status 255"), (nil, 9, "a panic"), (137, nil, "a panic"),
            (0, nil, nil),
        ] as [(Int32?, Int32?, String?)]
    )
    func `a panic is a crash with every exit but a clean one, also behind a start script`(
        status: Int32?,
        signal: Int32?,
        exit: String?
    ) throws {
        let verdict = try self.judge(.panic, 0...1) {
            ($0.exitStatus, $0.signal) = (status, signal)
        }
        let sentence = exit.map { "n1 crashed with \($0) while no fault was active on it." }
        #expect(verdict.outcome.violations.first?.sentence == sentence)
    }

    @Test func `a new release that panics has crashed, although its upgrade failed`() throws {
        let failure = ProbeResult(phase: .during, name: "n1", passed: false)
        let verdict = try self.judge(
            .panic,
            12...13,
            under: "upgrade n1 --store tern",
            probes: [failure]
        ) {
            $0.wasReady = false
        }
        #expect(verdict.status == .violated)
    }

    @Test func `an error status in a shutdown is named`() throws {
        let verdict = try self.judge(.error, 0...5) {
            $0.sent = .init(signal: 15, time: 4 * Self.second)
        }
        #expect(verdict.remarks.contains { $0.hasPrefix("n1 exited with status 2") })
    }

    @Test(
        arguments: [
            ("n1", 4_500, true), ("n1", 5_100, true), ("n1", 3_000, false), ("n1", 6_000, false),
            ("n2", 4_500, false),
        ] as [(String, Int64, Bool)]
    )
    func `only a recorded interruption just before a crash leaves it undecided`(
        member: String,
        milliseconds: Int64,
        isUndecided: Bool
    ) throws {
        let event = InterruptedCallEvent(member: member).event(at: milliseconds * 1_000_000)
        let verdict = try self.judge(
            .segfault,
            0...5,
            under: "clock n2 +1s",
            beside: [event],
            system: "toy"
        ) { $0.log = ["debug: EINTR"] }
        #expect(verdict.outcome.violations.isEmpty == isUndecided)
        #expect(verdict.undecided.map(\.reason).contains(.environment) == isUndecided)
    }

    @Test(arguments: [
        ("power-loss n2", "EINTR", true), ("clock n2 +1s", "EINTR", true),
        ("kill n2", "EINTR", false), ("power-loss n2", "EIO", false),
    ])
    func `the lab's own signal may interrupt a call that it intercepts`(
        fault: String,
        error: String,
        isUndecided: Bool
    ) throws {
        let verdict = try self.judge(.panic, 0...40, under: fault, system: "toy") {
            $0.sent = .init(signal: 15, time: 40 * Self.second - 37_000_000)
            $0.log = ["OSError: \(error)"]
        }
        #expect(verdict.outcome.violations.isEmpty == isUndecided)
    }

    @Test func `an interruption that the member does not blame excuses no crash`() throws {
        let event = InterruptedCallEvent(member: "n1").event(at: 4_500_000_000)
        let verdict = try self.judge(
            .segfault,
            0...5,
            under: "clock n2 +1s",
            beside: [event],
            system: "toy"
        )
        #expect(verdict.outcome.violations.count == 1)
    }

    @Test func `an unusual error of a disk excuses no crash long after it`() throws {
        let error = ProbeResult(phase: .after, name: "disk n1", passed: true, mark: .unusualError)
        let verdict = try self.judge(.segfault, 0...50, under: "full-disk n1", probes: [error])
        #expect(verdict.outcome.violations.count == 1)
    }

    @Test(arguments: [("n1", 0), ("n2", 1)])
    func `a jump that missed a part of one member excuses no other`(
        missed: String,
        violations: Int
    ) throws {
        let gap = ProbeResult(
            phase: .after,
            name: "clock \(missed)",
            passed: true,
            mark: .partialJump
        )
        let verdict = try self.judge(.segfault, 0...11, under: "clock n1 n2 +1s", probes: [gap])
        #expect(verdict.outcome.violations.count == violations)
    }

    @Test(
        arguments: [
            ("kill n1", .refusal, 20...21, #"during its restart in the step "kill n1""#),
            ("kill n1", .refusal, 20...50, #"during its restart in the step "kill n1""#),
            ("stop n1", .error, 20...22, #"soon after its restart in the step "stop n1""#),
            ("restart n1", .refusal, 12...21, #"during its restart in the step "restart n1""#),
            ("upgrade n1", .refusal, 12...21, #"during its restart in the step "upgrade n1""#),
            ("upgrade n1", .panic, 0...13, #"during "upgrade n1""#),
            ("kill n1", .error, 20...50, "while no fault was active on it"),
            ("kill n2", .refusal, 20...21, "while no fault was active on it"),
            ("pause n1", .refusal, 20...21, "while no fault was active on it"),
        ] as [(String, Exit, ClosedRange<Int64>, String)]
    )
    func `a crash during a restart belongs to the step of that restart`(
        fault: String,
        exit: Exit,
        life: ClosedRange<Int64>,
        clause: String
    ) throws {
        let verdict = try self.judge(exit, life, under: fault)
        #expect(
            verdict.outcome.violations.map(\.sentence) == [
                "n1 crashed with exit status 2 \(clause)."
            ]
        )
    }

    @Test func `a log excuses no fatal signal`() throws {
        let verdict = try self.judge(.segfault, 0...1) { $0.machineError = "out of memory" }
        #expect(verdict.status == .violated)
    }

    @Test func `a cause in the machine is inconclusive`() throws {
        let verdict = try self.judge(.panic, 0...1) { $0.machineError = "out of memory" }
        #expect(
            verdict.status == .inconclusive && verdict.undecided.map(\.reason).first == .environment
        )
    }

    @Test func `damage explains exits until the member is replaced`() throws {
        var records = try [(1, "corrupt n1 db"), (3, "replace n1")].map { id, text in
            FaultRecord(
                id: id,
                fault: try Fault(parsing: text),
                resolved: ["n1"],
                requestedStart: Int64(10 * id),
                requestedEnd: Int64(10 * id + 5)
            )
        }
        records[0].probes = [
            ProbeResult(phase: .during, name: "n1", passed: true)
        ]
        records[0].probes[0].mark = .keepsDamage
        records[1].outcome = .effective
        #expect([5, 20, 40].map { records.haveDamaged("n1", at: $0) } == [false, true, false])
    }

    @Test(arguments: ["kill n2", "failed-sync n1"])
    func `a quoted log has no control characters`(fault: String) throws {
        var crash = MemberCrash(member: "n1")
        crash.exitStatus = 2
        crash.isPanic = true
        crash.firstLine = "panic: \u{1B}[2J"
        crash.log = ["panic: \u{1B}[2J"]
        let verdict = try self.judge(
            .error,
            0...12,
            under: fault,
            beside: [crash.event(at: 11 * Self.second)]
        )
        #expect(([verdict.evidence] + verdict.remarks).joined().contains(#"panic: \u{1b}[2J"#))
    }

    @Test(arguments: [("n1", 1), ("n2", 0)])
    func `a failing disk excuses only a member that got an error`(spared: String, count: Int) throws
    {
        let probe = ProbeResult.spared(spared, "had no failed sync")
        let verdict = try self.judge(.panic, 0...11, under: "failed-sync n1", probes: [probe])
        #expect(verdict.outcome.violations.count == count)
    }

    @Test(arguments: [(Exit.panic, 1), (.error, 0)])
    func `a full disk excuses no panic of a system`(exit: Exit, count: Int) throws {
        let verdict = try self.judge(exit, 0...11, under: "full-disk n1", system: "toy") {
            $0.machineError = "no space left on device"
        }
        #expect(verdict.outcome.violations.count == count)
    }

    @Test(arguments: ["corrupt n1 any", "empty-disk n1", "old-disk n1"], [Exit.error, .segfault])
    func `one rule excuses the exits of a system's member after any damage`(
        _ step: String,
        _ exit: Exit
    ) throws {
        func violations(_ life: ClosedRange<Int64>, keepsDamage: Bool) throws -> Int {
            let start = MemberStateEvent(.started, of: "n1")
            return try self.judge(
                exit,
                life,
                under: step,
                beside: [start.event(at: life.lowerBound * Self.second)],
                system: "toy",
                keepsDamage: keepsDamage
            ).outcome.violations.count
        }
        #expect(try violations(14...15, keepsDamage: false) == 0)
        #expect(try violations(14...90, keepsDamage: true) == 0)
        #expect(try violations(14...90, keepsDamage: false) == 1)
        #expect(try violations(0...9, keepsDamage: true) == 1)
    }

    @Test(
        arguments: [
            ("replace n1", .error, 12...13, 0), ("replace n1", .segfault, 12...13, 1),
            ("replace n1", .error, 12...21, 1), ("old-disk n1", .error, 0...11, 1),
        ] as [(String, Exit, ClosedRange<Int64>, Int)]
    )
    func `only a new process of a system may refuse to join`(
        _ step: String,
        _ exit: Exit,
        _ life: ClosedRange<Int64>,
        _ count: Int
    ) throws {
        #expect(
            try self.judge(exit, life, under: step, system: "toy").outcome.violations.count == count
        )
    }

    @Test(arguments: [Exit.panic, .error], [9, 15] as [Int32])
    func `the lab's signal hides no panic, and a trace before it is a remark`(
        exit: Exit,
        signal: Int32
    ) throws {
        let verdict = try self.judge(exit, 0...5) {
            ($0.exitStatus, $0.signal, $0.endsWithTrace) = (nil, signal, exit == .error)
            $0.sent = .init(signal: 15, time: 4 * Self.second)
        }
        #expect((verdict.status == .violated) == (exit == .panic))
        #expect(verdict.remarks.contains { $0.contains("stack trace") } == (exit == .error))
    }
}
