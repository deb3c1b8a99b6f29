import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// Five members, whose leaders are killed one after the other and stay down.
///
/// Every kill is followed by an election of 200 ms as long as three members are left; writes are tried
/// at each every 100 ms for 20 s, and answered while somebody leads.
private struct Kills {
    static let second: Int64 = 1_000_000_000

    var history = History()

    /// With `waits` each kill but the first is asked for during the election before it.
    init(_ count: Int, waits: Bool = false) {
        let members = (1...5).map { "n\($0)" }
        for name in members { _ = self.history.member(name) }
        self.lead(members[0], term: 2, from: 0)
        for (index, name) in members.prefix(count).enumerated() {
            let time = Int64(index + 1) * Self.second
            let record = FaultRecord(
                id: index + 1,
                fault: .kill(.leader, signal: 9),
                resolved: [name],
                requestedStart: waits && index > 0 ? time - Self.second * 9 / 10 : time,
                effectiveStart: time
            )
            self.history.events += record.events
            self.lead("", term: index + 2, from: time + 1)
            // With two kills the store is broken: the second leader has no successor, though it could.
            guard index == 0 || index == 1 && count > 2 else { continue }
            self.lead(members[index + 1], term: index + 3, from: time + Self.second / 5)
        }
        self.write(until: count > 2 ? 3 * Self.second : 2 * Self.second)
    }

    private mutating func lead(_ member: String, term: Int, from time: Int64) {
        let fields = [LabEvent.Field("member", member), .init("term", "\(term)")]
        self.history.events.append(LabEvent(time: time, name: "leader", fields: fields))
    }

    private mutating func write(until end: Int64) {
        let step = Step.put(
            key: self.history.symbols.intern("a"),
            value: self.history.symbols.intern("1"),
            lease: 0,
            wantsPrevious: false
        )
        for tick in 0..<1_000 {
            let time = Int64(tick / 5) * Self.second / 10
            let id = self.history.invoke(
                process: 0,
                member: Int16(tick % 5),
                label: 0,
                transaction: Transaction(success: [step]),
                at: time
            )
            let isElecting = time >= Self.second && time % Self.second < Self.second / 5
            guard time < end, !isElecting else {
                self.history.complete(id, outcome: .fail, error: 0, at: time + 1)
                continue
            }
            let answer = TransactionAnswer(
                revision: Int64(tick) + 2,
                term: 2 + time / Self.second,
                results: [.init()]
            )
            self.history.complete(id, with: answer, at: time + 1_000_000)
        }
    }

    /// The run, held to nothing but quick leaders and short outages.
    var evaluation: RunEvaluation {
        var expectations = Expectations()
        expectations.linearizable = false
        expectations.lostAcks = nil
        expectations.agreement = false
        expectations.newLeaderWithin = Self.second
        expectations.writeOutage = Self.second
        return RunEvaluation(of: self.history, against: expectations)
    }
}

@Suite struct MajorityTests {
    @Test func `a fault that had to wait for a leader has hit that one`() {
        let outage = Kills(3, waits: true).evaluation.analysis.outages[1]
        #expect(outage.timedLeadership == .changed(after: Kills.second / 5, member: "n3", term: 4))
    }

    @Test func `a store is not blamed for having no leader while a majority is down`() {
        let evaluation = Kills(3).evaluation
        #expect(evaluation.status == .holds, "\(evaluation.sentence) \(evaluation.evidence)")
        #expect(evaluation.analysis.majority.gaps.map(\.lowerBound) == [3 * Kills.second])
        #expect(evaluation.analysis.outages.last?.timedLeadership == .lost(after: 0))
        let longest = evaluation.analysis.outages.compactMap { $0.writeOutage?.length }.max()
        #expect(longest.map { $0 < Kills.second / 2 } == true)
    }

    @Test func `a majority that is stopped is gone before the last of it has ended`() {
        let record = FaultRecord(
            id: 1,
            fault: .stop(.all),
            resolved: ["n1", "n2", "n3"],
            requestedStart: Kills.second,
            requestedEnd: 10 * Kills.second,
            effectiveStart: 8 * Kills.second
        )
        var history = Kills(0).history
        history.events += record.events
        #expect(RunAnalysis(of: history).majority.gaps == [Kills.second..<10 * Kills.second])
    }

