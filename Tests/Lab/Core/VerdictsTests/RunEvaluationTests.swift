import Checkers
import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// Builds small histories of one key by hand.
private struct Sketch {
    var history = History()
    private var time: Int64 = 0
    private var revision: Int64 = 1

    init() {
        for member in ["n1", "n2", "n3"] { _ = self.history.member(member) }
    }

    private mutating func operation(
        _ label: String,
        _ step: Step,
        _ result: TransactionAnswer.Result,
        at revision: Int64
    ) -> OperationID {
        self.time += 10
        let text = self.history.label(label)
        let id = self.history.invoke(
            process: 0,
            member: 0,
            label: text,
            transaction: Transaction(success: [step]),
            at: self.time
        )
        self.time += 10
        let answer = TransactionAnswer(revision: revision, term: 2, results: [result])
        self.history.complete(id, with: answer, at: self.time)
        return id
    }

    @discardableResult
    mutating func put(_ key: String, _ value: String) -> OperationID {
        self.revision += 1
        let step = Step.put(
            key: self.history.symbols.intern(key),
            value: self.history.symbols.intern(value),
            lease: 0,
            wantsPrevious: false
        )
        return self.operation("write", step, .init(), at: self.revision)
    }

    /// A deletion of a key, or of none, which makes no revision.
    mutating func delete(_ key: String, count: Int64 = 1) {
        self.revision += count
        let step = Step.delete(
            key: self.history.symbols.intern(key),
            rangeEnd: nil,
            wantsPrevious: false
        )
        _ = self.operation("delete", step, .init(count: count), at: self.revision)
    }

    /// A final read that shows these keys, each as (key, value, mod revision).
    mutating func final(_ keys: [(String, String, Int64)]) {
        let zero = self.history.symbols.intern([0])
        let keyValues = keys.map { key, value, revision in
            KeyValue(
                key: self.history.symbols.intern(key),
                value: self.history.symbols.intern(value),
                createRevision: revision,
                modRevision: revision,
                version: 1
            )
        }
        _ = self.operation(
            "final",
            .range(RangeStep(key: zero, rangeEnd: zero)),
            .init(keyValues: keyValues, count: Int64(keyValues.count)),
            at: self.revision
        )
    }

    mutating func agree(_ hashes: [String] = ["aa", "aa", "aa"]) {
        self.time += 10
        let fields = zip(self.history.members, hashes).map { LabEvent.Field($0, $1) }
        self.history.events.append(
            LabEvent(
                time: self.time,
                name: "agreement",
                fields: [.init("revision", "\(self.revision)")] + fields
            )
        )
    }

    mutating func event(_ name: String, _ fields: [(name: String, value: String)], at time: Int64) {
        self.history.events.append(
            LabEvent(time: time, name: name, fields: fields.map { .init($0.name, $0.value) })
        )
    }

    func verdict(
        _ expectations: Expectations = .init(),
        known: CheckOutcome = .init()
    ) -> RunEvaluation {
        RunEvaluation(of: self.history, against: expectations, known: known)
    }

    /// A healthy run: one write, seen at the end, and members that agree.
    static var healthy: Sketch {
        var sketch = Sketch()
        sketch.put("a", "1")
        sketch.final([("a", "1", 2)])
        sketch.agree()
        return sketch
    }
}

@Suite struct RunEvaluationTests {
    @Test func `a run in which nothing is wrong holds`() {
        let verdict = Sketch.healthy.verdict()
        #expect(verdict.status == .holds)
        #expect(verdict.results.map(\.name) == [.linearizable, .lostAcks, .agreement])
        expectWording([verdict.sentence, verdict.results[0].line()])

    }

    @Test func `a stale read violates, unless nothing was promised`() {
        var sketch = Sketch()
        sketch.put("a", "1")
        sketch.final([])
        sketch.agree()
        #expect(sketch.verdict().status == .violated)
        var expectations = Expectations()
        expectations.linearizable = false
        expectations.lostAcks = nil
        #expect(sketch.verdict(expectations).status == .holds)
    }

    @Test func `an acknowledged write that the end misses is a lost one`() {
        var sketch = Sketch()
        let lost = sketch.put("a", "1")
        sketch.put("b", "1")
        sketch.final([("b", "1", 3)])
        #expect(LostWrites(sketch.history)?.operations == [lost])
        var expectations = Expectations()
        expectations.linearizable = false
        sketch.agree()
        let verdict = sketch.verdict(expectations)
        #expect(verdict.status == .violated)
        #expect(verdict.checks.lostWrites == [0])
        expectWording([verdict.sentence, verdict.evidence])
        expectations.lostAcks = 1
        #expect(sketch.verdict(expectations).status == .holds)
    }

