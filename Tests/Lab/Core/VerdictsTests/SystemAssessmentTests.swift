import Assessments
import Faults
import Histories
import LabEvents
import Testing
import Verdicts

/// The answers on a system whose quorum, timeouts and files are unknown.
@Suite struct SystemAssessmentTests {
    /// An add every 100 ms on two members; step `n` starts at second `5n + 2` and lasts for 3 s.
    private struct Run {
        var steps: [(fault: String, topic: AssessedStep.Topic)] = [
            ("isolate db1", .member), ("isolate db2", .member), ("pause db1", .member),
            ("pause db2", .member), ("slow-disk db1 1s", .allDisks), ("power-loss db1", .power),
        ]
        /// The millisecond at which db2 takes over; nil without roles.
        var failover: Int64? = 4_000
        var outage: Range<Int64> = 0..<0
        var error = "down"
        /// Whether every second add is the canary's.
        var hasCanary = false
        var lostWrites = 0
        var hasStaleRead = false
        var isLinearizable = true
        var mappedFiles: [String] = []
        var phases: [RunPhase] = []

        private func events() throws -> [LabEvent] {
            var events = [MappedFilesEvent(files: self.mappedFiles).event(at: 0)]
            events += self.phases.map { $0.event(at: 0) }
            if let failover = self.failover {
                events.append(LeaderEvent(member: "db1", term: 1).event(at: 0))
                events.append(LeaderEvent(member: "db2", term: 2).event(at: failover * 1_000_000))
            }
            for (index, step) in self.steps.enumerated() {
                let fault = try Fault(parsing: step.fault)
                let start = Int64(5 * index + 2) * 1_000_000_000
                let end = start + 3_000_000_000
                var record = FaultRecord(
                    id: index + 1,
                    fault: fault,
                    resolved: fault.namedMembers,
                    requestedStart: start,
                    requestedEnd: end,
                    effectiveStart: start,
                    effectiveEnd: end
                )
                record.outcome = .effective
                events.append(AssessedStep("\(fault)", step.topic, step.fault).event(at: 0))
                events.append(FaultStateEvent(record, origin: 0).event(at: end))
            }
            return events.sorted { $0.time < $1.time }
        }

        func review() throws -> ClusterReview {
            let evaluation = try self.evaluation()
            return try #require(RunOverview(of: evaluation).review)
        }

        func evaluation() throws -> RunEvaluation {
            var history = History()
            history.header = [
                .init("system", "toy"), .init("workload", "set"), .init("zones", "db1=a db2=b"),
            ]
            if self.failover == nil { history.header.append(.init("lacks", "leader")) }
            history.events = try self.events()
            let members = ["db1", "db2"].map { history.member($0) }
            let key = history.symbols.intern("s")
            func perform(_ label: String, _ step: ValueStep, at time: Int64, _ answer: ValueAnswer)
            {
                let call = time * 1_000_000
                let isCanary = self.hasCanary && step.verb == .add && time % 200 == 100
                let id = history.invoke(
                    process: isCanary ? History.firstCanaryProcess : 0,
                    member: members[1],
                    label: history.label(label),
                    steps: [step],
                    at: call
                )
                if self.outage.contains(time) {
                    history.complete(
                        id,
                        outcome: .fail,
                        error: history.label(self.error),
                        at: call + 1
                    )
                } else {
                    history.complete(id, with: answer, at: call + 1)
                }
            }
            var elements: [Symbol] = []
            for time in stride(from: Int64(0), to: 33_000, by: 100) {
                let element = history.symbols.intern("\(time)")
                perform(
                    "add",
                    ValueStep(.add, key: key, value: element),
                    at: time,
                    ValueAnswer(matched: true)
                )
                if !self.outage.contains(time) { elements.append(element) }
            }
            elements.removeFirst(self.lostWrites)
            let list = ValueStep(.list, key: key)
            perform(
                "list",
                list,
                at: 33_000,
                ValueAnswer(values: [self.hasStaleRead ? [] : elements])
            )
            perform("final", list, at: 33_100, ValueAnswer(values: [elements]))
            var expectations = Expectations()
            expectations.agreement = false
            expectations.linearizable = self.isLinearizable
            return RunEvaluation(of: history, against: expectations)
        }
    }

