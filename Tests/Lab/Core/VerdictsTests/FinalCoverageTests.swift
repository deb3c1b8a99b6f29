import Checkers
import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// The members and the kinds of request that must work again at the end of a run with a user-defined workload.
@Suite struct FinalCoverageTests {
    private struct Script {
        var history = History()
        private var time: Int64 = 0

        init() {
            self.history.header = [.init("system", "toy"), .init("workload", "own")]
            self.record(VotersEvent(members: ["db1", "db2"]))
        }

        mutating func record(_ event: some RunEvent) {
            self.time += 10
            self.history.events.append(event.event(at: self.time))
        }

        /// The requests `get` and `list` are reads.
        ///
        /// The lab sends those with a label.
        mutating func send(
            _ name: String,
            to member: String = "db1",
            error: String? = nil,
            label: String? = nil
        ) throws {
            let json = #"{"op":"\#(name)","readOnly":\#(["get", "list"].contains(name))}"#
            let step = try OwnRequest(parsing: Array(json.utf8)).step(
                symbols: &self.history.symbols
            )
            self.time += 10
            let id = self.history.invoke(
                process: label == nil ? 0 : History.firstFinalReadProcess,
                member: self.history.member(member),
                label: self.history.label(label ?? name),
                steps: [step],
                at: self.time
            )
            guard let error else {
                return self.history.complete(
                    id,
                    with: ValueAnswer(matched: true),
                    at: self.time + 1
                )
            }
            let label = self.history.label(error)
            self.history.complete(id, outcome: .fail, error: label, at: self.time + 1)
        }

        /// Lets 100 ms pass without a request.
        mutating func wait() { self.time += 100_000_000 }

        mutating func sendToBoth(_ name: String) throws {
            for member in ["db1", "db2", "db1"] { try self.send(name, to: member) }
        }

        mutating func inject(_ fault: String = "pause db2") throws {
            var record = FaultRecord(
                id: 1,
                fault: try Fault(parsing: fault),
                resolved: ["db2"],
                requestedStart: self.time + 5,
                requestedEnd: self.time + 8
            )
            var probe = ProbeResult(phase: .during, name: "db2", passed: true)
            if record.fault.kind.damagesDisk { probe.mark = .keepsDamage }
            record.probes = [probe]
            self.history.events += record.events
            self.time += 10
        }

        mutating func proveProgress(error: String? = nil) throws {
            self.record(ProgressEvent(members: ["db1", "db2"], needsOnlyOne: true, watches: []))
            try self.send("put", error: error, label: History.probeLabel)
        }

        func evaluation(
            finding: PropertyEvent.Finding? = .checked,
            writeOutage: Int64? = nil
        ) -> RunEvaluation {
            var script = self
            if let finding { script.record(PropertyEvent("kept", finding)) }
            script.record(CheckerEvent(failure: nil))
            var expectations = Expectations()
            (expectations.agreement, expectations.linearizable) = (false, false)
            (expectations.lostAcks, expectations.progress) = (nil, true)
            expectations.writeOutage = writeOutage
            return RunEvaluation(of: script.history, against: expectations)
        }

        func progress() throws -> ExpectationResult {
            try #require(self.evaluation().results.first { $0.name == .progress })
        }
    }

    /// Both kinds of write work before the fault.
    private static func healed() throws -> Script {
        var script = Script()
        try script.sendToBoth("put")
        try script.send("incr")
        try script.inject()
        return script
    }

    @Test(arguments: [(4, RunStatus.holds), (5, .inconclusive)])
    func `a kind of request that keeps failing after the heal is named`(
        failures: Int,
        status: RunStatus
    ) throws {
        var script = try Self.healed()
        for _ in 0..<failures {
            try script.send("put")
            try script.send("incr", error: "locked")
        }
        try script.proveProgress()
        let progress = try script.progress()
        #expect(progress.status == status)
        #expect(progress.doubt?.reason == (status == .holds ? nil : .noRecovery))
        #expect((progress.sentence + progress.evidence).contains("\"incr\""))
        #expect(progress.sentence.contains("locked") == (status == .inconclusive))
    }

    @Test func `a higher rate is not advised while a kind of request never succeeds`() throws {
        var script = Script()
        script.record(RunPhase.setup)
        script.record(RunPhase.load)
        for _ in 0..<10 {
            try script.send("put")
            try script.send("incr", error: "locked")
            script.wait()
        }
        script.record(RunPhase.recovery)
        script.record(RunPhase.final)
        try script.proveProgress()
        let evaluation = script.evaluation(writeOutage: 1)
        try #require(evaluation.results.first { $0.name == .writeOutage }?.status == .inconclusive)
        #expect(evaluation.remarks.contains { $0.hasPrefix("Next: remove the cause") })
    }

