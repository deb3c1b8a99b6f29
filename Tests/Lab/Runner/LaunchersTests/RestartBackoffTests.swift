import Launchers
import Testing

@Suite struct RestartBackoffTests {
    /// The way a process ends, with its age in seconds.
    private enum End { case crash(Int), probe(Int) }

    private func delays(_ ends: [End]) -> [Int64] {
        var backoff = RestartBackoff()
        var now = Duration.seconds(5)
        return ends.map { end in
            let (age, byProbe) =
                switch end {
                case .crash(let age): (age, false)
                case .probe(let age): (age, true)
                }
            now += .seconds(age)
            let delay = backoff.delay(afterExitAt: now, byProbe: byProbe)
            now += delay
            return delay.components.seconds
        }
    }

    @Test(arguments: [1, 200])
    func `crashes double the delay up to five minutes`(age: Int) {
        let delays = self.delays(Array(repeating: .crash(age), count: 8))
        #expect(delays == [0, 10, 20, 40, 80, 160, 300, 300])
    }

    @Test(arguments: [
        (1, [0, 0, 10, 20, 40, 80, 160, 300]), (25, [0, 0, 0, 0, 40, 80, 160, 300]),
        (100, [0, 0, 0, 0, 0, 0, 160, 300]), (240, [0, 0, 0, 0, 0, 0, 0, 300]),
    ])
    func `a probe's kill waits only if the previous exit is recent`(age: Int, expected: [Int64]) {
        #expect(self.delays(Array(repeating: .probe(age), count: 8)) == expected)
    }

    @Test func `crashes and probes share one back-off`() {
        #expect(self.delays([.crash(1), .probe(5), .probe(60), .crash(60)]) == [0, 10, 0, 40])
        #expect(self.delays([.probe(1), .crash(1), .crash(1)]) == [0, 0, 10])
    }

    @Test func `the back-off ends ten minutes after a restart`() {
        let loop = [End](repeating: .crash(1), count: 7)
        #expect(self.delays(loop + [.crash(601), .crash(1)]).suffix(2) == [0, 10])
        #expect(self.delays(loop + [.probe(601), .crash(1)]).suffix(2) == [0, 10])
        #expect(self.delays(loop + [.crash(500), .crash(1)]).suffix(2) == [100, 10])
    }
}