    private func expect(
        _ run: Run,
        _ question: Answer.Question,
        _ status: Answer.Status,
        _ words: String
    ) throws {
        let answer = try #require(run.review().answers.first { $0.question == question })
        #expect(answer.status == status && answer.text.contains(words), "\(answer.text)")
    }

    @Test func `no rule or word of etcd applies`() throws {
        let review = try Run().review()
        #expect(
            review.answers.map(\.question) == [.data, .failures, .maintenance, .upgrade, .disk]
        )
        #expect(review.advice.isEmpty && review.unknowns.isEmpty)
        for text in review.answers.flatMap({ [$0.title, $0.text] }) + [review.summary] {
            #expect(!text.contains(/etcd|quorum|defrag|needs changing/), "\(text)")
        }
    }

    @Test func `a promise excuses stale reads, but no loss`() throws {
        try self.expect(Run(hasStaleRead: true), .data, .no, "promises.linearizable")
        try self.expect(Run(hasStaleRead: true, isLinearizable: false), .data, .yes, "Stale reads")
        try self.expect(Run(lostWrites: 2, isLinearizable: false), .data, .no, "lost 2")
    }

    @Test func `only the summary announces a violation`() throws {
        let review = try Run(lostWrites: 2).review()
        #expect(review.summary.contains("found a violation"))
        for answer in review.answers {
            #expect(answer.status != .yes && !answer.text.contains("found a violation"))
        }
    }

    @Test func `safe data needs a failover within a fault`() throws {
        try self.expect(Run(), .data, .yes, "power loss")
        try self.expect(Run(failover: 6_000), .data, .undecided, "No member took over")
        try self.expect(Run(failover: nil, outage: 12_000..<14_000), .data, .yes, "power loss")
        try self.expect(
            Run(failover: nil, outage: 12_000..<15_200),
            .data,
            .undecided,
            "failoverTime"
        )
    }

    @Test func `safe data needs a power loss that reaches the files`() throws {
        try self.expect(Run(mappedFiles: ["db1/data"]), .data, .undecided, "db1/data")
        var run = Run()
        run.steps.removeAll { $0.topic == .allDisks }
        try self.expect(run, .data, .undecided, "no sync")
    }

    @Test func `an outage that lasts until the heal is no failover time`() throws {
        try self.expect(Run(outage: 17_000..<19_000), .failures, .yes, "writes stop for up to")
        let run = Run(outage: 17_000..<20_200)
        try self.expect(run, .failures, .undecided, "did not resume")
        #expect(try !run.review().answers[1].text.contains("writes stop for"))
    }

    @Test func `an upgrade with a long outage still says that both directions worked`() throws {
        var run = Run(outage: 2_200..<4_800, hasCanary: true)
        run.steps = [("restart db1", .upgrade), ("restart db2", .downgrade)]
        try self.expect(run, .upgrade, .no, "Both the upgrade and the downgrade worked.")
    }

    @Test func `a client that follows the leader does not show that a pause ended`() throws {
        // Requests through db2 succeed during its pause.
        let evaluation = try Run(phases: [.setup, .load]).evaluation()
        let reasons = evaluation.undecided.map(\.reason)
        #expect(!reasons.contains(.environment))
    }

    @Test func `the answer on disks has the workload's share, which the canary misses`() throws {
        let run = Run(outage: 23_000..<23_100, hasCanary: true)
        try self.expect(run, .disk, .yes, "6.7% of requests fail")
    }

    @Test(arguments: ["down", "unavailable", "no connection"])
    func `a failed request counts whatever its error says`(error: String) throws {
        let run = Run(outage: 23_000..<23_100, error: error)
        try self.expect(run, .disk, .yes, "3.3% of requests fail")
    }

    @Test func `a slow disk is not blamed for other failures`() throws {
        try self.expect(Run(failover: nil), .disk, .yes, "cause no failed requests")
        try self.expect(Run(outage: 0..<500), .disk, .undecided, "without a fault")
    }

    @Test func `the answer on disks claims only what its steps show`() throws {
        try self.expect(Run(), .disk, .yes, "stays slow for over 3.00 s")
        try self.expect(Run(outage: 23_000..<24_500), .disk, .yes, "50.0% of requests fail")
        try self.expect(Run(outage: 23_000..<24_500), .disk, .yes, "there is no election")
    }
}
