import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

@Suite struct UnservedKeyTests {
    private func doubts(of history: History) -> [Undecided] {
        var expectations = Expectations()
        (expectations.linearizable, expectations.progress) = (false, true)
        return RunEvaluation(of: history, against: expectations).undecided
    }

    /// Records a request after all others.
    private func send(
        _ label: String,
        _ step: ValueStep,
        isServed: Bool,
        byLab: Bool = true,
        member: Int16 = 0,
        in history: inout History
    ) {
        let time = 30_000 * TimedRun.millisecond + 2 * Int64(history.operations.count)
        let id = history.invoke(
            process: (byLab ? History.firstFinalReadProcess : 0) + Int32(history.operations.count),
            member: member,
            label: history.label(label),
            steps: [step],
            at: time
        )
        if isServed {
            history.complete(id, with: ValueAnswer(matched: true), at: time + 1)
        } else {
            let error = history.label(member == 0 ? "read only" : "not the leader")
            history.complete(id, outcome: .fail, error: error, at: time + 1)
        }
    }

    /// A third of the keys is refused from 9 s to the end of a load of 15 s, and so is all that n2 gets until 13 s.
    @Test(arguments: [true, false])
    func `a shard that never takes a write again is a doubt, however late the heal`(
        returns: Bool
    ) throws {
        var run = ClientLoad(keys: 1_000).run { time, member, key in
            time >= 9_000 && (key % 3 == 1 || member == 2 && time < 13_000) ? .refused : .served
        }
        try run.fault("kill n2", ["n2"], 9_000..<13_000)
        let lost = Set(
            stride(from: 1, to: 1_000, by: 3).map { run.history.symbols.intern("k\($0)") }
        )
        let keys = run.history.keysToRetry
        #expect(keys.count == 32)
        for key in keys {
            let isServed = returns || !lost.contains(key)
            let write = ValueStep(.write, key: key, value: key)
            for attempt in [false, isServed] {
                self.send(History.retryLabel, write, isServed: attempt, in: &run.history)
            }
            if !isServed { break }
        }
        let doubt = self.doubts(of: run.history).first { $0.reason == .noRecovery }
        #expect(doubt?.sentence.contains("\"read only\"") == (returns ? nil : true))
    }

    @Test func `the error is that of the member that wrote the key last`() {
        var history = ClientLoad(keys: 1).run { _, _, _ in .served }.history
        let key = history.symbols.intern("k0")
        let write = ValueStep(.write, key: key, value: key)
        self.send("write", write, isServed: true, byLab: false, in: &history)
        for member: Int16 in [0, 1] {
            self.send(History.retryLabel, write, isServed: false, member: member, in: &history)
        }
        let doubt = self.doubts(of: history).first { $0.reason == .noRecovery }
        #expect(doubt?.sentence.contains("\"read only\"") == true)
    }

    @Test func `a key that was written after its failure is not retried`() {
        let run = ClientLoad(keys: 3).run { time, _, _ in
            (6_000..<10_000).contains(time) ? .refused : .served
        }
        #expect(run.history.keysToRetry.isEmpty)
    }

    @Test(arguments: [true, false])
    func `a failed compare-and-set is retried although its key took a write, if any has worked`(
        hasWorked: Bool
    ) {
        var history = ClientLoad(keys: 1).run { _, _, _ in .served }.history
        let (key, value) = (history.symbols.intern("k0"), history.symbols.intern("v"))
        let comparison = ValueStep(.cas, key: key, value: value)
        let write = ValueStep(.write, key: key, value: value)
        for (step, isServed) in [(comparison, hasWorked), (comparison, false), (write, true)] {
            self.send(step.verb.name, step, isServed: isServed, byLab: false, in: &history)
        }
        #expect(history.keysToRetry.isEmpty)
        #expect(history.keysToCompareAgain == (hasWorked ? [key] : []))
    }

    @Test func `the retried writes are no part of the proof of progress`() throws {
        var history = ClientLoad(keys: 3).run { _, _, _ in .served }.history
        let plan = ProgressEvent(members: ["n1"], needsOnlyOne: true, watches: [])
        history.events.append(plan.event(at: 20_000 * TimedRun.millisecond))
        let key = history.symbols.intern("progress")
        let write = ValueStep(.write, key: key, value: key)
        self.send(History.finalLabel, ValueStep(.read, key: key), isServed: true, in: &history)
        self.send("last-write", write, isServed: true, in: &history)
        self.send("last-read", ValueStep(.read, key: key), isServed: true, in: &history)
        self.send(History.retryLabel, write, isServed: true, in: &history)
        var expectations = Expectations()
        (expectations.linearizable, expectations.progress) = (false, true)
        let results = RunEvaluation(of: history, against: expectations).results
        #expect(results.first { $0.name == .progress }?.status == .holds)
    }

    /// A third of the keys is refused for these milliseconds, of a load of 15 s.
    @Test(arguments: [(9_000..<Int64.max, true), (6_000..<10_000, false), (0..<0, false)])
    func `a lost shard of a user-defined workload is a doubt without any limit`(
        lost: Range<Int64>,
        isDoubted: Bool
    ) {
        var run = ClientLoad(keys: 1_000, overtime: 6_000).run { time, _, key in
            lost.contains(time) && key % 3 == 1 ? .refused : .served
        }
        run.history.header.append(.init("workload", "own"))
        #expect(self.doubts(of: run.history).contains { $0.reason == .noRecovery } == isDoubted)
    }

    @Test func `a lost shard with the canary's key violates no limit after the load`() throws {
        let run = ClientLoad(keys: 1_000, overtime: 6_000).run { time, _, key in
            time >= 9_000 && (key < 0 || key % 3 == 1) ? .refused : .served
        }
        #expect(try run.result("writeOutage=2s").status == .inconclusive)
    }

    @Test func `the canary alone proves no outage of a system that has lost keys before`() throws {
        let run = ClientLoad(keys: 1_000, overtime: 6_000).run { time, _, key in
            time >= 9_000 && key % 3 == 1 || time >= 17_000 ? .refused : .served
        }
        #expect(try run.result("writeOutage=2s").status == .inconclusive)
    }

    @Test func `a lost canary proves no outage of a user-defined workload`() throws {
        var run = ClientLoad(overtime: 6_000).run { time, _, key in
            time >= 9_000 && key < 0 ? .refused : .served
        }
        run.history.header.append(.init("workload", "own"))
        try #require(run.history.hasOwnWorkload)
        #expect(try run.result("writeOutage=2s").status == .inconclusive)
    }

    @Test func `the outage of a shard is dated by its first failure`() throws {
        let run = ClientLoad(keys: 1_000).run { time, _, key in
            (6_000..<10_000).contains(time) && key % 3 == 1 ? .refused : .served
        }
        let outage = try #require(run.analysis.writes.outages.first)
        #expect(outage.time.lowerBound >= 6_000 * TimedRun.millisecond)
        #expect(outage.bounds.status(under: 3_900 * TimedRun.millisecond) == .inconclusive)
    }
}