    @Test func `a write that was overwritten or deleted is not lost`() {
        var sketch = Sketch()
        sketch.put("a", "1")
        sketch.put("a", "2")
        sketch.put("b", "1")
        sketch.delete("b")
        sketch.final([("a", "2", 3)])
        #expect(LostWrites(sketch.history)?.operations == [])
    }

    @Test func `a key that is as it was before the last acknowledged write lost it`() {
        var sketch = Sketch()
        sketch.put("a", "1")
        let lost = sketch.put("a", "2")
        sketch.final([("a", "1", 2)])
        #expect(LostWrites(sketch.history)?.operations == [lost])
    }

    @Test func `a delete of unknown outcome may explain an absent key, an earlier one not`() {
        var sketch = Sketch()
        sketch.delete("a")
        let lost = sketch.put("a", "1")
        sketch.final([])
        #expect(LostWrites(sketch.history)?.operations == [lost])
        var other = Sketch()
        other.put("a", "1")
        let key = other.history.symbols.intern("a")
        let delete = Step.delete(key: key, rangeEnd: nil, wantsPrevious: false)
        _ = other.history.invoke(
            process: 1,
            member: 0,
            label: 0,
            transaction: Transaction(success: [delete]),
            at: 5
        )
        other.final([])
        #expect(LostWrites(other.history)?.operations == [])
    }

    @Test func `a deletion that found nothing explains no absence`() {
        var sketch = Sketch()
        let lost = sketch.put("a", "1")
        sketch.put("b", "1")
        sketch.delete("a", count: 0)
        sketch.final([("b", "1", 3)])
        #expect(LostWrites(sketch.history)?.operations == [lost])
    }

    @Test func `members that hold different data violate`() {
        var sketch = Sketch()
        sketch.put("a", "1")
        sketch.final([("a", "1", 2)])
        sketch.agree(["aa", "ab", "aa"])
        let verdict = sketch.verdict()
        #expect(verdict.status == .violated)
        #expect(verdict.outcome.violations.map(\.kind) == [.membersDiffer])
        expectWording([verdict.sentence, verdict.evidence])
    }

    @Test func `hashes are compared only where all members were compacted to one revision`() {
        var sketch = Sketch()
        sketch.put("a", "1")
        sketch.final([("a", "1", 2)])
        sketch.agree(["aa above 2", "ab above 1", "aa above 2"])
        #expect(sketch.verdict().status == .inconclusive)
        sketch.agree(["aa above 2", "ab above 2", "aa above 2"])
        #expect(sketch.verdict().status == .violated)
        sketch.agree(["aa above 2", "aa above 2", "aa above 2"])
        #expect(sketch.verdict().status == .holds)
    }

    @Test func `a user that is denied has been answered`() {
        var history = History()
        let key = history.symbols.intern("k")
        let put = Transaction(success: [.put(key: key, value: key, lease: 0, wantsPrevious: false)])
        for (time, error) in [(10, "etcdserver: permission denied"), (20, "etcdserver: no leader")]
        {
            let time = Int64(time)
            let id = history.invoke(
                process: 0,
                member: -1,
                label: 0,
                transaction: put,
                user: "ann",
                at: time
            )
            history.complete(id, outcome: .fail, error: history.label(error), at: time + 1)
        }
        #expect(RunAnalysis(of: history).failedRequests.total.failed == 1)
    }

    @Test func `a history says what its run is held to`() throws {
        var expectations = Expectations()
        expectations.lease = true
        expectations.lostAcks = 3
        expectations.newLeaderWithin = 1_500_000_000
        expectations.writeOutage = 10_000_000_001
        expectations.failedRequests = FailureLimit("2.5%")
        expectations.clockDriftMax = 0.05
        expectations.operationsMin = 100
        var history = History()
        history.header = [expectations.field]
        #expect(Expectations.recorded(in: history)?.expectations == expectations)
        history.header = [Expectations.undeclared.field]
        #expect(Expectations.recorded(in: history)?.expectations == .undeclared)
        history.header = [.init("expected", "linearizable serenity")]
        #expect(Expectations.recorded(in: history)?.unknown == ["serenity"])
        history.header = [.init("seed", "7")]
        #expect(Expectations.recorded(in: history) == nil)
    }

    @Test func `hashes nobody could read, too few answers and other doubts are inconclusive`() {
        var unread = Sketch()
        unread.put("a", "1")
        unread.final([("a", "1", 2)])
        #expect(unread.verdict().status == .inconclusive)
        var expectations = Expectations()
        expectations.operationsMin = 3
        #expect(Sketch.healthy.verdict(expectations).status == .inconclusive)
        var doubted = Sketch.healthy
        doubted.history.events.append(Undecided(.environment, "It rained.").event(at: 1))
        #expect(doubted.verdict().undecided == [Undecided(.environment, "It rained.")])
    }

