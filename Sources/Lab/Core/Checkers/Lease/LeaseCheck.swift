public import Histories

/// Checks what became of leases and of the keys attached to them.
///
/// - *no early expiry*: a lease is not gone before its time, counted from the call of its grant or
///   of the last keep-alive that was acknowledged, unless somebody revoked it;
/// - *nothing outlives it*: after a lease was seen to be gone no read shows a key attached to it, and
///   no write attaches one;
/// - *all at once*: its keys are deleted at one revision;
/// - *no revival*: a keep-alive that is called after a lease was seen to be gone says so.
///
/// A lease that ends late breaks nothing. Times are those of the clients' one clock, and every bound
/// is on the store's side: a time to live begins when its request was called, and a lease is gone
/// when a response has shown its end. A TTL query shows whether a lease exists only once no member can lag
/// (`MemberLag`). `LeaseResponses` checks the other fields.
public enum LeaseCheck {
    public static func check(
        _ history: History,
        options: LeaseOptions = LeaseOptions()
    )
        -> CheckOutcome
    {
        let timelines = LeaseTimeline.all(of: history)
        return timelines.isEmpty
            ? CheckOutcome()
            : Self.check(timelines, of: history, SweptHistory(of: history), options: options)
    }

    /// The same of a history that was swept before.
    static func check(
        _ timelines: [LeaseTimeline],
        of history: History,
        _ swept: SweptHistory,
        options: LeaseOptions = LeaseOptions()
    ) -> CheckOutcome {
        var report = CheckOutcome()
        if let split = swept.split, !options.omitted.contains(.together) { report.add(split) }
        switch swept.report.verdict {
        case .valid: break
        case .invalid(let violation) where violation.kind == .leaseSplit: break
        case .invalid(let violation):
            report.add(Self.doubt(violation.detail, violation.witness))
        case .unknown(let undecided):
            report.add(Self.doubt(undecided.sentence, undecided.operations))
        }
        let ends = LeaseEndings(of: history, swept.order)
        let lag = MemberLag(of: history)
        for timeline in timelines {
            var verifier = LeaseVerifier(
                history: history,
                timeline: timeline,
                ending: ends.ending(of: timeline.lease),
                lag: lag,
                options: options
            )
            verifier.run()
            for violation in verifier.report.violations { report.add(violation) }
            report.judged += 1
            report.evidence += timeline.answers
        }
        if let violation = LeaseResponses(of: history).violation { report.add(violation) }
        return report
    }

    private static func doubt(_ sentence: String, _ operations: [OperationID]) -> Undecided {
        Undecided(
            sentence: "Cannot determine when leases deleted their keys: \(sentence)",
            operations: operations
        )
    }
}

public struct LeaseOptions: Hashable, Sendable {
    /// By which share a member's clock may run faster than the clients' one, from 0 to below 1.
    public var clockDriftMax = 0.0
    /// The clock faults, in order of their start.
    package var clockGains: [ClockGain] = []

    /// Rules left out: only for tests, which prove that each rule's absence is noticed.
    package var omitted: Set<LeaseRule> = []

    public init() {}
}

/// The parts of the lease checker that can be left out to see whether the tests notice.
package enum LeaseRule: Hashable, Sendable, CaseIterable {
    /// Not gone before the grant's time.
    case grant
    /// Not gone before the time of an acknowledged keep-alive.
    case keepAlive
    /// Not said to be gone too early.
    case saidGone
    /// Nothing attached is read after the end.
    case read
    /// Nothing is attached after the end.
    case attach
    /// All keys at one revision.
    case together
    /// No keep-alive after the end.
    case revival
}
