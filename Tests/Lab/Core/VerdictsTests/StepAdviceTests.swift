import Faults
import Histories
import LabEvents
import Testing
import Verdicts

@Suite struct StepAdviceTests {
    private func judge(
        _ fault: String,
        probes: [ProbeResult] = [],
        events: [LabEvent] = [],
        against limits: Expectations = Expectations()
    ) throws -> RunEvaluation {
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: fault),
            resolved: ["s1"],
            requestedStart: 10,
            requestedEnd: 20,
            probes: probes,
            outcome: FaultRecord.outcome(of: probes)
        )
        var history = History()
        history.header = HeaderKey.fields([.system: "toy"])
        history.events = [RunPhase.setup.event(at: 0)] + record.events + events
        return RunEvaluation(of: history, against: limits, effort: .brief)
    }

    @Test(arguments: [
        ("replace s1 --force", "lost-write", true), ("remove s1 --force", "stale-read", true),
        ("replace s1", "lost-write", false), ("add s1 --force", "lost-write", false),
        ("replace s1 --force", "member-crash", false),
    ])
    func `a forced deletion may explain wrong data`(
        fault: String,
        kind: String,
        isCause: Bool
    ) throws {
        let finding = Violation(name: kind, sentence: "It is wrong.").event(at: 30)
        let remarks = try self.judge(fault, events: [finding]).remarks
        #expect(remarks.contains { $0.hasPrefix("Possible cause: --force") } == isCause)
    }

    @Test(arguments: [true, false], [true, false])
    func `only a recorded interruption may explain a violation`(
        isRecorded: Bool,
        isViolated: Bool
    ) throws {
        let interruption = InterruptedCallEvent(member: "s1").event(at: 25)
        let finding = Violation(name: "lost-write", sentence: "It is wrong.").event(at: 30)
        let events = (isRecorded ? [interruption] : []) + (isViolated ? [finding] : [])
        let remarks = try self.judge("clock s1 +1s", events: events).remarks
        let isNamed = remarks.contains { $0.contains("interrupted a system call of s1") }
        #expect(isNamed == (isRecorded && isViolated))
    }

    @Test(arguments: [("s1", "s1 cannot start"), (ProbeResult.undoName, "cannot start")])
    func `a failed operation gives its reason and its member's log`(
        name: String,
        reason: String
    ) throws {
        let probe = ProbeResult(phase: .during, name: name, passed: false, detail: "cannot start")
        let evaluation = try self.judge("replace s1", probes: [probe])
        #expect(evaluation.doubts.first == "The operation replace s1 failed: \(reason).")
        #expect(evaluation.remarks.contains { $0.hasSuffix("logs/s1.log.") })
    }

    @Test func `a failed hand-over may be in the log of any member`() throws {
        let probe = ProbeResult(phase: .during, name: "s1", passed: false, detail: "does not lead")
        let remarks = try self.judge("move-leader s1", probes: [probe]).remarks
        #expect(remarks.contains { $0.hasSuffix("the members' logs.") })
    }

    @Test func `a program that did not recover points to its own logs`() throws {
        let probe = ProbeResult(phase: .during, name: "s1", passed: true, detail: "gone")
        let lines = [ProgramEvent.Kind.claim, .act].map {
            ProgramEvent($0, of: "app1", at: 5, text: "x").event(at: 5)
        }
        let remarks = try self.judge("kill s1", probes: [probe], events: lines).remarks
        #expect(remarks.contains { $0.hasPrefix("Next: read your program's output") }, "\(remarks)")
    }

    @Test func `a missing recovery points to the logs, also beside an undecided limit`() throws {
        let probe = ProbeResult(phase: .during, name: "s1", passed: true, detail: "gone")
        let hang = Undecided(.noRecovery, "The cluster did not recover.").event(at: 30)
        var limits = Expectations()
        limits.writeOutage = 1_000_000_000
        let evaluation = try self.judge("kill s1", probes: [probe], events: [hang], against: limits)
        #expect(
            evaluation.results.contains { $0.name == .writeOutage && $0.status == .inconclusive }
        )
        let remarks = evaluation.remarks
        #expect(remarks.contains { $0.hasPrefix("Next: read the members' logs.") }, "\(remarks)")
    }

    @Test func `a refused step is not blamed on a short delay`() throws {
        let refusal = Undecided(.faultNotInjected, "n4 is a learner.").event(at: 30)
        let delay = LabDelay(place: "client c1", time: 200_000_000, length: 150_000_000)
        let events = [refusal, delay.event]
        let remarks = try self.judge("kill s1", events: events).remarks
        #expect(remarks.contains { $0.hasPrefix("Next: change the experiment") })
        #expect(!remarks.contains { $0.contains("busy") })
    }

    @Test func `a fault that an interruption left unprobed does not blame the machine`() throws {
        let probe = ProbeResult(phase: .during, name: "result", preventedBy: "interrupted")
        let load = RunPhase.load.event(at: 5)
        let remarks = try self.judge("kill s1", probes: [probe], events: [load]).remarks
        let advice = try #require(remarks.first { $0.hasPrefix("Next:") })
        #expect(!advice.contains("tern doctor"))
    }

    @Test(arguments: [ProbeResult.Phase.before, .during])
    func `a disk fault without a sync does not blame the machine`(phase: ProbeResult.Phase) throws {
        let probe = ProbeResult(phase: phase, name: "disk s1", passed: false, detail: "none")
        let remarks = try self.judge("slow-disk s1 5ms", probes: [probe]).remarks
        #expect(remarks.contains { $0.contains("acts only on syncs") } == (phase == .during))
        #expect(remarks.contains { $0.contains("tern doctor") } == (phase == .before))
    }

    @Test(arguments: [ProbeResult.Mark.spared, .unaffectedIO, .noFiles])
    func `more writes are advised only if the fault could affect them`(
        mark: ProbeResult.Mark
    ) throws {
        let probes = [
            ProbeResult(phase: .during, name: "disk s1", passed: false, detail: "none"),
            ProbeResult(phase: .after, name: "disk s1", passed: true, detail: "a gap", mark: mark),
        ]
        let evaluation = try self.judge("full-disk s1", probes: probes)
        #expect(evaluation.remarks.contains { $0.contains("more often") } == (mark == .spared))
        let hasCaveat = evaluation.caveats.contains { $0.kind == .partialDiskFault }
        #expect(hasCaveat == (mark == .unaffectedIO))
    }
}
