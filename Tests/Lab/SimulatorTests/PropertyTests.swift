import Simulator
import Testing

@Suite struct PropertyTests {
    @Test(arguments: Property.allCases)
    func `what is seen inside the members is told in a short plain sentence`(property: Property) {
        #expect(property.breach.split(separator: " ").count <= 25)
        #expect(property.breach.hasSuffix("."))
        let isExact = property.breach.contains { $0.isNumber }
        #expect(!isExact)
    }
}
