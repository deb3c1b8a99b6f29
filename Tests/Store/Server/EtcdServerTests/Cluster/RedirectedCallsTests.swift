import EtcdServer
import Testing

/// Times are milliseconds.
@Suite struct RedirectedCallsTests {
    /// The times of the attempts that are held, of equal requests on one connection.
    private func held(_ times: [Int64], deadline: (Int64) -> Int64?) -> [Int64] {
        var calls = RedirectedCalls()
        return times.filter { time in
            let call = RedirectedCalls.Identity(
                peer: "client",
                path: "Range",
                requestHash: 1,
                deadline: deadline(time).map { $0 * 1_000_000 }
            )
            return calls.noteAttempt(of: call, at: time * 1_000_000) == .hold
        }
    }

    @Test func `a call that keeps coming back is held until its deadline`() {
        let times = Array(stride(from: Int64(0), through: 250, by: 25)) + [7_250]
        #expect(self.held(times) { _ in 60_000 } == [250, 7_250])
    }

    @Test func `equal calls with the same timeout are all redirected`() {
        #expect(self.held(Array(0..<3_000)) { $0 + 5_000 } == [])
    }

    @Test func `a stream is held at its fourth opening, and forgotten after a second`() {
        #expect(self.held([0, 500, 1_000, 1_500, 2_600]) { _ in nil } == [1_500])
    }
}