    @Test func `a kind has recovered if it succeeds in the lab's last requests`() throws {
        var script = try Self.healed()
        for _ in 0..<20 {
            try script.send("put")
            try script.send("incr", error: "locked")
        }
        try script.proveProgress()
        try script.send("incr", label: History.probeLabel)
        let progress = try script.progress()
        #expect(progress.status == .holds && progress.evidence == "1 client")
    }

    @Test func `a kind without a request after the heal is told as not sent`() throws {
        var script = try Self.healed()
        try script.send("put")
        try script.proveProgress()
        #expect(try script.progress().evidence.hasSuffix("not sent again: \"incr\""))
    }

    @Test func `failures during an election or on a standby leave a kind out of the claim`() throws
    {
        var script = try Self.healed()
        for _ in 0..<20 { try script.send("incr", error: "no leader") }
        for _ in 0..<20 {
            try script.send("put")
            try script.send("incr", to: "db2", error: "read-only")
        }
        try script.proveProgress()
        let progress = try script.progress()
        #expect(progress.status == .holds)
        #expect(progress.evidence == "1 client, 1 kind of request not seen to work again: \"incr\"")
    }

    @Test(arguments: [(8, RunStatus.holds), (30, .inconclusive)])
    func `a kind that often failed before the faults needs more failures`(
        failures: Int,
        status: RunStatus
    ) throws {
        var script = Script()
        func takeNothing(times: Int) throws {
            for _ in 0..<times {
                try script.send("put")
                try script.send("take", error: "empty")
            }
        }
        try takeNothing(times: 4)
        try script.send("take")
        try script.inject()
        try takeNothing(times: failures)
        try script.proveProgress()
        #expect(try script.progress().status == status)
    }

    @Test func `progress claims only the members that passed caughtUp`() throws {
        var script = Script()
        try script.sendToBoth("put")
        try script.proveProgress()
        let line = try script.progress().line(script.evaluation().scope)
        #expect(line.hasSuffix("The service worked again after the faults (1 client)."))
        script.record(FinalCatchUpEvent(members: ["db1", "db2"]))
        #expect(try script.progress().evidence == "1 client, 2 members caught up")
    }

    @Test func `the error of a final request is not that of the last writes`() throws {
        var script = try Self.healed()
        try script.proveProgress(error: "no quorum")
        try script.send("list", error: "no stream", label: History.finalLabel)
        #expect(try script.progress().sentence.hasSuffix("no quorum."))
    }

    @Test(arguments: [("pause db2", RunStatus.inconclusive), ("corrupt db2 any", .violated)])
    func `an undamaged member that served only writes must answer a final read`(
        fault: String,
        status: RunStatus
    ) throws {
        var script = Script()
        try script.sendToBoth("put")
        try script.inject(fault)
        try script.proveProgress()
        try script.send("list", label: History.finalLabel)
        try script.send("list", to: "db2", error: "sealed", label: History.finalLabel)
        let evaluation = script.evaluation(finding: .violated)
        #expect(evaluation.status == status)
        #expect(evaluation.sentence.contains("logs/db2.log") == (status == .inconclusive))
    }

    @Test func `no claim counts if the run ended before it asked every member`() throws {
        var script = try Self.healed()
        try script.proveProgress()
        try script.send("list", label: History.finalLabel)
        #expect(script.evaluation(finding: .violated).undecided.map(\.reason) == [.noFinalRead])
    }

    @Test(arguments: [true, false])
    func `a standby must answer final reads, but no final write`(hasRefused: Bool) throws {
        var script = Script()
        try script.send("put")
        try script.sendToBoth("get")
        if hasRefused { try script.send("put", to: "db2", error: "read-only") }
        #expect(script.history.membersDueToAnswer(.read) == ["db1", "db2"])
        #expect(script.history.membersDueToAnswer(.write).isEmpty)
    }

    @Test func `reads that only the leader served are required of no particular member`() throws {
        var script = Script()
        try script.sendToBoth("put")
        try script.send("get")
        try script.send("get", to: "db2", error: "not the leader")
        #expect(script.history.membersDueToAnswer(.read).isEmpty)
    }

    @Test func `failed final requests are quoted before the silence of the checker`() throws {
        var script = try Self.healed()
        try script.proveProgress()
        for member in ["db1", "db2"] {
            try script.send("list", to: member, error: "sealed", label: History.finalLabel)
        }
        let evaluation = script.evaluation(finding: nil)
        #expect(evaluation.undecided.map(\.reason) == [.noFinalRead])
        #expect(evaluation.sentence.contains("\"sealed\""))
    }

    @Test(arguments: [0, 1])
    func `another checker is advised only if the run has its final answers`(finals: Int) throws {
        var script = try Self.healed()
        script.history.header.append(.init("finalRequests", "\(finals)"))
        let doubts = RunEvaluation(of: script.history, against: Expectations()).undecided
        #expect(doubts.contains { $0.sentence.contains("--checker") } == (finals == 0))
    }
}