    @Test func `a majority is one of those who have a vote then`() {
        var history = Kills(2).history
        #expect(RunAnalysis(of: history).majority.gaps.isEmpty)
        for (second, members) in [(Int64(0), "n1,n2,n3"), (9, "n3,n4,n5")] {
            let event = LabEvent(
                time: second * Kills.second,
                name: "voters",
                fields: [.init("members", members)]
            )
            history.events.append(event)
        }
        let expected = [2 * Kills.second..<9 * Kills.second]
        #expect(RunAnalysis(of: history).majority.gaps == expected)
    }

    @Test func `a store that elects nobody although three of five run is blamed`() {
        let evaluation = Kills(2).evaluation
        #expect(evaluation.analysis.majority.gaps.isEmpty)
        #expect(evaluation.results.map(\.status) == [.violated, .violated])
        for result in evaluation.results {
            #expect(result.sentence.split(separator: " ").count <= 25)
            let isExact = result.sentence.contains { $0.isNumber }
            #expect(!isExact, "\(result.sentence)")
        }
        expectWording([evaluation.sentence, evaluation.evidence])

    }

    /// Each of the first two kills costs 200 ms without a write.
    @Test func `a delay of the lab excuses the outage that it was part of, and no other`() {
        var history = Kills(3).history
        var expectations = Expectations.undeclared
        expectations.writeOutage = Kills.second / 20
        func status() -> RunStatus? {
            RunEvaluation(of: history, against: expectations).results.last?.status
        }
        #expect(status() == .violated)
        for (second, expected) in [(Int64(1), RunStatus.violated), (2, .inconclusive)] {
            let time = second * Kills.second + Kills.second / 5
            let delay = LabDelay(place: "client c1", time: time, length: Kills.second / 5)
            history.events.append(delay.event)
            #expect(status() == expected)
        }
    }

    @Test func `a stale answer of a member that was cut off says so`() {
        var history = History()
        for name in ["n1", "n2", "n3"] { _ = history.member(name) }
        let key = history.symbols.intern("a")
        let value = history.symbols.intern("1")
        let write = Step.put(key: key, value: value, lease: 0, wantsPrevious: false)
        let put = history.invoke(
            process: 0,
            member: 1,
            label: 0,
            transaction: Transaction(success: [write]),
            at: 10
        )
        let done = TransactionAnswer(revision: 2, term: 2, results: [.init()])
        history.complete(put, with: done, at: 20)
        for (process, member, revision) in [(Int32(1), Int16(0), Int64(1)), (2, 1, 2)] {
            let read = history.invoke(
                process: process,
                member: member,
                label: 0,
                transaction: Transaction(success: [.range(RangeStep(key: key))]),
                isSerializable: true,
                at: 30
            )
            let known = KeyValue(
                key: key,
                value: value,
                createRevision: 2,
                modRevision: 2,
                version: 1
            )
            let result = TransactionAnswer.Result(
                keyValues: revision == 2 ? [known] : [],
                count: revision - 1
            )
            let answer = TransactionAnswer(revision: revision, term: 2, results: [result])
            history.complete(read, with: answer, at: 40)
        }
        expectWording([Self.sentence(history)], "connected")
        let record = FaultRecord(
            id: 1,
            fault: .isolate(.member("n1")),
            resolved: ["n1>n2", "n2>n1", "n1>n3", "n3>n1"],
            requestedStart: 1
        )
        let fields = record.fields(phase: .tookEffect).map { LabEvent.Field($0.name, $0.value) }
        history.events.append(LabEvent(time: 1, name: "fault", fields: fields))
        expectWording([Self.sentence(history)], "partitioned")
        var expectations = Expectations.undeclared
        expectations.operationsMin = 100
        let evaluation = RunEvaluation(of: history, against: expectations)
        expectWording([evaluation.evidence], "evidence")
        #expect(
            evaluation.remarks.contains { $0.hasPrefix("etcd allows stale serializable reads") }
        )
        #expect(evaluation.doubts == [], "a violation needs no minimum of operations")
    }

    private static func sentence(_ history: History) -> String {
        RunEvaluation(of: history, against: .undeclared).sentence
    }
}
