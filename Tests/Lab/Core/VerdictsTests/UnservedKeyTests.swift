import Histories
import Testing
import Timelines
import Verdicts

@Suite struct UnservedKeyTests {
    /// A third of the keys is refused for these milliseconds, of a load of 15 s.
    @Test(arguments: [(9_000..<Int64.max, true), (6_000..<10_000, false), (0..<0, false)])
    func `a shard that never serves again is a doubt without any limit`(
        lost: Range<Int64>,
        isDoubted: Bool
    ) {
        let run = ClientLoad(keys: 1_000, overtime: 6_000).run { time, _, key in
            lost.contains(time) && key % 3 == 1 ? .refused : .served
        }
        var expectations = Expectations()
        (expectations.linearizable, expectations.progress) = (false, true)
        let doubts = Judgement(of: run.history, held: expectations).undecided
        #expect(doubts.contains { $0.reason == .noRecovery } == isDoubted)
    }

    @Test func `frequent errors on keys that are still written are no doubt`() {
        var count = 0
        let run = ClientLoad(keys: 3).run { _, _, _ in
            count += 1
            return count % 5 < 2 ? .refused : .served
        }
        var expectations = Expectations()
        (expectations.linearizable, expectations.progress) = (false, true)
        let doubts = Judgement(of: run.history, held: expectations).undecided
        #expect(!doubts.contains { $0.reason == .noRecovery })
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

    @Test func `a lost canary proves no outage of an own workload`() throws {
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
        let outage = try #require(run.course.writes.outages.first)
        #expect(outage.time.lowerBound >= 6_000 * TimedRun.millisecond)
        #expect(outage.bounds.status(under: 3_900 * TimedRun.millisecond) == .inconclusive)
    }
}
