import Checkers
import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// The checks of registers and sets, whose responses have no revisions.
@Suite struct SystemCheckTests {
    /// A history of one key, in which each operation returns before the next is called.
    private struct Script {
        var history = History()
        var member = "db1"
        var isCanary = false
        private var time: Int64 = 0
        private var isSet: Bool { self.history[.workload] == "set" }

        init(_ workload: String) {
            self.history.header = [.init("system", "toy"), .init("workload", workload)]
        }

        private mutating func perform(
            _ label: String,
            _ step: ValueStep,
            _ outcome: Outcome,
            _ answer: ValueAnswer
        ) {
            self.time += 10
            let id = self.history.invoke(
                process: Int32(self.time) + (self.isCanary ? History.firstCanaryProcess : 0),
                member: self.history.member(self.member),
                label: self.history.label(label),
                steps: [step],
                at: self.time
            )
            guard outcome == .ok else {
                return self.history.complete(id, outcome: outcome, error: 0, at: self.time + 1)
            }
            self.history.complete(id, with: answer, at: self.time + 1)
        }

        mutating func put(
            _ value: String,
            _ outcome: Outcome = .ok,
            expecting expected: String? = nil,
            matches: Bool = true
        ) {
            let key = self.history.symbols.intern("k")
            var step = ValueStep(
                self.isSet ? .add : .write,
                key: key,
                value: self.history.symbols.intern(value)
            )
            if let expected {
                step.verb = .cas
                step.expected = self.history.symbols.intern(expected)
            }
            self.perform("put", step, outcome, ValueAnswer(matched: matches))
        }

        mutating func read(_ values: String..., label: String = "read", outcome: Outcome = .ok) {
            let step = ValueStep(self.isSet ? .list : .read, key: self.history.symbols.intern("k"))
            let found = values.map { self.history.symbols.intern($0) }
            self.perform(label, step, outcome, ValueAnswer(values: [found]))
        }

        func evaluation(linearizable: Bool = true) -> RunEvaluation {
            var expectations = Expectations()
            (expectations.agreement, expectations.linearizable) = (false, linearizable)
            return RunEvaluation(of: self.history, against: expectations)
        }

        var kinds: [Violation.Kind] { self.evaluation().outcome.violations.map(\.kind) }
    }

    @Test(arguments: [("set", true), ("register", false)])
    func `a failed final read that is excused is still named`(
        workload: String,
        isDamaged: Bool
    ) throws {
        var script = Script(workload)
        script.put("a")
        for member in ["db1", "db2", "db1"] {
            script.member = member
            script.read("a")
        }
        if isDamaged {
            let fault = try Fault(parsing: "corrupt db1 any")
            let damage = FaultRecord(id: 1, fault: fault, resolved: ["db1"], requestedStart: 45)
            script.history.events.append(FaultStateEvent(damage, origin: 0).event(at: 45))
        }
        script.read(label: "final", outcome: .fail)
        let verdict = script.evaluation()
        let start = "db1 served at first"
        #expect(verdict.remarks.contains { $0.hasPrefix(start) })
        #expect(!verdict.doubts.contains { $0.hasPrefix(start) })
    }

    @Test(arguments: ["set", "register"])
    func `a member that served only writes must answer the repeated final reads`(workload: String) {
        var script = Script(workload)
        for (number, member) in ["db1", "db2", "db1"].enumerated() {
            script.member = member
            script.put("\(number)")
        }
        for _ in 0..<3 { script.read(label: "final", outcome: .fail) }
        #expect(script.evaluation().doubts.contains { $0.contains("logs/db1.log") })
    }

    @Test(arguments: [(["db1", "db2"], true), (["db1", "db2", "arbiter"], false)])
    func `an added member must serve if all of its peers do`(peers: [String], isDue: Bool) throws {
        var script = Script("set")
        script.put("a")
        for member in ["db1", "db2", "db1"] {
            script.member = member
            script.read("a")
        }
        let fault = try Fault(parsing: "add db3")
        let addition = FaultRecord(id: 1, fault: fault, resolved: ["db3"], requestedStart: 45)
        script.history.events += [
            VotersEvent(members: peers).event(at: 0),
            VotersEvent(members: peers + ["db3"]).event(at: 45),
            FaultStateEvent(addition, origin: 0).event(at: 45),
        ]
        script.member = "db3"
        script.read(label: "final", outcome: .fail)
        #expect(script.evaluation().doubts.contains { $0.hasPrefix("db3 was added") } == isDue)
    }

    @Test func `a loss dates from the first read that missed any lost write`() {
        var script = Script("set")
        script.put("a")
        script.put("b")
        script.read("a")
        script.read(label: "final")
        #expect(script.evaluation().explanations.map(\.time) == [script.history.operations[2].ret])
    }

