import Chaos
import Testing

@Suite struct InterfaceDropsTests {
    private func table(sent: Int, others: Int) -> String {
        """
           tap: 1330 15 0 \(others) 0 0 0 0   70  1 0 \(others) 0 0 0 0
         relay:   70  1 0 \(others) 0 0 0 0 1330 15 0 \(sent) 0 0 0 0
        """
    }

    @Test func `only new drops of sent frames are a loss`() {
        var drops = InterfaceDrops(interface: "relay")
        let tables = [
            self.table(sent: 2, others: 0), self.table(sent: 2, others: 5),
            self.table(sent: 3, others: 5), "", self.table(sent: 3, others: 5),
        ]
        let losses = tables.map { drops.hasGrown(in: $0) }
        #expect(losses == [false, false, true, false, false])
    }
}
