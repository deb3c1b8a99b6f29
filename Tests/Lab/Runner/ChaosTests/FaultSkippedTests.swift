import Basics
import Chaos
import Faults
import Testing

@Suite struct FaultSkippedTests {
    @Test(arguments: [ChaosError.Code.inapplicable, .unusable, .failed])
    func `only a fault that cannot apply now is skipped`(code: ChaosError.Code) {
        let skipped = FaultSkipped(after: ChaosError(code, "kill n1", "it was refused"))
        #expect((skipped != nil) == (code == .inapplicable))
    }

    private struct Refusal: ExitCoded {
        let exitCode: Int32
        var description: String { "n4 is not a learner" }
    }

    @Test func `a refused operation is skipped, unless the lab has failed`() {
        #expect(FaultSkipped(after: Refusal(exitCode: 64), isOperation: true) != nil)
        #expect(FaultSkipped(after: Refusal(exitCode: 3), isOperation: true) == nil)
        #expect(FaultSkipped(after: Refusal(exitCode: 64), isOperation: false) == nil)
    }

    @Test(arguments: [("move-leader n2", true), ("remove n2", false)])
    func `of the optional operations that fail, only a hand-over counts as skipped`(
        text: String,
        isSkipped: Bool
    ) throws {
        var record = FaultRecord(id: 1, fault: try Fault(parsing: text), requestedStart: 0)
        record.outcome = .ineffective
        #expect(!record.wasLeftOut)
        record.isOptional = true
        #expect(record.wasLeftOut == isSkipped)
    }
}
