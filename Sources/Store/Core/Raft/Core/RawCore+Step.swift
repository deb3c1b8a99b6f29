#if PlantedBugs
import Basics

#if PlantedBugs
import PlantedBugs
#endif
#endif

/// Messages from other members, and what their terms mean (paper §5.1).
extension RawCore {
    /// Takes in a message from another member.
    ///
    /// Messages that make no sense are passed over, as lost ones would be: late answers, answers of
    /// members that are no more, proposals that nobody can take, and the types that only ever travel
    /// inside a process.
    mutating func step(_ message: Message) {
        // A forwarded proposal comes back to its sender if that has become the leader meanwhile.
        let hasReturned = message.type == .prop && self.role == .leader
        let isOurs =
            (message.from != self.id || hasReturned) && (message.to == self.id || message.to == 0)
        guard isOurs, !message.isLocal, message.fault == nil, self.divergence == nil else { return }
        if message.isVoteRequest || message.isVoteResponse { self.takeCommit(of: message) }
        if message.term > self.term {
            guard self.takeNewerTerm(of: message) else { return }
        } else if message.term != 0, message.term < self.term {
            return self.answerOlderTerm(of: message)
        }
        switch (message.type, self.role) {
        case (.vote, _), (.preVote, _): self.answerCandidate(message)
        case (_, .leader): self.stepLeader(message)
        case (_, .follower): self.stepFollower(message)
        case (_, .candidate), (_, .preCandidate): self.stepCandidate(message)
        }
    }

    /// Follows a newer term, where the message speaks for one; false if it is to be ignored.
    private mutating func takeNewerTerm(of message: Message) -> Bool {
        switch message.type {
        case .vote, .preVote:
            let isTransfer = message.context == campaignOfTransfer
            // Somebody whom the leader does not reach must not depose it (thesis §4.2.3).
            if !isTransfer, self.isInLease {
                self.record(.leaderActive(self.leader), of: message)
                return false
            }
            // A poll changes nobody's term.
            if message.type == .vote { self.becomeFollower(term: message.term, leader: 0) }
        case .preVoteResp where !message.reject:
            // A granted poll carries the term that the candidate would have.
            break
        case .preVoteResp where self.isInLease && !self.configuration.isVoter(message.from):
            // It only announces its commit index, which is no reason to depose a leader.
            return false
        case .app, .heartbeat, .snap:
            self.becomeFollower(term: message.term, leader: message.from)
        default:
            self.becomeFollower(term: message.term, leader: 0)
        }
        if self.term == message.term {
            self.electionEvents.append(.termAdvanced(term: self.term, sender: message.from))
        }
        return true
    }

    /// Whether this member heard from a leader so recently that no election can be due.
    var isInLease: Bool {
        self.options.checkQuorum && self.leader != 0 && !self.suspectsLeader
            && self.electionElapsed < self.options.electionTicks
    }

    private mutating func answerOlderTerm(of message: Message) {
        switch message.type {
        case .app, .heartbeat:
            // The sender is deposed without knowing it. With pre-votes or leases nobody else would
            // tell it the newer term, and this member, following nobody, would never be heard.
            if self.options.checkQuorum || self.options.preVote {
                self.send(Message(type: .appResp, to: message.from))
            }
        case .vote:
            self.record(.staleTerm(current: self.term), of: message)
            guard self.isFromUnknownVoter(message) else { return }
            self.sendWithCommit(
                Message(type: .voteResp, to: message.from, term: self.term, reject: true)
            )
            self.awaitNextCampaign()
        case .preVote:
            self.record(.staleTerm(current: self.term), of: message)
            // A member that is behind would poll for ever without learning the term.
            self.send(
                Message(type: .preVoteResp, to: message.from, term: self.term, reject: true)
            )
        default: break
        }
    }