    @Test(arguments: [
        (0, RunStatus.holds), (1, .inconclusive), (2, .violated),
    ])
    func `data that is missing before a step counts although the step brings it back`(
        lacking: Int,
        status: RunStatus
    ) {
        var script = Script("set")
        script.put("a")
        script.put("late")
        for (index, member) in ["db1", "db2"].enumerated() {
            script.member = member
            script.read(index < lacking ? "late" : "a", label: History.interimLabel)
        }
        script.history.events.append(
            InterimReadEvent(step: "downgrade", start: 15, lastRound: 25).event(at: 45)
        )
        script.read("a", "late", label: "final")
        #expect(script.evaluation(linearizable: false).status == status)
    }

    @Test(arguments: [true, false])
    func `a failed final read is a doubt if its member has served reads`(hasServed: Bool) {
        var script = Script("set")
        script.put("a")
        for member in ["db1", hasServed ? "db2" : "db1", "db1"] {
            script.member = member
            script.read("a")
        }
        script.read("a", label: "final")
        script.member = "db2"
        script.read(label: "final", outcome: .fail)
        #expect(script.evaluation().status == (hasServed ? .inconclusive : .holds))
    }

    @Test func `a stale read is found among many writes of unknown outcome`() {
        var script = Script("register")
        script.put("a")
        for number in 0..<200 { script.put("lost\(number)", .info) }
        script.put("x", expecting: "a", matches: false)
        script.put("b")
        var healthy = script
        healthy.read("b")
        #expect(healthy.evaluation().status == .holds)
        script.read("a")
        #expect(script.evaluation().outcome.violations.map(\.witness) == [[0, 202, 203]])
    }

    @Test(arguments: ["register", "set"])
    func `a stale read blames no member, because its client may follow the leader`(
        _ workload: String
    ) throws {
        var script = Script(workload)
        script.put("a")
        script.put("b")
        script.read("a")
        let violation = try #require(script.evaluation().outcome.violations.first)
        #expect(!violation.sentence.contains("db1") && violation.response == nil)
    }

