import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// Runs of two instances, whose times are seconds, and which the lab stops at 100 s.
@Suite struct TakeoverTests {
    private struct Run {
        var history = History()
        var expectations = Expectations.undeclared
        private var faults = 0

        init(watches: Bool = true) {
            self.expectations.exitStatus = 0
            if watches { self.history.header = [.init("election", "/leader")] }
            let members = ["n1", "n2", "n3"]
            self.history.events =
                [VotersEvent(members: members).event(at: 0)]
                + members.map { MemberStateEvent(.ready, of: $0).event(at: 0) }
            for name in ["app1", "app2"] { self.add(.started, name, at: 0) }
        }

        static func time(_ seconds: Double) -> Int64 { Int64(seconds * 1e9) }

        mutating func add(_ kind: ProgramEvent.Kind, _ instance: String, at seconds: Double) {
            let event = ProgramEvent(
                kind,
                of: instance,
                at: 0,
                text: "x",
                number: kind == .exited ? 0 : nil
            )
            self.history.events.append(event.event(at: Self.time(seconds)))
        }

        mutating func key(
            _ state: HolderEvent.State = .held,
            of instance: String? = nil,
            at seconds: Double,
            written: Double? = nil,
            lease: Double? = 2
        ) {
            var event = HolderEvent(state, since: Self.time(seconds - 0.05), at: Self.time(seconds))
            event.instance = instance
            event.writtenAt = Self.time(written ?? seconds)
            event.lease = state == .held ? lease.map(Self.time) : nil
            #expect(HolderEvent(event.event(at: event.time)) == event)
            self.history.events.append(event.event(at: event.time))
        }

        mutating func fault(
            _ text: String,
            on names: [String],
            _ seconds: ClosedRange<Double>
        ) throws {
            self.faults += 1
            var record = FaultRecord(
                id: self.faults,
                fault: try Fault(parsing: text),
                resolved: names,
                requestedStart: Self.time(seconds.lowerBound),
                requestedEnd: Self.time(seconds.upperBound)
            )
            record.outcome = .effective
            self.history.events.append(
                FaultStateEvent(record, origin: 0).event(at: record.requestedStart)
            )
            guard text.hasPrefix("kill app") else { return }
            self.add(.killed, names[0], at: seconds.lowerBound)
            self.add(.started, names[0], at: seconds.upperBound)
        }

        func evaluation(stopping names: [String] = ["app1", "app2"]) -> RunEvaluation {
            var history = self.history
            history.events.append(
                HolderEvent(.unknown, since: Self.time(99), at: Self.time(99)).event(
                    at: Self.time(99)
                )
            )
            history.events += names.map {
                ProgramEvent(.stopped, of: $0, at: 0, number: 143).event(at: Self.time(100))
            }
            return RunEvaluation(of: history, against: self.expectations)
        }

        func result(_ name: CheckName) throws -> ExpectationResult {
            try #require(self.evaluation().results.first { $0.name == name })
        }
    }

    /// app1 is paused from 10 s to 20 s, and app2 is elected at 12 s.
    private func failover() throws -> Run {
        var run = Run()
        run.key(of: "app1", at: 1)
        try run.fault("pause app1", on: ["app1"], 10...20)
        run.key(.vacant, at: 11.8)
        run.key(of: "app2", at: 12)
        return run
    }

    @Test func `a watched election holds without lines, and exclusivity is not checked`() throws {
        var run = try self.failover()
        run.expectations.exclusive = true
        #expect(try run.result(.takeovers).status == .holds)
        #expect(try run.result(.exitStatus).status == .holds)
        #expect(try !run.result(.exclusive).isApplicable)
        let bounds = try #require(run.evaluation().analysis.program.takeovers.first?.bounds)
        #expect(bounds.least == Run.time(1.95) && bounds.most == Run.time(3))
    }

    @Test(arguments: [(1.9, RunStatus.violated), (2, .inconclusive), (3, .holds)])
    func `the bounds of a takeover decide its limit`(limit: Double, status: RunStatus) throws {
        var run = try self.failover()
        run.expectations.takeoverWithin = Run.time(limit)
        #expect(try run.result(.takeoverWithin).status == status)
    }

