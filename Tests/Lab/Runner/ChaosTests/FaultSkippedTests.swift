import Chaos
import Testing

@Suite struct FaultSkippedTests {
    @Test(arguments: [ChaosError.Code.inapplicable, .unusable, .failed])
    func `only a fault that cannot apply now is skipped`(code: ChaosError.Code) {
        let skipped = FaultSkipped(after: ChaosError(code, "kill n1", "it was refused"))
        #expect((skipped != nil) == (code == .inapplicable))
    }
}
