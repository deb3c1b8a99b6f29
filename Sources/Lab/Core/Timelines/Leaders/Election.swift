import Histories

/// A time without a leader.
///
/// Usually an election ends it.
package struct Election: Interruption, Sendable, Hashable {
    package var oldLeader: String
    /// Nil if no leader was observed until the end of the run.
    package var newLeader: String?
    /// The new leader's term.
    package var term: Int64?
    /// Whether the old leader returned without an election.
    package var isSameTerm: Bool
    /// Whether the new term is no higher than the old one, because a power loss erased the votes.
    var reusesTerm: Bool
    /// The number of terms that began in it; nil if a leader reported none.
    var newTerms: Int64?
    /// From the loss of the old leader to the first evidence of the next.
    package var time: Range<Int64>
    package var timeline = AvailabilityTimeline()
    package var isOver = true
    /// Whether a restore overlaps it, so that it has only the part outside the restore.
    package var isCutShort = false
    /// The number of claims between the old leader and the new one, each of which may have ended an election.
    package var interimClaims = 0
    /// The resolution of its length, in nanoseconds.
    package var error: Int64
    package var fault: Int?

    package var isClosed: Bool { self.newLeader != nil }

    /// Whether the old leader may have led all the time.
    package var isInDoubt: Bool {
        let unknown = self.unknown
        return self.isSameTerm && !unknown.isEmpty && self.counted.flatMap(unknown.gaps).length == 0
    }
}
