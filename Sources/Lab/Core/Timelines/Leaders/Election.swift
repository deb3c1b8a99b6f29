import Faults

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
    package var counted: [Range<Int64>]
    /// Whether a restore overlaps it, so that its length is only a lower bound.
    package var isCutShort: Bool
    /// The parts in which a member may have led.
    package var unknown: [Range<Int64>] = []
    /// The number of claims between the old leader and the new one, each of which may have ended an election.
    package var interimClaims = 0
    package var error: Int64
    package var fault: Int?

    package var isClosed: Bool { self.newLeader != nil }
    /// The polls of roles are part of the unknown time, so their coarser resolution does not count again.
    package var uncertainty: Int64 { max(Leaderships.resolution, self.length - self.knownLength) }
    /// Whether its length is known to within the resolution.
    package var isExact: Bool { self.uncertainty <= self.error }
    package var lowerEnd: Int64? { self.isExact ? nil : self.knownLength }

    /// Its length for a report, as a range if it is not exact.
    package var lengthText: String {
        SpanText.range(from: self.lowerEnd ?? self.length, to: self.length)
    }

    /// Whether the old leader may have led all the time.
    var isInDoubt: Bool { self.isSameTerm && !self.unknown.isEmpty && self.knownLength == 0 }

    /// Its longest part without unknown time, in which a leader would have ended it.
    private var knownLength: Int64 {
        self.unknown.gaps(in: self.time).map { self.counted.parts(of: $0).length }.max() ?? 0
    }
}
