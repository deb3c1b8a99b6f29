import Chaos
import Faults
import Testing

@Suite struct ClockStrobeTests {
    @Test(arguments: [false, true])
    func `a strobe whose jumps fail has no effect`(fails: Bool) async throws {
        let clock = try #require(try Fault(parsing: "clock n1 +1s --strobe 10ms").clock)
        let (tries, continuation) = AsyncStream.makeStream(of: Int64.self)
        let strobe = ClockStrobe()
        await strobe.start(clock) { offset in
            continuation.yield(offset)
            if fails { throw ChaosError(.failed, "setting the clock", "it was refused") }
        }
        for await _ in tries { break }
        await strobe.stop()
        let results = await strobe.results
        #expect(FaultRecord.outcome(of: results) == (fails ? .ineffective : .effective))
    }
}
