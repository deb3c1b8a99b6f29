import Faults
import Histories
import LabEvents
import Testing
import Verdicts

/// The limit is 10 s, and times are seconds.
@Suite struct ConvergenceTests {
    private static let second: Int64 = 1_000_000_000

    private func check(
        _ lines: KeyValuePairs<Int64, String>,
        _ keys: KeyValuePairs<Int64, KeyEvent>,
        fault: Range<Int64>? = nil
    ) throws -> ConvergenceCheck {
        var history = History()
        for (time, line) in lines {
            let event = try #require(
                ProgramEvent(line: "tern: \(line)", of: "app1", at: time * Self.second)
            )
            history.events.append(event.event(at: event.time))
        }
        history.events += keys.map { $1.event(at: $0 * Self.second) }
        let faults = fault.map {
            [
                FaultRecord(
                    id: 1,
                    fault: .isolate(.apps),
                    resolved: ["app1"],
                    requestedStart: $0.lowerBound * Self.second,
                    requestedEnd: $0.upperBound * Self.second
                )
            ]
        }
        return ConvergenceCheck(history, faults: faults ?? [], limit: 10 * Self.second)
    }

    @Test func `only the time without a fault counts`() throws {
        let lines: KeyValuePairs<Int64, String> = [0: "value k", 30: "value k new"]
        let keys: KeyValuePairs<Int64, KeyEvent> = [1: KeyEvent("k", .present, value: "new")]
        #expect(try self.check(lines, keys).isViolated)
        let excused = try self.check(lines, keys, fault: 2..<27)
        #expect(!excused.isViolated && excused.longest == 3 * Self.second)
    }

    @Test func `a change that a restore has taken back need not be seen`() throws {
        let keys: KeyValuePairs<Int64, KeyEvent> = [
            1: KeyEvent("k", .present, value: "new"), 3: KeyEvent("k", .present, value: "old"),
            60: KeyEvent("k", .unknown),
        ]
        #expect(try !self.check([0: "value k old"], keys).isViolated)
    }

    @Test func `a program that ends before it has followed any change does not hold`() throws {
        var history = History()
        let line = try #require(ProgramEvent(line: "tern: value k", of: "app1", at: 0))
        history.events = [
            line.event(at: 0), KeyEvent("k", .present, value: "new").event(at: 1),
            ProgramEvent(.exited, of: "app1", at: 2).event(at: 2),
        ]
        let results = RunEvaluation(of: history, against: Expectations()).results
        #expect(results.first { $0.name == .convergesWithin }?.status == .inconclusive)
    }

    @Test func `a registration must return unless it is released`() throws {
        let keys: KeyValuePairs<Int64, KeyEvent> = [
            1: KeyEvent("k", .absent), 20: KeyEvent("k", .unknown),
        ]
        #expect(try self.check([0: "registered k"], keys).isViolated)
        #expect(try !self.check([0: "registered k", 2: "release k"], keys).isViolated)
    }

    private func change(to value: String, at time: Int64) -> LabEvent {
        KeyEvent("k", .present, value: value).event(at: time * Self.second)
    }

    private func line(_ kind: ProgramEvent.Kind, _ text: String = "", at time: Int64) -> LabEvent {
        ProgramEvent(kind, of: "app1", at: 0, text: text).event(at: time * Self.second)
    }

    /// The result for a program that follows one change, before faults from 5 s to 7 s and from 10 s to 12 s.
    private func result(after events: [LabEvent]) throws -> ExpectationResult {
        var history = History()
        history.events = [self.change(to: "a", at: 1), self.line(.value, "k a", at: 2)] + events
        for (id, text) in [(1, "pause n1"), (2, "kill n2")] {
            let start = Int64(5 * id) * Self.second
            let record = FaultRecord(
                id: id,
                fault: try Fault(parsing: text),
                requestedStart: start,
                requestedEnd: start + 2 * Self.second
            )
            history.events.append(FaultStateEvent(record, origin: 0).event(at: start))
        }
        let results = RunEvaluation(of: history, against: Expectations()).results
        return try #require(results.first { $0.name == .convergesWithin })
    }

    @Test(arguments: [3, 6, 13] as [Int64])
    func `a program that quits has not recovered`(time: Int64) throws {
        #expect(try self.result(after: [self.line(.exited, at: time)]).status == .inconclusive)
    }

    @Test(arguments: [
        "tern: act job 7tern: value k b", "INFO tern: value k b", "donetern: value k b",
        "tern: value k bdone", "ConnectionFailedError()tern: value k b", "tern:2027-01-08 INFO x",
        "tern: INFO x", "tern: valueINFO x", "tern: act job 7tern:",
    ])
    func `a report that is joined to other output convicts nobody`(text: String) throws {
        let joined = try #require(ProgramEvent(line: text, of: "app1", at: 0))
        let events = [self.change(to: "b", at: 13), joined.event(at: 14 * Self.second)]
        let result = try self.result(
            after: events + [self.line(.emptyLine, at: 14), self.line(.stopped, at: 40)]
        )
        #expect(result.status == .inconclusive)
        #expect(result.sentence.contains(text))
    }

    @Test(arguments: [1_000, 1_021, 1_500, 2_045, 9_000], [0, 5_000])
    func `a report in a long line convicts nobody`(before: Int, after: Int) throws {
        let text =
            String(repeating: "x", count: before) + "tern: value k b"
            + String(repeating: "y", count: after)
        var output = OutputLines()
        let line = try #require(output.take(Array("\(text)\n".utf8)).first)
        let joined = try #require(ProgramEvent(line: line, of: "app1", at: 0))
        let result = try self.result(after: [
            self.change(to: "b", at: 13), joined.event(at: 14 * Self.second),
            self.line(.stopped, at: 40),
        ])
        #expect(line.count <= 2_048)
        #expect(result.status == .inconclusive && result.sentence.contains("xtern"))
    }

    @Test func `any other long line is cut`() {
        var output = OutputLines()
        let lines = output.take(Array(repeating: 120, count: 5_000) + [13, 10, 120, 10])
        #expect(lines.map(\.count) == [1_024, 1])
    }

    @Test(arguments: [
        "tern: no cluster is running", #"    print("tern:", *words)"#, "image tern:1",
    ])
    func `other text with the lab's name leaves a correct program alone`(text: String) throws {
        let other = ProgramEvent(line: text, of: "app1", at: 0)?.event(at: 14 * Self.second)
        let events = [
            self.change(to: "b", at: 13), other, self.line(.value, "k b", at: 15),
            self.line(.stopped, at: 40),
        ]
        #expect(try self.result(after: events.compactMap(\.self)).status == .holds)
    }

    @Test func `a program whose values are all unreadable does not hold`() throws {
        var history = History()
        history.events = [self.line(.malformed, "INFO tern: value k", at: 1)]
        let results = RunEvaluation(of: history, against: Expectations()).results
        #expect(results.first { $0.name == .convergesWithin }?.status == .inconclusive)
    }

    @Test func `an empty line after a true report excuses no missed change`() throws {
        let events = [
            self.line(.emptyLine, at: 2), self.change(to: "b", at: 13), self.line(.stopped, at: 40),
        ]
        #expect(try self.result(after: events).status == .violated)
    }

    @Test func `source code and ordinary words are no reports, but a logger's message is one`() {
        #expect(ProgramEvent(line: "invalid pattern: value too long", of: "app1", at: 0) == nil)
        #expect(ProgramEvent(line: #"msg="tern: act x 7""#, of: "app1", at: 0)?.kind == .malformed)
        #expect(ProgramEvent(line: #"  print("tern: value", key)"#, of: "app1", at: 0) == nil)
        #expect(ProgramEvent(line: "  print('tern: act job 1')", of: "app1", at: 0) == nil)
    }

    @Test func `a program that quits with one stale key has not recovered`() throws {
        let events = [
            self.line(.value, "j", at: 3),
            KeyEvent("j", .present, value: "x").event(at: 11 * Self.second),
            self.change(to: "b", at: 13), self.line(.value, "k b", at: 14),
            self.line(.exited, at: 15),
        ]
        #expect(try self.result(after: events).status == .inconclusive)
    }

    @Test func `a program may finish once it has followed a change after the last fault`() throws {
        let events = [
            self.change(to: "b", at: 13), self.line(.value, "k b", at: 14),
            self.line(.exited, at: 15),
        ]
        #expect(try self.result(after: events).status == .holds)
    }

    @Test
    func `the witness names the fault at which the program fell behind, and escapes its text`()
        throws
    {
        let result = try self.result(after: [
            self.change(to: "b", at: 6), KeyEvent("k", .unknown).event(at: 10 * Self.second),
            self.change(to: "b", at: 12), self.line(.value, "k \u{1B}[8m", at: 13),
            self.line(.stopped, at: 40),
        ])
        #expect(result.detail.hasSuffix("at the time of pause n1."))
        #expect(result.detail.contains(#"\u{1b}[8m"#))
    }
}
