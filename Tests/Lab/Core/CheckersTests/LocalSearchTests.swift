import Checkers
import Histories
import Platform
import TestSupport
import Testing

/// A recorded run, in which 18 of 25 requests that had timed out took effect when a partition healed.
@Suite struct LocalSearchTests {
    private var history: History
    private var options = SweepOptions()

    init() throws {
        self.history = try HistoryReader.read(
            Files.read("\(BuiltTool.repository())/Tests/Lab/Core/CheckersTests/healed-split.jsonl")
        )
        self.options.searchStepsMax = 20_000
    }

    @Test func `a burst of unknown outcomes is explained`() {
        #expect(RevisionSweep.check(self.history, options: self.options).verdict == .valid)
    }

    /// Only four requests can have written the key, which had version 1 before.
    @Test mutating func `a version that the burst cannot reach is not explained`() {
        let key = self.history.symbols.intern("r/2")
        for index in self.history.keyValues.indices
        where self.history.keyValues[index].key == key
            && self.history.keyValues[index].modRevision >= 63
        {
            self.history.keyValues[index].version += 1
        }
        #expect(RevisionSweep.check(self.history, options: self.options).verdict != .valid)
    }
}
