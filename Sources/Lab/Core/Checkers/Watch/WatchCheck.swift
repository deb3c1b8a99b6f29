public import Histories

/// Checks what watches told against the order of writes.
///
/// For each watch, on a stream of its own, from its start on (etcd's *KV API guarantees*, and
/// `tests/robustness` for the names):
///
/// - *filter*: it tells only of keys and kinds of events that were asked for;
/// - *ordered*: its revisions never fall;
/// - *unique*: it tells of no event twice;
/// - *atomic*: it tells of a revision in one message, and of all of it;
/// - *reliable*: it leaves out nothing between two revisions that it tells of;
/// - *resumable*: it begins with the first event at or after the start, and is refused only when
///   that is compacted;
/// - *bookmarkable*: when it says that it has come to a revision, everything up to there was told;
/// - *prev_kv*: what it says was there before was there.
///
/// The order is what the revision sweep makes of the answers to requests, with the watches as
/// witnesses of what nobody was answered for. Where they contradict the answers, the answers alone
/// give the order, and the watches are what is wrong. Where a revision may have been made by several
/// requests, a watch that does not tell of one of them is undecided.
public enum WatchCheck {
    public static func check(
        _ history: History,
        options: WatchOptions = WatchOptions()
    )
        -> CheckOutcome
    {
        history.watches.isEmpty
            ? CheckOutcome() : Self.check(history, SweptHistory(of: history), options: options)
    }

    /// The same of a history that was swept before.
    static func check(
        _ history: History,
        _ swept: SweptHistory,
        options: WatchOptions = WatchOptions()
    ) -> CheckOutcome {
        var report = CheckOutcome()
        if let doubt = Self.doubt(swept) { report.add(doubt) }
        for verifier in WatchVerifier.all(of: history, swept.order, options) {
            var verifier = verifier
            verifier.run()
            for violation in verifier.report.violations { report.add(violation) }
            for undecided in verifier.report.undecided { report.add(undecided) }
            report.judged += 1
            report.evidence += verifier.report.evidence
        }
        // What contradicts the answers is a violation even where no rule says which.
        if report.violations.isEmpty, let contradiction = swept.contradiction {
            report.add(
                Violation(
                    .watchDiffers,
                    contradiction.detail,
                    witness: contradiction.witness,
                    messages: contradiction.messages,
                    in: history
                )
            )
        }
        return report
    }

    /// Why it cannot be told what the watches left out, where there is no order of writes.
    private static func doubt(_ swept: SweptHistory) -> Undecided? {
        switch swept.report.verdict {
        case .valid where swept.order == nil:
            Undecided(
                sentence: "Cannot check the watches for missing events in a history with locks.",
                operations: []
            )
        case .valid: nil
        case .invalid(let violation):
            Undecided(
                sentence: "Cannot check the watches for missing events, because the "
                    + "responses contradict each other: \(violation.detail)",
                operations: violation.witness
            )
        case .unknown(let undecided):
            Undecided(
                sentence: "Cannot check the watches for missing events: \(undecided.sentence)",
                operations: undecided.operations
            )
        }
    }
}

public struct WatchOptions: Hashable, Sendable {
    /// Rules left out: only for tests, which prove that each rule's absence is noticed.
    package var omitted: Set<WatchRule> = []

    public init() {}
}

/// The parts of the watch checker that can be left out to see whether the tests notice.
package enum WatchRule: Hashable, Sendable, CaseIterable {
    /// Only keys of the range.
    case range
    /// Only the kinds of events that were asked for.
    case eventKind
    /// Revisions never fall.
    case ordered
    /// No event twice.
    case unique
    /// No revision in two messages.
    case oneMessage
    /// All of a revision that is told of.
    case wholeRevision
    /// Nothing left out between two messages.
    case reliable
    /// Nothing before the start.
    case notBeforeStart
    /// Nothing left out after the start.
    case fromStart
    /// Refused for a compaction only if there was one.
    case refusal
    /// Everything up to a bookmark before it.
    case bookmark
    /// Nothing up to a bookmark after it.
    case afterBookmark
    /// What was there before.
    case previous
    /// What is there after.
    case event
}
