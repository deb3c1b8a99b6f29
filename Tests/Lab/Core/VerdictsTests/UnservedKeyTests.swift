import Histories
import Testing
import Verdicts

@Suite struct UnservedKeyTests {
    /// A third of the keys is refused for these milliseconds, of a load of 15 s.
    @Test(arguments: [(9_000..<Int64.max, true), (6_000..<10_000, false), (0..<0, false)])
    func `a shard that never serves again is a doubt without any limit`(
        lost: Range<Int64>,
        isDoubted: Bool
    ) {
        let run = ClientLoad(keys: 1_000).run { time, _, key in
            lost.contains(time) && key % 3 == 1 ? .refused : .served
        }
        var expectations = Expectations()
        (expectations.linearizable, expectations.progress) = (false, true)
        let doubts = Judgement(of: run.history, held: expectations).undecided
        #expect(doubts.contains { $0.reason == .noRecovery } == isDoubted)
    }
}
