/// The calls that a member has redirected, by which it recognises a client without another usable endpoint.
///
/// Such a client resends a call to the same member until it runs out of attempts, whereas on etcd the call
/// would wait for a leader. So a call that keeps coming back is no longer redirected.
package struct RedirectedCalls {
    /// The properties that all attempts of one call have in common.
    package struct Identity: Hashable {
        let peer: String
        let path: String
        let requestHash: Int
        /// Rounded up, because each attempt states its remaining time anew.
        let deadline: Int64?

        package init(peer: String, path: String, requestHash: Int, deadline: Int64?) {
            let step = RedirectedCalls.deadlineStep
            self.peer = peer
            self.path = path
            self.requestHash = requestHash
            self.deadline = deadline.map { min($0, .max - step) / step * step + step }
        }
    }

    package enum Decision { case redirect, hold }

    /// The Go client of etcd makes about 10 of its 100 attempts in this time.
    private static let redirectTime: Int64 = 250_000_000
    /// Less than `redirectTime`, so that equal calls with the same timeout are not taken for one.
    private static let deadlineStep: Int64 = 100_000_000
    /// The time for which a call without a deadline is remembered after an attempt.
    private static let memory: Int64 = 1_000_000_000
    /// A client with other endpoints rarely chooses the same one so often.
    private static let redirectsMin = 3
    private static let countMax = 100_000

    private var calls: [Identity: (firstAttempt: Int64, attempts: Int, expiry: Int64)] = [:]
    private var nextSweep: Int64 = 0

    package init() {}

    package mutating func noteAttempt(of call: Identity, at now: Int64) -> Decision {
        if now >= self.nextSweep {
            self.calls = self.calls.filter { $0.value.expiry > now }
            self.nextSweep = now + Self.memory
        }
        if self.calls.count == Self.countMax { self.calls = [:] }
        let known = self.calls[call].flatMap { $0.expiry > now ? $0 : nil }
        let firstAttempt = known?.firstAttempt ?? now
        let attempts = (known?.attempts ?? 0) + 1
        self.calls[call] = (firstAttempt, attempts, call.deadline ?? now + Self.memory)
        let keepsComing = attempts > Self.redirectsMin && now - firstAttempt >= Self.redirectTime
        return keepsComing ? .hold : .redirect
    }
}
