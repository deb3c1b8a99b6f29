import Chaos
import Faults
import Testing

@Suite struct ClockStrobeTests {
    @Test(arguments: [(false, false), (true, false), (false, true)])
    func `a strobe whose jumps fail or are not read back has no effect`(
        fails: Bool,
        isIgnored: Bool
    ) async throws {
        let clock = try #require(try Fault(parsing: "clock n1 +1s --strobe 10ms").clock)
        let (tries, continuation) = AsyncStream.makeStream(of: Int64.self)
        let strobe = ClockStrobe()
        await strobe.start(clock) { offset in
            continuation.yield(offset)
            if fails { throw ChaosError(.failed, "setting the clock", "it was refused") }
            return [offset, isIgnored ? clock.jump : offset]
        }
        for await _ in tries { break }
        await strobe.stop()
        let results = await strobe.results
        #expect(
            FaultRecord.outcome(of: results) == (fails || isIgnored ? .ineffective : .effective)
        )
    }

    @Test func `only a process that has moved is proof, and only a new one is excused`() {
        #expect(ClockStrobe.evidence(before: (1, 0), after: (1, 0), wanted: 5) == 0)
        #expect(ClockStrobe.evidence(before: (1, 5), after: (1, 0), wanted: 0) == 0)
        #expect(ClockStrobe.evidence(before: (1, 0), after: (1, 0), wanted: 0) == nil)
        #expect(ClockStrobe.evidence(before: (1, 0), after: (2, 0), wanted: 5) == nil)
    }
}