    @Test(arguments: [true, false], [(4.0, RunStatus.violated), (6, .holds)])
    func `a takeover lasts until an action, whether or not the old holder had a claim`(
        hasClaim: Bool,
        expected: (limit: Double, status: RunStatus)
    ) throws {
        var run = try self.failover()
        if hasClaim { run.add(.claim, "app1", at: 2) }
        run.add(.claim, "app2", at: 15)
        for time in [15.0, 30] { run.add(.act, "app2", at: time) }
        run.expectations.takeoverWithin = Run.time(expected.limit)
        #expect(try run.result(.takeoverWithin).status == expected.status)
        #expect(try !run.result(.takeovers).sentence.contains("the run ended"))
    }

    @Test func `a late action of the old holder ends no takeover`() throws {
        var run = try self.failover()
        run.add(.act, "app1", at: 20.1)
        #expect(try run.result(.takeovers).sentence.contains("app2 was elected at"))
    }

    @Test(arguments: [true, false])
    func `a later fault or an unreadable line may explain a late action`(isFault: Bool) throws {
        var run = try self.failover()
        if isFault {
            try run.fault("pause app2", on: ["app2"], 13...14)
        } else {
            run.add(.malformed, "app2", at: 13)
        }
        run.add(.act, "app2", at: 16.5)
        run.expectations.takeoverWithin = Run.time(5)
        #expect(try run.result(.takeoverWithin).status == .inconclusive)
    }

    @Test func `a program that stops acting is timed until its stop`() throws {
        var run = Run()
        run.key(of: "app1", at: 1)
        run.add(.claim, "app1", at: 1)
        run.add(.act, "app1", at: 9)
        try run.fault("pause n1", on: ["n1"], 10...15)
        run.history.events.append(RunPhase.recovery.event(at: Run.time(16)))
        let gap = try #require(run.evaluation().analysis.program.longestGap)
        #expect(gap.length == Run.time(91) && gap.isLast)
    }

