import EtcdAPI
import MVCC
import Raft

extension ReplicaCore {
    func moveLeader(_ token: UInt64, to target: UInt64) {
        guard self.isLeader else { return self.answer(token, .notLeader) }
        guard let member = self.cluster.member(target), !member.isLearner else {
            return self.answer(token, .badLeaderTransferee)
        }
        guard target != self.id else { return self.answerEmpty(token) }
        self.begin(
            Transfer(
                token: token,
                target: target,
                deadline: self.now + self.options.requestTicks,
                since: self.now
            )
        )
        self.raft.transferLeadership(to: target)
    }

    /// Transfers leadership before shutdown, to a voter that responds after this call.
    ///
    /// A peer that responded earlier may be down by now, as when members are stopped in sequence. A
    /// candidate waits for the result of its election, because its campaign has already deposed the
    /// previous leader.
    func handOver(_ token: UInt64) {
        guard self.isLeader || self.raft.role == .candidate else { return self.answerEmpty(token) }
        self.begin(
            Transfer(
                token: token,
                target: 0,
                deadline: self.now + UInt64(2 * self.options.electionTicks),
                isToAnybody: true,
                since: self.now
            )
        )
    }

    private func begin(_ transfer: Transfer) {
        if let other = self.leadership.transfer { self.answer(other.token, .timeoutLeaderTransfer) }
        self.leadership.transfer = transfer
    }

    func noteAnswer(_ message: Message) {
        guard let transfer = self.leadership.transfer, transfer.isToAnybody else { return }
        guard message.type == .heartbeatResp || message.type == .appResp else { return }
        guard message.term == self.raft.term, !transfer.answering.contains(message.from) else {
            return
        }
        self.leadership.transfer?.answering.append(message.from)
    }

    /// Rules out an unresponsive peer as the transferee for a shutdown.
    func noteSilence(of id: UInt64) {
        guard let transfer = self.leadership.transfer, transfer.isToAnybody else { return }
        self.leadership.transfer?.answering.removeAll { $0 == id }
        if transfer.target == id { self.leadership.transfer?.target = 0 }
        self.wantsTurn = true
    }

    /// Chooses the most up-to-date responsive voter as the transferee for a shutdown.
    ///
    /// It chooses again if that voter becomes unreachable, or does not take over within three
    /// heartbeat intervals and two round trips: one to catch up, and one to request this member's vote.
    func chooseSuccessor() {
        guard let transfer = self.leadership.transfer, transfer.isToAnybody, self.isLeader else {
            return
        }
        guard self.hearsQuorum(since: self.now), self.raft.configuration.allVoters.count > 1 else {
            // Without a connected quorum and another voter, no successor can be elected.
            return self.finishTransfer()
        }
        // Start a heartbeat round, so that live peers respond immediately and show their distance.
        if transfer.roundTripTicks == nil { self.confirmLeadership() }
        let due = transfer.since + UInt64(3 * self.options.heartbeatTicks)
        if transfer.target != 0 {
            guard let roundTrip = transfer.roundTripTicks, due + 2 * roundTrip <= self.now else {
                return
            }
            self.noteSilence(of: transfer.target)
        }
        var best: (id: UInt64, match: UInt64)?
        for progress in self.raft.progress
        where self.leadership.transfer?.answering.contains(progress.id) == true
            && self.raft.configuration.isVoter(progress.id)
        {
            if progress.match > best?.match ?? 0 { best = (progress.id, progress.match) }
        }
        // Prefer to wait for an up-to-date voter: proposals are blocked while the transferee
        // catches up.
        guard let best, best.match >= self.raft.commitIndex || due <= self.now else { return }
        self.leadership.transfer?.target = best.id
        self.leadership.transfer?.since = self.now
        self.raft.transferLeadership(to: best.id)
    }

    /// Responds to a leadership transfer request once the transfer has completed.
    func noteTransfer() {
        guard let transfer = self.leadership.transfer, self.raft.leader != 0 else { return }
        let isDone = transfer.isToAnybody ? !self.isLeader : self.raft.leader == transfer.target
        if isDone { self.finishTransfer() }
    }

    private func finishTransfer() {
        guard let transfer = self.leadership.transfer else { return }
        self.leadership.transfer = nil
        self.answerEmpty(transfer.token)
    }

    /// Fails a transfer that is overdue.
    ///
    /// A handover takes up to four round trips: to find a successor, to let it catch up, to ask it and
    /// hear of its win, and for its election. Among distant members that exceeds the deadline, so it
    /// gets two measured round trips more.
    func giveUpTransfer() {
        guard let transfer = self.leadership.transfer else { return }
        let roundTrip = transfer.isToAnybody ? transfer.roundTripTicks ?? 0 : 0
        guard transfer.deadline + 2 * roundTrip <= self.now else { return }
        self.leadership.transfer = nil
        self.answer(transfer.token, .timeoutLeaderTransfer)
    }
}
