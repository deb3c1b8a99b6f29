import Raft

/// Watches what leaves a member: one vote a term, and nothing promised that is not durable.
struct VoteCheck {
    /// By node: the last term in which it voted, and for whom.
    private var votes = [(term: UInt64, candidate: UInt64)](
        repeating: (0, 0),
        count: Network.nodesMax
    )

    /// By node: the last entry that it acknowledged to the leader of a term.
    private var acknowledged = [(term: UInt64, index: UInt64)](
        repeating: (0, 0),
        count: Network.nodesMax
    )

    /// Forgets what a node promised, as it did itself.
    mutating func forget(_ node: Int) {
        self.votes[node] = (0, 0)
        self.acknowledged[node] = (0, 0)
    }

    /// Looks whether what a node acknowledged to the leader of its term is still there.
    ///
    /// Only the leader of a later term may have something else in its place. A member that loses its power
    /// may have the first of that leader's entries, and not yet its term: `lastTerm` tells.
    func observeLog(
        _ node: Int,
        term: UInt64,
        durable: UInt64,
        lastTerm: UInt64
    ) -> LogCheck.Finding? {
        let last = self.acknowledged[node]
        guard last.term == term, lastTerm <= term, last.index > durable else { return nil }
        return (
            .durableAcknowledgement,
            "n\(node + 1) acknowledged entry \(last.index) in term \(term), but its WAL"
                + " is now durable only up to index \(durable)"
        )
    }

    private mutating func noteAcknowledgement(_ node: Int, _ message: Message) {
        let last = self.acknowledged[node]
        let index = last.term == message.term ? max(last.index, message.index) : message.index
        self.acknowledged[node] = (message.term, index)
    }

    /// Looks at a message as it leaves.
    ///
    /// What a member promised the leader of an earlier term may have been replaced since: whoever has
    /// that term's entries by then has more of them than the new leader's voters had.
    mutating func observe(
        _ node: Int,
        _ message: Message,
        term: UInt64,
        durable: UInt64
    ) -> LogCheck.Finding? {
        switch message.type {
        case .voteResp where !message.reject: return self.vote(node, message.term, message.to)
        case .vote: return self.vote(node, message.term, message.from)
        case .appResp where message.term < term: return nil
        case .appResp where !message.reject && message.index > durable:
            return (
                .durableAcknowledgement,
                "n\(node + 1) acknowledged entry \(message.index), but its WAL is durable"
                    + " only up to index \(durable)"
            )
        case .appResp where !message.reject:
            self.noteAcknowledgement(node, message)
            return nil
        default: return nil
        }
    }

    private mutating func vote(
        _ node: Int,
        _ term: UInt64,
        _ candidate: UInt64
    ) -> LogCheck.Finding? {
        let last = self.votes[node]
        if last.term == term, last.candidate != candidate {
            return (
                .singleVote,
                "n\(node + 1) voted in term \(term) for member \(candidate) after voting for"
                    + " member \(last.candidate)"
            )
        }
        if last.term > term {
            return (
                .singleVote,
                "n\(node + 1) voted in term \(term) after voting in term \(last.term)"
            )
        }
        self.votes[node] = (term, candidate)
        return nil
    }
}
