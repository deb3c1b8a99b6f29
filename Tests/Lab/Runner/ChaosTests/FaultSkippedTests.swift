import Basics
import Chaos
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

    @Test func `a mistaken operation is skipped only after a skipped one`() {
        #expect(FaultSkipped(after: Refusal(exitCode: 64), followsSkippedOperation: true) != nil)
        #expect(FaultSkipped(after: Refusal(exitCode: 3), followsSkippedOperation: true) == nil)
        #expect(FaultSkipped(after: Refusal(exitCode: 64), followsSkippedOperation: false) == nil)
    }
}