    @Test(arguments: ["register", "set"], [true, false])
    func `the story has the first stale read, and its member only if the answer names it`(
        workload: String,
        isNamed: Bool
    ) throws {
        var script = Script(workload)
        script.put("a")
        script.put("b")
        for _ in 0..<3 { script.read("a") }
        if isNamed {
            script.history.events = (2...4).map {
                AnswerSource(of: $0, member: "db3", note: nil).event(at: 50)
            }
        }
        let story = try #require(script.evaluation().opening.first)
        #expect(
            story.name == "stale read" && story.time == 31
                && story.member == (isNamed ? "db3" : nil)
        )
        #expect(
            story.title
                == "Stale read. The first of 3, all from \(isNamed ? "db3" : "db1's client")"
        )
    }

    @Test func `a loss lies between the last read that had the write and the next`() throws {
        var script = Script("set")
        script.put("a")
        script.read()
        script.read("a")
        script.read()
        script.read(label: "final")
        let fault = FaultRecord(
            id: 1,
            fault: .kill(.member("db1"), signal: 9),
            resolved: ["db1"],
            requestedStart: 33,
            requestedEnd: 35,
            effectiveStart: 33,
            effectiveEnd: 35
        )
        script.history.events = [FaultStateEvent(fault, origin: 0).event(at: 35)]
        let story = try #require(script.evaluation().opening.first)
        #expect(story.name == "lost write" && story.operations.prefix(3) == [0, 2, 3])
        #expect(
            story.moments.suffix(3).map(\.text) == [
                "db1's client last answered with it", "kill db1",
                "db1's client answered without it",
            ]
        )
    }

    @Test(arguments: [true, false])
    func `a share of failed requests is judged only on a whole load`(isFinished: Bool) {
        var script = Script("set")
        script.put("a")
        script.put("b", .fail)
        script.put("c")
        script.history.events = [RunPhase.setup.event(at: 0), RunPhase.load.event(at: 0)]
        script.history.events.append(
            isFinished ? RunPhase.final.event(at: 40) : Undecided.unfinished.event(at: 40)
        )
        var expectations = Expectations()
        expectations.failedRequests = FailureLimit("1%")
        #expect(
            RunEvaluation(of: script.history, against: expectations).status
                == (isFinished ? .violated : .inconclusive)
        )
    }

    @Test func `a failed comparison needs a write that explains it`() {
        var script = Script("register")
        script.put("a")
        script.put("x", expecting: "a", matches: false)
        script.put("late", .info)
        #expect(script.kinds == [.wrongAnswer])
    }

    @Test(arguments: ["register", "set"])
    func `a value that was never written, or whose write failed, is a violation`(_ workload: String)
    {
        var script = Script(workload)
        script.put("a", .fail)
        var other = script
        script.read("a")
        other.read("b")
        #expect(script.kinds == [.failedTookEffect] && other.kinds == [.neverWritten])
    }

    @Test func `a set counts its lost, stale and unexpected elements`() {
        var script = Script("set")
        for value in ["kept", "lost", "late"] { script.put(value) }
        for value in ["dirty", "absent"] { script.put(value, .info) }
        script.read("kept", "dirty")
        script.read("kept", "late", "invented", label: "final")
        let evaluation = script.evaluation()
        #expect(
            evaluation.results.map(\.observed.description) == ["2 stale and 1 unexpected", "1"]
        )
        #expect(evaluation.outcome.violations.first?.witness == [1, 6])
        #expect(
            script.evaluation(linearizable: false).outcome.violations.map(\.kind) == [
                .lostWrite, .neverWritten,
            ]
        )
    }

    @Test(
        arguments: [
            (true, nil, .violated), (true, true, .holds), (false, nil, .holds),
            (false, false, .violated),
        ] as [(Bool, Bool?, RunStatus)]
    )
    func `a duplicated element is named, and violates unless it is allowed`(
        linearizable: Bool,
        allowDuplicates: Bool?,
        status: RunStatus
    ) {
        var script = Script("set")
        script.put("a")
        script.read("a", "a", label: "final")
        var expectations = Expectations()
        expectations.agreement = false
        expectations.linearizable = linearizable
        expectations.allowDuplicates = allowDuplicates
        script.history.header.append(expectations.field)
        #expect(Expectations.recorded(in: script.history)?.expectations == expectations)
        let evaluation = RunEvaluation(of: script.history, against: expectations)
        #expect(evaluation.status == status)
        #expect(
            ([evaluation.evidence] + evaluation.remarks).count { $0.contains(#""a" is repeated"#) }
                == 1
        )
    }

    @Test func `a set without a final read does not hold`() {
        var script = Script("set")
        script.put("a")
        script.read("a")
        #expect(script.evaluation().status == .inconclusive)
        script.read("a", label: "final")
        #expect(script.evaluation().status == .holds)
    }

    /// db1 has an element in its final read, and db2 lacks it.
    private static func differingReplicas(leader: String? = nil) -> Script {
        var script = Script("set")
        if let leader {
            script.history.events.append(
                LabEvent(
                    time: 0,
                    name: "leader",
                    fields: [.init("member", leader), .init("term", "1")]
                )
            )
        }
        script.put("a")
        script.history.events.append(RunPhase.final.event(at: 15))
        script.read("a", label: "final")
        script.member = "db2"
        script.read(label: "final")
        return script
    }

    @Test(arguments: [(nil, RunStatus.inconclusive), ("db1", .inconclusive), ("db2", .violated)])
    func `final reads that differ are undecided, unless the leader lacks an element`(
        leader: String?,
        status: RunStatus
    ) {
        #expect(
            Self.differingReplicas(leader: leader).evaluation(linearizable: false).status == status
        )
    }

    @Test(
        arguments: [(["db1", "db1", "db2"], []), (["db1", "db2", "db1"], ["db1", "db2"])]
            as [([String], Set<String>)]
    )
    func `only members that wrote side by side must write again`(
        writers: [String],
        expected: Set<String>
    ) {
        var script = Script("set")
        for (number, member) in writers.enumerated() {
            script.member = member
            script.put("\(number)")
            script.member = "arbiter"
            script.put("refused\(number)", .fail)
        }
        #expect(script.history.membersServingTogether(.write) == expected)
    }

    @Test(arguments: [("db1", RunStatus.violated), ("db2", .inconclusive)])
    func `a leader that the lab has emptied proves no loss`(
        emptied: String,
        status: RunStatus
    ) throws {
        var script = Self.differingReplicas(leader: "db2")
        var record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "empty-disk \(emptied)"),
            resolved: [emptied],
            requestedStart: 12,
            requestedEnd: 13
        )
        var probe = ProbeResult(phase: .during, name: emptied, passed: true)
        probe.mark = .keepsDamage
        record.probes = [probe]
        script.history.events.insert(contentsOf: record.events, at: 1)
        #expect(script.evaluation(linearizable: false).status == status)
    }

    @Test(arguments: [(Int64(15), RunStatus.inconclusive), (25, .violated)])
    func `a loss counts only if it was seen before the lab deleted data`(
        time: Int64,
        status: RunStatus
    ) throws {
        var script = Script("set")
        script.put("a")
        script.read(label: "final")
        var probe = ProbeResult(phase: .during, name: "db1", passed: true)
        probe.discardedAt = time
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "corrupt db1 any"),
            resolved: ["db1"],
            requestedStart: 12,
            requestedEnd: time,
            probes: [probe]
        )
        script.history.events += record.events
        let evaluation = script.evaluation()
        #expect(evaluation.status == status)
        #expect(evaluation.remarks.contains { $0.hasPrefix("The lab deleted data of db1") })
    }

    @Test func `a slow replica holds once a repeated final read agrees`() {
        var script = Self.differingReplicas(leader: "db2")
        #expect(script.history.model.unsettledKeys(in: script.history).count == 1)
        script.read("a", label: "final")
        #expect(script.history.model.unsettledKeys(in: script.history).isEmpty)
        #expect(script.evaluation(linearizable: false).status == .holds)
    }

    @Test func `an element that a replica drops between two final reads is lost`() {
        var script = Self.differingReplicas()
        script.member = "db1"
        script.read(label: "final")
        #expect(
            script.evaluation(linearizable: false).outcome.violations.map(\.witness) == [[0, 2]]
        )
    }

    @Test(arguments: [true, false])
    func `the canary's lost writes violate, and are counted apart`(losesWorkload: Bool) throws {
        var script = Script("set")
        script.isCanary = true
        for value in ["c1", "c2"] { script.put(value) }
        script.isCanary = false
        script.put("a")
        if losesWorkload { script.read(label: "final") } else { script.read("a", label: "final") }
        let evaluation = script.evaluation(linearizable: false)
        let result = try #require(evaluation.results.first)
        #expect(result.status == .violated)
        #expect(result.observed.phrase == "\(losesWorkload ? 1 : 0) (and 2 of the lab's canary)")
        #expect(evaluation.outcome.violations.first?.witness.first == (losesWorkload ? 2 : 0))
    }

    @Test(arguments: [
        ("\u{1B}[2J", #"\u{1b}[2J"#), ("x\r\nHolds", #"x\r\nHolds"#),
        ("\u{9B}\u{202E}", #"\u{9b}\u{202e}"#),
    ])
    func `a returned value cannot steer the terminal`(value: String, shown: String) {
        var script = Script("register")
        script.read(value)
        #expect(script.evaluation().evidence.contains("\"\(shown)\""))
    }

    @Test(arguments: ["register", "set"])
    func `registers and sets are written with the steps of etcd, and read back`(
        _ workload: String
    ) throws {
        var script = Script(workload)
        script.put("a")
        script.put("b", .info)
        if workload == "register" { script.put("c", expecting: "b", matches: false) }
        script.read("a")
        var writer = HistoryWriter()
        writer.write(script.history)
        let read = try HistoryReader.read(writer.buffer)
        var again = HistoryWriter()
        again.write(read)
        #expect(again.buffer == writer.buffer)
        #expect(
            read.operations.flatMap(read.valueSteps).map(\.verb)
                == script.history.operations.flatMap(script.history.valueSteps).map(\.verb)
        )
        #expect(
            String(decoding: writer.buffer, as: UTF8.self).contains(
                #""ops":[{"op":"put","key":"k","value":"a"}]"#
            )
        )
    }

    @Test func `a stored history of version 7 gives its verdict`() throws {
        let text = """
            {"type":"header","version":7,"system":"toy","workload":"set"}
            {"type":"invoke","id":0,"process":0,"time":10,"f":"add","ops":[{"op":"put","key":"s0","value":"a"}]}
            {"type":"ok","id":0,"time":20,"revision":0,"results":[{}]}
            {"type":"invoke","id":1,"process":0,"time":30,"f":"final","ops":[{"op":"range","key":"s0"}]}
            {"type":"ok","id":1,"time":40,"revision":0,"results":[{}]}

            """
        let evaluation = RunEvaluation(
            of: try HistoryReader.read(Array(text.utf8)),
            against: Expectations()
        )
        #expect(evaluation.outcome.violations.map(\.kind) == [.lostWrite])
    }

    @Test func `an older claim that counts again may be stale`() {
        var tracker = RoleTracker()
        tracker.take(.role("master"), from: "a")
        tracker.take(.role("master"), from: "b")
        #expect(tracker.leader == "b" && !tracker.mayBeStale)
        tracker.take(.role("slave"), from: "b")
        #expect(tracker.leader == "a" && tracker.mayBeStale)
    }

    @Test func `a promoted member leads, and a restarted former leader does not`() {
        var tracker = RoleTracker()
        let answers: [(String, RoleTracker.Answer)] = [
            ("a", .role("master")), ("b", .role("slave")), ("b", .unknown), ("b", .role("Primary")),
            ("a", .down), ("a", .role("master")), ("b", .down), ("a", .down),
            ("a", .role("master")),
        ]
        let leaders = answers.map { member, answer in
            tracker.take(answer, from: member)
            return "\(tracker.leader ?? "")\(tracker.term)"
        }
        #expect(leaders == ["a1", "a1", "a1", "b2", "b2", "b2", "a3", "3", "a4"])
    }
}