    @Test(
        arguments: [(Int64(200_000_000), RunStatus.holds), (712_000_000, .inconclusive)]
            as [(Int64, RunStatus)]
    )
    func `a run in which the lab itself was late says so`(_ length: Int64, _ status: RunStatus) {
        var sketch = Sketch.healthy
        for length in [length / 2, length, 0] {
            let delay = LabDelay(place: "link n1>n2", time: 3_000_000_000, length: length)
            sketch.history.events.append(delay.event)
        }
        let verdict = sketch.verdict()
        #expect(verdict.status == status)
        guard status != .holds else { return }
        #expect(verdict.undecided.map(\.reason) == [.harnessDelay])
        expectWording([verdict.sentence])
    }

    @Test func `a late lab is not called the cause of a missing recovery`() {
        var sketch = Sketch.healthy
        let delay = LabDelay(place: "link n1>n2", time: 3_000_000_000, length: 1_000_000_000)
        sketch.history.events.append(delay.event)
        #expect(sketch.verdict().remarks.contains { $0.hasPrefix("Cause: this machine") })
        let hang = Undecided(.noRecovery, "The cluster did not recover.")
        sketch.history.events.append(hang.event(at: 3_000_000_000))
        let remarks = sketch.verdict().remarks.joined()
        #expect(remarks.contains("missing recovery") && !remarks.contains("Cause: this machine"))
    }

    @Test func `what a late lab cannot have done stays a violation`() {
        var sketch = Sketch()
        sketch.put("a", "1")
        sketch.final([])
        sketch.agree()
        let delay = LabDelay(place: "client c1", time: 1, length: 9_000_000_000)
        sketch.history.events.append(delay.event)
        #expect(sketch.verdict().status == .violated)
    }

    @Test func `a run without final reads cannot tell about lost writes`() {
        var sketch = Sketch()
        sketch.put("a", "1")
        sketch.agree()
        let verdict = sketch.verdict()
        #expect(verdict.status == .inconclusive)
        #expect(verdict.results[1].observed.description == "unknown")
    }

    @Test func `a fault is what its last event says, and one that did not bite is inconclusive`() {
        var sketch = Sketch.healthy
        var record = FaultRecord(
            id: 1,
            fault: .kill(.leader, signal: 9),
            resolved: ["n1"],
            requestedStart: 1,
            effectiveStart: 2
        )
        sketch.event("fault", record.fields(phase: .tookEffect), at: 3)
        record.requestedEnd = 4
        record.effectiveEnd = 5
        sketch.event("fault", record.fields(phase: .healed), at: 6)
        #expect(sketch.history.faults == [record])
        #expect(sketch.verdict().status == .holds)
        record.outcome = .ineffective
        sketch.event("fault", record.fields(phase: .failed), at: 7)
        #expect(sketch.verdict().status == .inconclusive)
    }

    @Test(arguments: [Int64.min, .max])
    func `a fault at a time that no clock shows is none`(time: Int64) {
        var sketch = Sketch.healthy
        let record = FaultRecord(id: 1, fault: .ring, resolved: ["n1>n2"], requestedStart: time)
        sketch.event("fault", record.fields(phase: .fired), at: 3)
        #expect(sketch.verdict().analysis.faults.isEmpty)
    }
}

@Suite struct ExpectationTests {
    private static let second: Int64 = 1_000_000_000

    /// n1 leads from 0 and is killed at 1 s; n2 leads from `successor` on.
    private static func history(successor: Int64?) -> Sketch {
        var sketch = Sketch.healthy
        sketch.event("leader", [("member", "n1"), ("term", "2")], at: 0)
        let record = FaultRecord(
            id: 1,
            fault: .kill(.leader, signal: 9),
            resolved: ["n1"],
            requestedStart: self.second,
            requestedEnd: 8 * self.second,
            effectiveStart: self.second,
            effectiveEnd: 8 * self.second
        )
        sketch.history.events += record.events
        sketch.event("leader", [("member", ""), ("term", "2")], at: self.second + 1)
        if let successor {
            sketch.event("leader", [("member", "n2"), ("term", "3")], at: successor)
        }
        sketch.history.events.sort { $0.time < $1.time }
        return sketch
    }

    @Test(
        arguments: [
            (Int64(3_000_000_000), RunStatus.holds, "2.0 s"),
            (7_000_000_000, .violated, "6.0 s"),
            (nil, .violated, "never"),
        ] as [(Int64?, RunStatus, String)]
    )
    func `the time to a new leader runs from the fault that hit the old one`(
        successor: Int64?,
        status: RunStatus,
        observed: String
    ) throws {
        var expectations = Expectations()
        expectations.newLeaderWithin = 5 * Self.second
        let verdict = Self.history(successor: successor).verdict(expectations)
        let result = try #require(verdict.results.first { $0.name == .newLeaderWithin })
        #expect(result.status == status)
        #expect(result.observed.description == observed)
    }

