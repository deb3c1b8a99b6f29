#if PlantedBugs
import Basics

#if PlantedBugs
import PlantedBugs
#endif
#endif

/// Linearizable reads with ReadIndex (thesis §6.4).
///
/// The leader records its commit index when a read arrives, and responds once a quorum has
/// acknowledged a heartbeat round that started later. This proves that no newer leader had
/// committed anything when the read arrived. Rounds are numbered, and several may be in flight.
/// Reads that arrive between two calls of `ready` share a round, and acknowledging a round
/// acknowledges all earlier ones. A new leader's commit index may be stale, so reads wait until it
/// commits an entry of its own term.
///
/// A follower holds a response until the leader is known to have all of the follower's committed
/// entries. If either log was rolled back to an older copy, the follower could otherwise serve data
/// that the leader does not have.
///
/// A pending read fails when the leader or the term changes. A slow read may have lost a message;
/// the caller retries under a new ID, and cancels the attempts that it no longer needs.
extension RawCore {
    /// Starts a ReadIndex request.
    ///
    /// - Returns: The read's ID, which a later `Ready` confirms or fails; nil if there is no known
    ///   leader.
    mutating func requestRead() -> UInt64? {
        guard self.leader != 0 else { return nil }
        let id = self.reads.takeID(committed: self.log.committed)
        if self.role == .leader {
            self.takeRead(from: self.id, context: bigEndian(id))
        } else {
            self.send(
                Message(type: .readIndex, to: self.leader, entries: [Entry(data: bigEndian(id))])
            )
        }
        return id
    }

    /// Cancels a pending ReadIndex request, so that it is neither confirmed nor failed.
    mutating func cancelRead(_ id: UInt64) {
        self.reads.cancel(id)
    }

    mutating func takeForwardedRead(_ message: Message) {
        guard let context = message.entries.first?.data else { return }
        self.takeRead(from: message.from, context: context)
    }

    private mutating func takeRead(from: UInt64, context: [UInt8]) {
        guard self.log.matches(self.log.committed, term: self.term) else {
            self.reads.early.append((from, context))
            return
        }
        let index = self.log.committed
        #if PlantedBugs
        let isTrusting = PlantedBug.staleLeaseRead.isAlive && self.heardQuorum
        if isTrusting || PlantedBug.readWithoutQuorum.isAlive {
            return self.answerRead(from: from, context: context, index: index)
        }
        #endif
        if self.options.readMode == .lease {
            return self.answerRead(from: from, context: context, index: index)
        }
        self.reads.waiting.append(
            .init(from: from, context: context, index: index, round: self.reads.round + 1)
        )
        self.reads.needsRound = true
    }

    /// Processes the reads that were postponed until the first commit of this term.
    private mutating func releaseEarlyReads() {
        guard !self.reads.early.isEmpty else { return }
        guard self.log.matches(self.log.committed, term: self.term) else { return }
        let early = self.reads.early
        self.reads.early.removeAll()
        for read in early { self.takeRead(from: read.from, context: read.context) }
    }

    /// Starts a heartbeat round if any read has arrived since the last round.
    mutating func startReadRound() {
        self.releaseEarlyReads()
        guard self.reads.needsRound else { return }
        self.reads.needsRound = false
        self.reads.round += 1
        self.heartbeatElapsed = 0
        self.broadcastHeartbeat()
        if let place = self.membership.place(of: self.id) {
            self.membership.progress[place].readRound = self.reads.round
        }
        self.confirmReads()
    }

    mutating func takeRoundAnswer(_ message: Message, _ place: Int) {
        guard let round = bigEndian(message.context), round <= self.reads.round else { return }
        guard round > self.membership.progress[place].readRound else { return }
        self.membership.progress[place].readRound = round
        self.confirmReads()
    }

    mutating func confirmReads() {
        guard !self.reads.waiting.isEmpty else { return }
        let confirmed = self.membership.configuration.voters.committedIndex { voter in
            guard let place = self.membership.place(of: voter) else { return 0 }
            return self.membership.progress[place].readRound
        }
        let done = self.reads.waiting.firstIndex { $0.round > confirmed }
        let answered = self.reads.waiting.prefix(done ?? self.reads.waiting.count)
        guard !answered.isEmpty else { return }
        for read in answered {
            self.answerRead(from: read.from, context: read.context, index: read.index)
        }
        self.reads.waiting.removeFirst(answered.count)
    }

    private mutating func answerRead(from: UInt64, context: [UInt8], index: UInt64) {
        if from == self.id {
            if let id = bigEndian(context) { self.reads.confirm(id, index: index) }
            return
        }
        self.send(
            Message(
                type: .readIndexResp,
                to: from,
                // Signals that the leader has committed an entry of its term. etcd ignores this
                // field.
                logTerm: self.term,
                index: index,
                entries: [Entry(data: context)]
            )
        )
    }

    mutating func takeReadAnswer(_ message: Message) {
        guard message.from == self.leader, let context = message.entries.first?.data else { return }
        guard let id = bigEndian(context) else { return }
        // Once a leader has committed an entry of its term, its read index covers all earlier
        // commits, so a lower one proves divergence. An etcd leader that is the only voter responds
        // before that, with a commit index that a crash may have set back. It does not set
        // `logTerm`.
        let known = self.reads.committed(before: id) ?? 0
        if message.index < known, message.logTerm == self.term {
            self.divergence = .contradictsCommitted(known)
            return
        }
        self.reads.answered(id, index: max(message.index, known), isAligned: self.isAligned)
    }
}

#if PlantedBugs

extension RawCore {
    /// Whether a quorum has responded since the last quorum check.
    private var heardQuorum: Bool {
        let result = self.membership.configuration.voters.voteResult { voter in
            guard let place = self.membership.place(of: voter) else { return false }
            return voter == self.id || self.membership.progress[place].isRecentlyActive
        }
        return result == .won
    }

    mutating func repeatRead(_ id: UInt64) {
        guard self.leader != 0 else { return }
        if self.role == .leader {
            self.takeRead(from: self.id, context: bigEndian(id))
        } else {
            self.send(
                Message(type: .readIndex, to: self.leader, entries: [Entry(data: bigEndian(id))])
            )
        }
    }
}

#endif