    @Test(arguments: ["pause app1", "kill app1", "isolate app1"])
    func `a key that names an instance which cannot work is no holder`(fault: String) throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: nil)
        let links = ["n1", "n2", "n3"].flatMap { ["app1>\($0)", "\($0)>app1"] }
        try run.fault(fault, on: fault == "isolate app1" ? links : ["app1"], 10...72)
        let result = try run.result(.takeovers)
        #expect(result.doubt?.reason == .noRecovery && result.sentence.contains("has no lease"))
        run.expectations.takeoverWithin = Run.time(30)
        #expect(try run.result(.takeoverWithin).status == .violated)
    }

    @Test func `a holder may lead again after a fault that is shorter than its lease`() throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: 15)
        try run.fault("pause app1", on: ["app1"], 10...12)
        #expect(try run.result(.takeovers).status == .holds)
        #expect(run.evaluation().analysis.program.holders.takeovers.map(\.successor) == ["app1"])
    }

    @Test func `the key of a dead process is no holder after the restart`() throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: 15)
        try run.fault("kill app1", on: ["app1"], 10...11)
        run.key(of: "app2", at: 25, written: 2, lease: 15)
        run.expectations.takeoverWithin = Run.time(10)
        #expect(try run.result(.takeoverWithin).status == .violated)
    }

    @Test func `a key that outlasts the lease of a dead process may have been adopted`() throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: 15)
        try run.fault("kill app1", on: ["app1"], 10...11)
        run.expectations.takeoverWithin = Run.time(10)
        #expect(try run.result(.takeoverWithin).status == .inconclusive)
    }

    @Test(arguments: [true, false])
    func `instances must campaign again, and their own pause does not count`(campaigns: Bool) throws
    {
        var run = Run()
        run.key(of: "app1", at: 1)
        try run.fault("pause @apps", on: ["app1", "app2"], 10...30)
        run.key(of: "app2", at: 11.5, written: 2)
        run.key(.vacant, at: 12)
        if campaigns { run.key(of: "app2", at: 30.5) }
        #expect(try run.result(.takeovers).sentence.contains("campaigned again") != campaigns)
        run.expectations.takeoverWithin = Run.time(2)
        #expect(try run.result(.takeoverWithin).status == (campaigns ? .holds : .violated))
    }

    @Test(arguments: [(15, RunStatus.inconclusive), (5, .holds)])
    func `an old key shows a holder only if it outlasts its lease after the last fault`(
        lease: Double,
        status: RunStatus
    ) throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: lease)
        try run.fault("pause n1", on: ["n1"], 10...20)
        run.key(.vacant, at: 35)
        #expect(try run.result(.takeovers).status == status)
    }

    @Test func `time without a watch or beside another fault violates no limit`() throws {
        var blind = Run()
        blind.key(of: "app1", at: 1)
        try blind.fault("pause app1", on: ["app1"], 10...30)
        var disturbed = blind
        blind.key(.unknown, at: 11)
        try disturbed.fault("pause n1", on: ["n1"], 11...19.5)
        for var run in [blind, disturbed] {
            run.key(of: "app2", at: 20)
            run.expectations.takeoverWithin = Run.time(5)
            #expect(try run.result(.takeoverWithin).status == .inconclusive)
        }
    }

    @Test func `a slow holder counts as working until it loses its key`() throws {
        var run = Run()
        run.key(of: "app1", at: 1)
        try run.fault("slow-cpu app1 5%", on: ["app1"], 10...40)
        run.key(of: "app2", at: 30, written: 2)
        run.expectations.takeoverWithin = Run.time(5)
        #expect(try run.result(.takeoverWithin).status == .inconclusive)
    }

    @Test func `a takeover that only a heal has allowed comes too late`() throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: nil)
        try run.fault("pause app1", on: ["app1"], 10...72)
        run.key(of: "app2", at: 73, lease: nil)
        #expect(try run.result(.takeovers).sentence.contains("key of app1"))
    }

    @Test func `an old key that expires soon after the heal may have been given up`() throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: 15)
        try run.fault("pause app1", on: ["app1"], 10...15)
        run.key(of: "app2", at: 25, lease: 15)
        run.expectations.takeoverWithin = Run.time(8)
        #expect(try run.result(.takeoverWithin).status == .inconclusive)
    }

    @Test(arguments: [true, false])
    func `a slow holder has a takeover only if it loses its key`(loses: Bool) throws {
        var run = Run()
        run.key(of: "app1", at: 1)
        try run.fault("slow-cpu app1 5%", on: ["app1"], 10...40)
        if loses {
            run.key(.vacant, at: 20)
            run.key(of: "app1", at: 41)
        }
        run.expectations.takeoverWithin = Run.time(8)
        #expect(try run.result(.takeoverWithin).status == (loses ? .violated : .holds))
    }

    @Test func `faults that all miss the holder test no takeover`() throws {
        var run = Run()
        run.key(of: "app1", at: 1)
        run.key(.vacant, at: 9.9)
        try run.fault("pause @holder", on: ["app1"], 10...15)
        run.key(of: "app2", at: 16)
        #expect(try run.result(.takeovers).sentence.contains("No takeover was tested"))
        try run.fault("pause @apps", on: ["app1", "app2"], 20...25)
        run.key(of: "app2", at: 26)
        #expect(try run.result(.takeovers).sentence.contains("No takeover was tested"))
        try run.fault("pause @holder", on: ["app2"], 30...35)
        run.key(of: "app1", at: 36)
        #expect(try run.result(.takeovers).status == .holds)
    }

    @Test(arguments: [(10, false, true), (90, true, true), (90, false, false)])
    func `a violation hides a dead election only if it may have ended the wait`(
        fault: Double,
        triesProgress: Bool,
        isTold: Bool
    ) throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: nil)
        try run.fault("kill app1", on: ["app1"], fault...95)
        run.expectations.exitStatus = 1
        run.add(.exited, "app2", at: 96)
        if triesProgress {
            let progress = ProgressEvent(members: ["n1"], needsOnlyOne: true, watches: [])
            run.history.events.append(progress.event(at: Run.time(98)))
        }
        #expect(try run.result(.exitStatus).status == .violated)
        #expect(try run.result(.takeovers).sentence.contains("has no lease") == isTold)
    }

    @Test func `an older claim does not count again after the newest has ended`() {
        var claims = CurrentClaims()
        let steps: [(ProgramEvent.Kind, String, holder: String?)] = [
            (.claim, "app1", "app1"), (.claim, "app2", "app2"), (.release, "app2", nil),
            (.claim, "app3", "app3"), (.release, "app1", "app3"), (.killed, "app3", nil),
        ]
        for (kind, instance, holder) in steps {
            claims.take(ProgramEvent(kind, of: instance, at: 0, text: "x"))
            #expect(claims.newestHolder == holder)
        }
    }

    @Test func `a late lab does not hide a dead election`() throws {
        var run = Run()
        run.key(of: "app1", at: 1, lease: nil)
        try run.fault("kill app1", on: ["app1"], 10...72)
        let delay = LabDelay(place: "the canary", time: Run.time(40), length: Run.time(1))
        run.history.events.append(delay.event(at: delay.time))
        let reasons = run.evaluation().undecided.map(\.reason)
        #expect(reasons.first == .noRecovery && reasons.contains(.harnessDelay))
    }

    @Test func `a lost watch is not told as a missing takeover`() throws {
        var run = Run()
        run.key(of: "app1", at: 1)
        try run.fault("pause app1", on: ["app1"], 10...80)
        run.key(.unknown, at: 11)
        run.key(of: "app2", at: 85)
        #expect(try run.result(.takeovers).sentence.contains("could not watch"))
    }

    @Test func `the cause is the state that lasted, and not that after the heal`() throws {
        var run = Run()
        run.key(of: "app1", at: 1)
        try run.fault("kill app1", on: ["app1"], 10...75)
        run.key(.vacant, at: 12)
        run.key(of: "app1", at: 76)
        #expect(try run.result(.takeovers).sentence.contains("campaigned again"))
    }

    @Test func `a damaged lease overflows nothing`() throws {
        var run = try self.failover()
        var event = HolderEvent(.held, since: .min, at: Run.time(50))
        (event.instance, event.lease, event.writtenAt) = ("app1", .max, .max)
        run.history.events.append(event.event(at: event.time))
        #expect(try run.result(.takeovers).status == .holds)
    }

    @Test func `a key of an unknown instance decides nothing`() throws {
        var run = Run()
        #expect(try run.result(.takeovers).sentence.contains("no key appeared"))
        run.key(at: 1)
        #expect(try run.result(.takeovers).sentence.contains("cannot tell which instance"))
    }

    @Test(arguments: ["kill app1", "pause n1"], [true, false])
    func `a program that prints its actions must act after the faults`(
        fault: String,
        acts: Bool
    ) throws {
        var run = Run(watches: false)
        run.add(.claim, "app1", at: 1)
        run.add(.act, "app1", at: 2)
        try run.fault(fault, on: [String(fault.split(separator: " ")[1])], 10...15)
        run.add(.act, "app1", at: acts ? 19 : 15.1)
        #expect(try run.result(.takeovers).status == (acts ? .holds : .inconclusive))
    }

    @Test func `a stopped program needs another check or a declaration`() throws {
        var run = Run(watches: false)
        #expect(try run.result(.exitStatus).status == .inconclusive)
        run.expectations.serviceInstances = ["app1", "app2"]
        #expect(try run.result(.exitStatus).status == .holds)
    }

    @Test func `a test suite is not excused by the election of another program`() throws {
        var run = try self.failover()
        run.add(.started, "suite1", at: 0)
        let results = run.evaluation(stopping: ["app1", "app2", "suite1"]).results
        #expect(results.first { $0.name == .exitStatus }?.sentence.contains("stop suite1") == true)
    }

    @Test(arguments: [(5, RunStatus.inconclusive), (11, .holds)])
    func `some program must live to the first fault`(exit: Double, status: RunStatus) throws {
        var run = Run(watches: false)
        run.add(.exited, "app1", at: 4)
        run.add(.exited, "app2", at: exit)
        try run.fault("pause n1", on: ["n1"], 10...20)
        #expect(
            run.evaluation(stopping: []).results.first { $0.name == .exitStatus }?.status == status
        )
    }
}
