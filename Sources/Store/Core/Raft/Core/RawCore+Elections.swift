import Basics

/// Leader election and role transitions (paper §5.2).
extension RawCore {
    /// Clears the state of the previous role, and the vote if the term changes.
    private mutating func reset(term: UInt64) {
        if term != self.term {
            precondition(term > self.term, "term \(term) would follow term \(self.term)")
            self.term = term
            self.vote = 0
        }
        self.electionElapsed = 0
        self.heartbeatElapsed = 0
        self.suspectsLeader = false
        self.drawElectionTimeout()
        self.votes.removeAll(keepingCapacity: true)
        self.pendingChange = 0
        self.transferTarget = 0
        self.uncommittedBytes = 0
        self.mustSendAppends = false
        self.candidacy = 0
        self.reads.forgetRounds()
        self.isAligned = false
        let next = self.log.lastIndex + 1
        for place in self.membership.progress.indices {
            let isSelf = self.membership.progress[place].id == self.id
            let match = isSelf ? self.log.stableIndex : 0
            self.membership.progress[place].reset(next: next, match: match)
        }
    }

    mutating func drawElectionTimeout() {
        let ticks = self.options.electionTicks
        self.electionTimeout = ticks + self.random.below(ticks)
    }

    /// Sets the leader, and fails pending ReadIndex requests if it changed.
    mutating func setLeader(_ leader: UInt64) {
        guard leader != self.leader else { return }
        self.leader = leader
        self.reads.failPending()
    }

    mutating func becomeFollower(term: UInt64, leader: UInt64) {
        if term != self.term { self.reads.failPending() }
        self.reset(term: term)
        self.role = .follower
        self.setLeader(leader)
    }

    /// Enters the pre-vote phase, which keeps the term so that losing disrupts no peer (thesis
    /// §9.6).
    private mutating func becomePreCandidate() {
        precondition(self.role != .leader, "a leader cannot stand for election")
        self.votes.removeAll(keepingCapacity: true)
        self.role = .preCandidate
        self.setLeader(0)
        self.suspectsLeader = false
        self.electionElapsed = 0
        self.drawElectionTimeout()
    }

    private mutating func becomeCandidate() {
        precondition(self.role != .leader, "a leader cannot stand for election")
        self.reset(term: self.term + 1)
        self.role = .candidate
        self.setLeader(0)
        self.vote = self.id
    }

    private mutating func becomeLeader() {
        self.reset(term: self.term)
        self.role = .leader
        self.setLeader(self.id)
        // Any unapplied entry may be a configuration change. Instead of scanning the log, refuse
        // new changes until all of it is applied.
        self.pendingChange = self.log.lastIndex
        guard let place = self.membership.place(of: self.id) else {
            preconditionFailure("a node outside the configuration was elected")
        }
        self.membership.progress[place].becomeReplicate()
        self.membership.progress[place].isRecentlyActive = true
        // Append a no-op: entries of earlier terms commit only through an entry of the current term
        // (paper §5.4.2).
        self.append([Entry()])
    }

    /// Starts a pre-vote or an election, if this member is eligible.
    mutating func campaign(_ cause: ElectionEvent.Cause) {
        self.commitEarlierChanges()
        guard self.mayCampaign else { return }
        if self.options.preVote { self.poll(cause) } else { self.requestVotes(cause) }
    }

    /// Starts an election in response to MsgTimeoutNow (thesis §3.10).
    mutating func campaignForTransfer() {
        self.commitEarlierChanges()
        guard self.mayCampaign else { return }
        // The leader requested this election, so the pre-vote is skipped.
        self.requestVotes(.transfer)
    }

    /// Ends a campaign because the configuration that it was started in may be outdated.
    mutating func abandonCampaign() {
        self.electionEvents.append(.abandoned(self.round))
        self.becomeFollower(term: self.term, leader: 0)
    }

    /// The round of this candidate or pre-candidate.
    private var round: ElectionEvent.Round {
        let isPreVote = self.role == .preCandidate
        return ElectionEvent.Round(term: self.term + (isPreVote ? 1 : 0), isPreVote: isPreVote)
    }

    var lastPosition: ElectionEvent.Position {
        ElectionEvent.Position(term: self.log.lastTerm, index: self.log.lastIndex)
    }

    private var mayCampaign: Bool {
        self.role != .leader && self.isPromotable && !self.hasUnappliedChange
            && self.hasWitnessed(lastIndex: self.log.lastIndex, lastTerm: self.log.lastTerm)
    }

    /// Whether a log with this last entry is at least as up to date as `options.witnessed`.
    func hasWitnessed(lastIndex: UInt64, lastTerm: UInt64) -> Bool {
        let (index, term) = self.options.witnessed
        return lastTerm > term || (lastTerm == term && lastIndex >= index)
    }

    /// Whether a configuration change is committed but not yet applied.
    ///
    /// The member must not campaign then, because it would count votes in an outdated
    /// configuration.
    var hasUnappliedChange: Bool {
        let changes = self.log.changes(after: self.log.applied, through: self.log.committed)
        // A pending snapshot may contain a configuration change.
        guard let changes else { return true }
        return !changes.isEmpty
    }

    private mutating func poll(_ cause: ElectionEvent.Cause) {
        self.becomePreCandidate()
        self.electionEvents.append(.started(self.round, cause, last: self.lastPosition))
        self.ask(.preVote, term: self.term + 1, context: [])
        // Pre-votes are not persisted, so the member's own counts immediately.
        self.countVote(of: self.id, granted: true)
    }

