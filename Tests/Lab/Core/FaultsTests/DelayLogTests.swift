import Faults
import Testing

@Suite struct DelayLogTests {
    private static let second: Int64 = 1_000_000_000

    @Test func `of each second the longest delay is kept, with its place`() {
        var log = DelayLog()
        log.note(20_000_000, at: 0, of: "link n1>n2")
        log.note(70_000_000, at: 300_000_000, of: "client c1")
        log.note(50_000_000, at: 600_000_000, of: "client c2")
        log.note(1_000_000, at: 5 * Self.second, of: "client c3")
        #expect(log.delays.map(\.place) == ["client c1"])
        #expect(log.delays.map(\.length) == [70_000_000])
    }

    @Test func `each of a series of stalls is kept once`() {
        var log = DelayLog()
        for end in [300_000_000, 600_000_000, 900_000_000] as [Int64] {
            log.note(200_000_000, at: end, of: "client c1")
            log.note(290_000_000, at: end + 1_000, of: "client c2")
            log.note(20_000_000, at: end + 2_000, of: "client c3")
        }
        #expect(log.delays.map(\.length) == Array(repeating: 290_000_000, count: 3))
    }

    @Test func `a delay that matters is not forgotten for many that do not`() {
        var log = DelayLog()
        log.note(600_000_000, at: 0, of: "link n1>n2")
        for second in 1...10_050 as ClosedRange<Int64> {
            log.note(20_000_000, at: second * Self.second, of: "client c1")
        }
        #expect(log.delays.count < 10_050)
        #expect(log.delays.first?.length == 600_000_000)
        #expect(log.delays.last?.time == 10_050 * Self.second)
    }
}
