import Raft

/// Detects a record whose type has changed, which the CRC of etcd's format does not cover.
///
/// The types of entries and states differ in one bit, and each message decodes as the other:
///
///     field    1      2      3        4
///     entry    type   term   index    data
///     state    term   vote   commit
struct WALTypeCheck {
    private var stateTerm: UInt64 = 0
    /// The highest term of any record so far.
    private var termMax: UInt64 = 0

    /// A former state is an empty configuration change, with a member ID or 0 as its term.
    ///
    /// A real one is never the first entry of its term.
    mutating func take(_ entry: Entry, at offset: Int) throws(WALFault) {
        if entry.type != .normal, entry.data.isEmpty, entry.term == 0 || entry.term > self.termMax {
            throw WALFault(offset: offset, reason: "an entry has the impossible term \(entry.term)")
        }
        self.termMax = max(self.termMax, entry.term)
    }

    /// A former entry has its type as its term.
    mutating func take(_ state: HardState, at offset: Int) throws(WALFault) {
        guard state.term >= self.stateTerm else {
            throw WALFault(
                offset: offset,
                reason: "term \(state.term) follows term \(self.stateTerm)"
            )
        }
        self.stateTerm = state.term
        self.termMax = max(self.termMax, state.term)
    }

    mutating func take(_ mark: WALSnapshot) { self.termMax = max(self.termMax, mark.term) }
}