    @Test(arguments: [(Int64(20_000_000_000), "19.0 s"), (nil, "never")] as [(Int64?, String)])
    func `a vacancy goes on when a harmless fault begins`(
        successor: Int64?,
        observed: String
    ) throws {
        var expectations = Expectations()
        expectations.newLeaderWithin = 12 * Self.second
        var sketch = Self.history(successor: successor)
        let record = FaultRecord(
            id: 2,
            fault: .kill(.member("n3"), signal: 9),
            resolved: ["n3"],
            requestedStart: 9 * Self.second,
            requestedEnd: 30 * Self.second
        )
        sketch.event("fault", record.fields(phase: .healed), at: 30 * Self.second)
        let result = try #require(
            sketch.verdict(expectations).results.first { $0.name == .newLeaderWithin }
        )
        #expect(result.status == .violated)
        #expect(result.observed.description == observed)
    }

    /// n1 leads beside n2 and n5 until it is killed at 1 s, long after the other two were split off.
    @Test func `a leader on the larger side of a partition is not lost to it`() throws {
        var sketch = Self.history(successor: 3 * Self.second)
        let record = FaultRecord(
            id: 2,
            fault: .split([["n1", "n2", "n5"], ["n3", "n4"]].map { $0.map { .member($0) } }),
            resolved: ["n1", "n2", "n5"].flatMap {
                ["\($0)>n3", "n3>\($0)", "\($0)>n4", "n4>\($0)"]
            },
            requestedStart: Self.second / 10,
            requestedEnd: 30 * Self.second
        )
        for name in ["n4", "n5"] { _ = sketch.history.member(name) }
        sketch.event("fault", record.fields(phase: .healed), at: 30 * Self.second)
        let vacancy = try #require(sketch.verdict().analysis.elections.first?.time)
        #expect(vacancy.lowerBound >= Self.second)
    }

    @Test func `the store is not held to times in which the lab was late`() {
        var expectations = Expectations()
        expectations.newLeaderWithin = 5 * Self.second
        var late = Self.history(successor: 7 * Self.second)
        let delay = LabDelay(place: "link n1>n2", time: 2 * Self.second, length: Self.second)
        late.history.events.append(delay.event)
        let verdict = late.verdict(expectations)
        #expect(verdict.status == .inconclusive)
        #expect(verdict.undecided.map(\.reason) == [.harnessDelay, .expectation])

    }

    /// The successor is seen 650 ms after the kill.
    @Test(
        arguments: [
            (nil, .violated), ((450, 1_500), .inconclusive), ((300, 1_500), .violated),
            ((450, 5_000), .violated),
        ] as [((length: Int64, end: Int64)?, RunStatus)]
    )
    func `a promise that was broken only with the lab's own delay is inconclusive`(
        _ delay: (length: Int64, end: Int64)?,
        _ status: RunStatus
    ) throws {
        var expectations = Expectations()
        expectations.newLeaderWithin = 200_000_000
        var sketch = Self.history(successor: 1_650_000_000)
        if let delay {
            let event = LabDelay(
                place: "link n1>n2",
                time: delay.end * 1_000_000,
                length: delay.length * 1_000_000
            ).event
            sketch.history.events.append(event)
        }
        let verdict = sketch.verdict(expectations)
        #expect(verdict.status == status)
        guard status == .inconclusive else { return }
        #expect(verdict.undecided.map(\.reason) == [.expectation])
        expectWording(
            verdict.results.filter { $0.status != .holds }.map(\.explanation),
            "\(delay?.end ?? 0)"
        )
    }

    /// From 1.1 s to 1.5 s only one of three members runs, and for so long the lab is late.
    @Test func `a delay of the lab excuses no time that does not count`() throws {
        var expectations = Expectations()
        expectations.newLeaderWithin = 200_000_000
        var sketch = Self.history(successor: 1_850_000_000)
        let record = FaultRecord(
            id: 2,
            fault: .kill(.member("n3"), signal: 9),
            resolved: ["n3"],
            requestedStart: 1_100_000_000,
            requestedEnd: 1_500_000_000
        )
        sketch.history.events += record.events
        let delay = LabDelay(place: "client c1", time: 1_500_000_000, length: 400_000_000)
        sketch.history.events.append(delay.event)
        let result = try #require(
            sketch.verdict(expectations).results.first { $0.name == .newLeaderWithin }
        )
        #expect(result.observed.description == "0.5 s")
        #expect(result.status == .violated)
    }
}
