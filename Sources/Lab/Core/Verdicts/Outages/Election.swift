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
    /// The number of terms that began in it.
    var newTerms: Int64
    /// From the loss of the old leader to the first evidence of the next.
    package var time: Range<Int64>
    package var counted: [Range<Int64>]
    /// Whether a restore overlaps it, so that its length is only a lower bound.
    package var isCutShort: Bool
    package var fault: Int?

    package var isClosed: Bool { self.newLeader != nil }
    package var error: Int64 { Leaderships.resolution }
}