    private mutating func requestVotes(_ cause: ElectionEvent.Cause) {
        self.becomeCandidate()
        self.electionEvents.append(.started(self.round, cause, last: self.lastPosition))
        self.candidacy = self.term
        self.ask(.vote, term: self.term, context: cause == .transfer ? campaignOfTransfer : [])
    }

    private mutating func ask(_ type: MessageType, term: UInt64, context: [UInt8]) {
        for voter in self.configuration.allVoters where voter != self.id {
            self.sendWithCommit(
                Message(
                    type: type,
                    to: voter,
                    term: term,
                    logTerm: self.log.lastTerm,
                    index: self.log.lastIndex,
                    context: context
                )
            )
        }
    }

    mutating func countVote(of id: UInt64, granted: Bool) {
        // Only a voter's first response counts.
        if !self.votes.contains(where: { $0.id == id }) {
            self.votes.append((id, granted))
            if id != self.id {
                self.electionEvents.append(.received(self.round, voter: id, isGranted: granted))
            }
        }
        let result = self.membership.configuration.voters.voteResult { voter in
            self.votes.first { $0.id == voter }?.granted
        }
        if result != .pending { self.recordDecision(isWon: result == .won) }
        switch result {
        case .won:
            if self.role == .preCandidate {
                self.requestVotes(.preVoteWon)
            } else {
                self.becomeLeader()
                self.mustSendAppends = true
            }
        case .lost: self.becomeFollower(term: self.term, leader: 0)
        case .pending: break
        }
    }

    private mutating func recordDecision(isWon: Bool) {
        let granted = self.votes.filter { $0.granted }.map { $0.id }
        let refused = self.votes.filter { !$0.granted }.map { $0.id }
        self.electionEvents.append(
            .decided(self.round, isWon: isWon, grantedBy: granted, refusedBy: refused)
        )
    }

    /// Steps down unless a quorum responded in the last election timeout (CheckQuorum).
    ///
    /// Such a leader may already have been deposed, and would keep its clients waiting (thesis
    /// §6.2).
    mutating func stepDownUnlessHeard() {
        let result = self.membership.configuration.voters.voteResult { voter in
            guard let place = self.membership.place(of: voter) else { return false }
            return voter == self.id || self.membership.progress[place].isRecentlyActive
        }
        guard result == .won else {
            self.electionEvents.append(.quorumLost(term: self.term))
            return self.becomeFollower(term: self.term, leader: 0)
        }
        for place in self.membership.progress.indices
        where self.membership.progress[place].id != self.id {
            self.membership.progress[place].isRecentlyActive = false
        }
    }

    /// Handles a failed send or a broken connection to a peer.
    ///
    /// A leader moves the peer from `replicate` to `probe`. A follower that lost its leader stops
    /// honouring the leader lease and campaigns early. To avoid a split vote, voters campaign in ID
    /// order: the first immediately, the others half a heartbeat interval apart. That leaves time
    /// for a pre-vote, a vote and their fsyncs.
    mutating func reportUnreachable(_ id: UInt64) {
        if self.role == .leader {
            guard let place = self.membership.place(of: id), id != self.id else { return }
            // The in-flight appends are probably lost.
            if self.membership.progress[place].state == .replicate {
                self.membership.progress[place].becomeProbe()
            }
            return
        }
        guard self.role == .follower, id != 0, id == self.leader else { return }
        guard self.options.preVote, self.options.readMode == .quorum else { return }
        guard !self.suspectsLeader else { return }
        self.suspectsLeader = true
        guard self.isPromotable else { return }
        let others = self.configuration.allVoters.filter { $0 != id }
        guard let rank = others.firstIndex(of: self.id) else { return }
        if rank == 0 { return self.campaign(.leaderUnreachable) }
        let wait = rank * ((self.options.heartbeatTicks + 1) / 2)
        self.electionElapsed = max(self.electionElapsed, self.electionTimeout - wait)
    }

    /// How long the vote request of a candidate may take to follow the grant of its pre-vote.
    ///
    /// That is a round trip at the greatest supported distance, two thirds of the election timeout,
    /// and a heartbeat interval for the candidate's fsync.
    private var voteRequestTicks: Int {
        (2 * self.options.electionTicks + 2) / 3 + self.options.heartbeatTicks
    }

    /// Abandons this member's pre-vote in favour of a concurrent one from a lower ID.
    ///
    /// Members that lose their leader at the same moment grant each other's pre-votes. If each then
    /// voted for itself, the split vote would cost another election timeout. Abandoning a pre-vote
    /// is always safe. This member campaigns again if the other candidate requests no vote in time.
    mutating func yield(to candidate: UInt64) {
        self.electionEvents.append(.yielded(self.round, to: candidate))
        self.becomeFollower(term: self.term, leader: 0)
        self.electionElapsed = max(0, self.electionTimeout - self.voteRequestTicks)
    }

    /// Waits longer than any randomized election timeout, so that the candidate just rejected
    /// campaigns first in the next term.
    mutating func awaitNextCampaign() {
        self.electionElapsed = 0
        self.electionTimeout = 2 * self.options.electionTicks
    }

    /// Delays this member's campaign, so that the candidate it just granted a pre-vote can finish.
    mutating func postponeCampaign() {
        let elapsedMax = max(0, self.electionTimeout - self.voteRequestTicks)
        self.electionElapsed = min(self.electionElapsed, elapsedMax)
    }
}
