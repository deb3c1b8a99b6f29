import Clusters
import Testing

@Suite struct MinorVersionTests {
    @Test func `a downgrade needs a member of 3.6 or later`() {
        #expect(MinorVersion(downgrading: ["3.5.16", "3.5.16", ""]) == nil)
        #expect(MinorVersion(downgrading: ["3.5.16", "3.6.0", ""])?.minor == 5)
    }
}