    /// Grants or refuses a vote (paper §5.2, §5.4.1).
    private mutating func answerCandidate(_ message: Message) {
        let isPoll = message.type == .preVote
        let isFree =
            self.vote == message.from || (self.vote == 0 && self.leader == 0)
            || (isPoll && message.term > self.term)
        let type: MessageType = isPoll ? .preVoteResp : .voteResp
        let isComplete =
            self.log.isUpToDate(lastIndex: message.index, lastTerm: message.logTerm)
            && self.hasWitnessed(lastIndex: message.index, lastTerm: message.logTerm)
        // A learner votes, too: it may have been promoted without knowing, and then its vote may be
        // needed for anyone ever to tell it.
        #if PlantedBugs
        let mayVote = isFree || PlantedBug.voteForEverybody.isAlive
        guard mayVote, isComplete else { return self.refuse(message, type, isFree: mayVote) }
        #else
        guard isFree, isComplete else { return self.refuse(message, type, isFree: isFree) }
        #endif
        self.electionEvents.append(
            .granted(message.round, candidate: message.from, last: message.candidatePosition)
        )
        // The candidate compares the answer's term with the one it asked for.
        self.sendWithCommit(Message(type: type, to: message.from, term: message.term))
        if isPoll {
            if self.suspectsLeader { self.postponeCampaign() }
            if self.role == .preCandidate, message.from < self.id { self.yield(to: message.from) }
        } else {
            self.electionElapsed = 0
            self.vote = message.from
        }
    }

    private mutating func refuse(_ message: Message, _ type: MessageType, isFree: Bool) {
        self.record(self.refusal(of: message, isFree: isFree), of: message)
        self.sendWithCommit(Message(type: type, to: message.from, term: self.term, reject: true))
        if message.type == .vote, self.isFromUnknownVoter(message) { self.awaitNextCampaign() }
    }

    /// Whether a member without a leader could vote for this candidate, but has not applied its addition.
    ///
    /// Its own requests never reach that candidate. Without pre-votes, its term could stay ahead for ever.
    private func isFromUnknownVoter(_ request: Message) -> Bool {
        self.leader == 0 && !self.configuration.isVoter(request.from)
            && self.log.isUpToDate(lastIndex: request.index, lastTerm: request.logTerm)
    }

    /// The first condition of `answerCandidate` that a refused request fails.
    private func refusal(of request: Message, isFree: Bool) -> ElectionEvent.Refusal {
        guard isFree else {
            return self.vote != 0 ? .alreadyVoted(for: self.vote) : .leaderActive(self.leader)
        }
        let last = request.candidatePosition
        guard self.log.isUpToDate(lastIndex: last.index, lastTerm: last.term) else {
            return .logBehind(candidate: last, own: self.lastPosition)
        }
        let (index, term) = self.options.witnessed
        return .lacksApplied(candidate: last, applied: .init(term: term, index: index))
    }

    private mutating func record(_ refusal: ElectionEvent.Refusal, of request: Message) {
        self.electionEvents.append(.refused(request.round, candidate: request.from, refusal))
    }

    mutating func stepFollower(_ message: Message) {
        switch message.type {
        case .prop: self.forwardProposal(message)
        case .app, .heartbeat, .snap: self.followLeader(message)
        case .transferLeader, .readIndex: self.forwardToLeader(message)
        case .forgetLeader:
            if self.options.readMode == .quorum { self.becomeFollower(term: self.term, leader: 0) }
        case .timeoutNow: self.campaignForTransfer()
        case .readIndexResp: self.takeReadAnswer(message)
        default: break
        }
    }

    mutating func stepCandidate(_ message: Message) {
        switch message.type {
        case .app, .heartbeat, .snap:
            // Somebody else won this term (paper §5.2).
            self.becomeFollower(term: self.term, leader: message.from)
            self.followLeader(message)
        case .preVoteResp where self.role == .preCandidate,
            .voteResp where self.role == .candidate:
            guard self.configuration.isVoter(message.from) else { return }
            self.countVote(of: message.from, granted: !message.reject)
        default: break
        }
    }

    mutating func forwardToLeader(_ message: Message) {
        guard self.leader != 0 else { return }
        var forwarded = message
        forwarded.to = self.leader
        self.send(forwarded)
    }
}

/// Marks the votes of a campaign that the leader asked for; the text is etcd's.
let campaignOfTransfer: [UInt8] = Array("CampaignTransfer".utf8)
