#if PlantedBugs
import PlantedBugs
#endif

/// How members without a leader tell each other that a membership change is committed.
///
/// The voter with the longest log may have missed that commit. It would then take itself for a learner, or wait
/// for a majority of the former voters, and refuse every other candidate. See "A missed commit" in
/// `Sources/Store/README.md`.
///
/// Messages about votes use fields that etcd ignores in them:
///
///                 commit index   term of that entry
///     request     commit         rejectHint
///     response    commit         logTerm
///
/// A granted pre-vote has the term that was asked for, so it carries the sender's own term in `rejectHint`.
extension RawCore {
    /// Sends a vote request or response with this member's commit index.
    mutating func sendWithCommit(_ message: consuming Message) {
        #if PlantedBugs
        if PlantedBug.voteRequestWithoutCommit.isAlive, message.isVoteRequest {
            return self.send(message)
        }
        #endif
        message.commit = self.log.committed
        let term = self.log.term(at: self.log.committed) ?? 0
        if message.isVoteRequest { message.rejectHint = term } else { message.logTerm = term }
        if message.type == .preVoteResp, !message.reject { message.rejectHint = self.term }
        self.send(message)
    }

    /// Sends the voters the commit index of a member that cannot campaign, such as a learner.
    ///
    /// The message is a rejecting MsgPreVoteResp, which grants no vote and triggers no response.
    mutating func announceCommit() {
        guard self.term > 0, self.log.committed > 0 else { return }
        for voter in self.configuration.allVoters where voter != self.id {
            self.sendWithCommit(
                Message(type: .preVoteResp, to: voter, term: self.term, reject: true)
            )
        }
    }

    /// Adopts the commit index of a vote request or response, if that commits a membership change
    /// in this log.
    mutating func takeCommit(of message: Message) {
        guard self.role != .leader, !self.isInLease else { return }
        let term = message.isVoteRequest ? message.rejectHint : message.logTerm
        guard term > 0, self.log.matches(message.commit, term: term),
            let changes = self.log.changes(after: self.log.committed, through: message.commit),
            !changes.isEmpty
        else { return }
        if self.role != .follower { self.abandonCampaign() }
        // Adopt the sender's term too: a leader of an earlier term may lack these entries, so its
        // appends must be rejected from now on.
        if message.senderTermMax > self.term {
            self.becomeFollower(term: message.senderTermMax, leader: 0)
            self.electionEvents.append(.termAdvanced(term: self.term, sender: message.from))
        }
        self.log.commit(to: message.commit)
    }
}

extension Message {
    var isVoteRequest: Bool { self.type == .vote || self.type == .preVote }
    var isVoteResponse: Bool { self.type == .voteResp || self.type == .preVoteResp }

    /// The sender's term, or an upper bound if the message does not tell it.
    fileprivate var senderTermMax: UInt64 {
        switch self.type {
        case .preVote: self.term - 1
        case .preVoteResp where !self.reject && self.rejectHint > 0: self.rejectHint
        default: self.term
        }
    }
}
