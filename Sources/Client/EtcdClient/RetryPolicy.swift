public import Basics

/// The retry and backoff rules of a client in application mode.
///
/// Only two kinds of failure are retried: transient failures that certainly had no effect, and
/// transient failures of reads. A write with an unknown outcome is never repeated automatically,
/// because it could be applied twice. The exceptions are harmless to repeat: lease renewals, and
/// the grant and the revocation of `withLease`. A membership change rejected with "unhealthy
/// cluster" is not retried.
public struct RetryPolicy: Sendable {
    /// The maximum number of attempts per call, at least 1.
    ///
    /// A read that a member without a leader has redirected does not use up an attempt.
    public var attemptsMax: Int
    /// The time limit for one attempt of a read, so that a hung member cannot use up the call's
    /// timeout.
    ///
    /// If this exceeds an endpoint's share of the call's timeout, the read is hedged: it is also
    /// sent to the next endpoint after each share, and the first response wins. A write gets the
    /// whole timeout, because a write that timed out is not retried.
    public var attemptTimeout: Duration
    /// How long a broken watch or keep-alive tries to resume before it fails.
    public var resumeTimeout: Duration
    /// The maximum backoff before the second attempt; it doubles with each further attempt.
    public var backoffFirst: Duration
    /// The upper limit of the backoff.
    public var backoffMax: Duration
    /// The seed for the jitter; the same seed gives the same delays.
    public var seed: UInt64

    /// Creates a policy.
    public init(
        attemptsMax: Int = 8,
        attemptTimeout: Duration = .seconds(2),
        resumeTimeout: Duration = .seconds(60),
        backoffFirst: Duration = .milliseconds(50),
        backoffMax: Duration = .seconds(2),
        seed: UInt64
    ) {
        precondition(attemptsMax >= 1, "a call of \(attemptsMax) attempts is never made")
        self.attemptsMax = attemptsMax
        self.attemptTimeout = attemptTimeout
        self.resumeTimeout = resumeTimeout
        self.backoffFirst = backoffFirst
        self.backoffMax = backoffMax
        self.seed = seed
    }

    /// Returns the delay after failed attempt `attempt`, counted from 1.
    ///
    /// The delay is between half and all of a limit that doubles each time, so that clients that
    /// failed together retry neither together nor immediately.
    public func backoff(after attempt: Int, using random: inout SeededRandom) -> Duration {
        let doublings = min(max(attempt - 1, 0), 30)
        let limit = min(self.backoffFirst * (1 << doublings), self.backoffMax)
        return limit / 2 + limit * Double(random.below(1 << 20)) / Double(2 << 20)
    }
}
