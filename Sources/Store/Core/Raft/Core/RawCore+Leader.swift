#if PlantedBugs
import Basics

#if PlantedBugs
import PlantedBugs
#endif
#endif

extension RawCore {
    mutating func stepLeader(_ message: Message) {
        switch message.type {
        case .prop: try? self.takeProposal(message.entries)
        case .readIndex: self.takeForwardedRead(message)
        case .appResp, .heartbeatResp, .transferLeader:
            // Ignore messages from unknown or removed members.
            guard let place = self.membership.place(of: message.from) else { return }
            if message.type == .transferLeader { return self.transfer(to: place) }
            self.membership.progress[place].isRecentlyActive = true
            if message.type == .appResp {
                self.takeAppendAnswer(message, place)
            } else {
                self.takeHeartbeatAnswer(message, place)
            }
        default: break
        }
    }

    private mutating func takeAppendAnswer(_ message: Message, _ place: Int) {
        if message.reject {
            self.takeRefusal(message, place)
        } else {
            self.takeAcknowledgement(message, place)
        }
    }

    private mutating func takeRefusal(_ message: Message, _ place: Int) {
        var hint = message.rejectHint
        if message.logTerm > 0 {
            // Up to the hint, the follower has no term above `message.logTerm`. Skip the leader's
            // entries with higher terms, since they cannot match.
            hint = self.log.lastEntry(upTo: hint, termAtMost: message.logTerm).index
        }
        guard self.membership.progress[place].refused(after: message.index, hint: hint) else {
            return
        }
        if self.membership.progress[place].state == .replicate {
            self.membership.progress[place].becomeProbe()
        }
        _ = self.sendAppend(place, evenEmpty: true)
    }

    private mutating func takeAcknowledgement(_ message: Message, _ place: Int) {
        guard message.index <= self.log.lastIndex else { return }
        let wasPaused = self.membership.progress[place].isPaused
        let isNews = self.membership.progress[place].acknowledged(message.index)
        let progress = self.membership.progress[place]
        guard isNews || (progress.match == message.index && progress.state == .probe) else {
            return
        }
        switch progress.state {
        case .probe: self.membership.progress[place].becomeReplicate()
        case .replicate: self.membership.progress[place].freeInflights(upTo: message.index)
        case .snapshot:
            // Resume once the log can serve the follower, whether it caught up through the snapshot
            // or through earlier appends.
            if progress.match + 1 >= self.log.firstIndex {
                self.membership.progress[place].becomeReplicate()
            }
        }
        if isNews { self.advanceCommit() }
        if wasPaused || self.membership.progress[place].next <= self.log.lastIndex {
            self.mustSendAppends = true
        }
        self.finishTransfer(place)
    }

    private mutating func takeHeartbeatAnswer(_ message: Message, _ place: Int) {
        self.membership.progress[place].isFlowPaused = false
        let isBehind = self.membership.progress[place].match < self.log.lastIndex
        // An append may have been lost. If so, the follower rejects this one, even if it is empty.
        if isBehind || self.membership.progress[place].state == .probe {
            _ = self.sendAppend(place, evenEmpty: true)
        }
        self.takeRoundAnswer(message, place)
    }

    /// Commits up to the quorum's match index, if that entry is of the current term (paper §5.3,
    /// §5.4.2).
    mutating func advanceCommit() {
        #if PlantedBugs
        if self.advanceCommitWrongly() { return }
        #endif
        let index = self.membership.configuration.voters.committedIndex { voter in
            guard let place = self.membership.place(of: voter) else { return 0 }
            return self.membership.progress[place].match
        }
        guard index > self.log.committed, self.log.matches(index, term: self.term) else { return }
        self.log.commit(to: index)
        self.mustSendAppends = true
    }

    mutating func reportSnapshot(to id: UInt64, succeeded: Bool) {
        guard self.role == .leader, let place = self.membership.place(of: id) else { return }
        guard self.membership.progress[place].state == .snapshot else { return }
        if !succeeded { self.membership.progress[place].snapshotFailed() }
        self.membership.progress[place].becomeProbe()
        // Pause appends until the follower responds to the snapshot or to a heartbeat.
        self.membership.progress[place].isFlowPaused = true
    }

    /// Requests a leadership transfer to a voter; a follower forwards the request to the leader.
    mutating func transferLeadership(to id: UInt64) {
        var message = Message(type: .transferLeader, from: id)
        if self.role == .leader { return self.stepLeader(message) }
        guard self.role == .follower else { return }
        message.to = self.leader
        self.forwardToLeader(message)
    }

    /// Brings the transferee's log up to date, then sends it MsgTimeoutNow (thesis §3.10).
    private mutating func transfer(to place: Int) {
        let target = self.membership.progress[place]
        guard !target.isLearner, self.transferTarget != target.id else { return }
        self.transferTarget = 0
        guard target.id != self.id else { return }
        // Catching up gets one election timeout; proposals are refused meanwhile.
        self.electionElapsed = 0
        self.transferTarget = target.id
        if target.match == self.log.lastIndex {
            self.finishTransfer(place)
        } else {
            _ = self.sendAppend(place, evenEmpty: true)
        }
    }

    private mutating func finishTransfer(_ place: Int) {
        let target = self.membership.progress[place]
        guard target.id == self.transferTarget, target.match == self.log.lastIndex else { return }
        // The election gets another timeout: a proposal accepted before the vote request arrives
        // would leave the transferee's log behind.
        self.electionElapsed = 0
        self.send(Message(type: .timeoutNow, to: target.id))
    }
}

#if PlantedBugs

extension RawCore {
    /// Advances the commit index as the enabled planted bug would; false if no such bug is enabled.
    private mutating func advanceCommitWrongly() -> Bool {
        var index: UInt64 = 0
        if PlantedBug.earlierTermCommitted.isAlive || PlantedBug.leaderCountsItselfEarly.isAlive {
            let counts = PlantedBug.leaderCountsItselfEarly.isAlive
            index = self.membership.configuration.voters.committedIndex { voter in
                guard let place = self.membership.place(of: voter) else { return 0 }
                if counts, voter == self.id { return self.log.lastIndex }
                return self.membership.progress[place].match
            }
        } else if PlantedBug.learnerCounted.isAlive {
            let matches = self.membership.progress.map(\.match).sorted(by: >)
            let needed = self.configuration.voters.incoming.size
            index = needed <= matches.count ? matches[needed - 1] : 0
        } else {
            return false
        }
        guard index > self.log.committed, index <= self.log.lastIndex else { return true }
        let isOwn = self.log.matches(index, term: self.term)
        guard isOwn || PlantedBug.earlierTermCommitted.isAlive else { return true }
        self.log.commit(to: index)
        self.mustSendAppends = true
        return true
    }
}

#endif
