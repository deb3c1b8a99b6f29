import Basics

#if PlantedBugs
import PlantedBugs
#endif

/// The state and logic behind `RawNode`.
///
/// It is a struct so that each call needs only one exclusivity check. With class properties, Swift
/// would check every access and copy parts of the log.
struct RawCore<Store: LogStore> {
    let options: RawNodeOptions
    let id: UInt64

    /// The current term (paper figure 2).
    var term: UInt64
    /// The candidate that this member voted for in `term`, or 0.
    var vote: UInt64
    var role = Role.follower
    /// The leader of `term`, 0 while unknown.
    var leader: UInt64 = 0
    var log: RaftLog<Store>
    var membership: Membership
    var random: SeededRandom

    /// Ticks since the election timer was reset; on a leader, since the last quorum check.
    var electionElapsed = 0
    var heartbeatElapsed = 0
    /// The randomized election timeout in ticks, redrawn at each role change (paper §5.2).
    var electionTimeout = 0
    /// Whether the leader was reported unreachable since its last message.
    var suspectsLeader = false
    /// Whether the previous `catchUp` was late, in which case the next one grants no grace period.
    var wasLate = false
    var votes: [(id: UInt64, granted: Bool)] = []
    /// Events that the caller has not taken yet.
    var electionEvents: [ElectionEvent] = []

    /// On a leader, the highest index that may hold an unapplied configuration change (etcd's
    /// `pendingConfIndex`).
    ///
    /// No other change is appended until it is applied: two concurrent changes could produce
    /// disjoint majorities.
    var pendingChange: UInt64 = 0
    /// The target of the leadership transfer in progress, or 0.
    var transferTarget: UInt64 = 0
    /// Payload bytes that this leader has appended and no `Ready` has yet returned as committed.
    var uncommittedBytes = 0
    /// Whether followers have to be sent entries or a commit index at the next `ready`.
    var mustSendAppends = false
    var reads: ReadQueue
    /// Whether the leader is known to have every locally committed entry.
    ///
    /// Until then, its read indices cannot be trusted to refer to this log.
    var isAligned = false
    /// Set when this log is found to contradict the leader's; the member must then stop.
    var divergence: Divergence?

    var messages: [Message] = []
    /// Messages to send only after the next write is durable, like etcd's `msgsAfterAppend`.
    var promises: [Message] = []
    /// The term of this member's vote for itself that the next write must persist, or 0.
    var candidacy: UInt64 = 0
    var writesTaken: UInt64 = 0
    var reportedHardState: HardState
    var reportedSoftState: SoftState

    init(
        options: RawNodeOptions,
        store: Store,
        hardState: HardState = HardState(),
        confState: ConfState
    ) {
        if let problem = options.validate() { preconditionFailure(problem) }
        self.options = options
        self.id = options.id
        // Members that were given the same seed must not time out together.
        var random = SeededRandom(seed: options.seed ^ (options.id &* 0x9E37_79B9_7F4A_7C15))
        self.reads = ReadQueue(firstID: random.next())
        self.random = random
        self.log = RaftLog(store: store, committed: hardState.commit, applied: options.applied)
        self.term = hardState.term
        self.vote = hardState.vote
        let inflights = Inflights(
            countMax: options.inflightCountMax,
            bytesMax: options.inflightBytesMax
        )
        self.membership = Membership(inflights: inflights)
        self.membership.restore(confState, next: self.log.lastIndex + 1)
        self.reportedHardState = hardState
        self.reportedSoftState = SoftState(leader: 0, role: .follower)
        // A torn write can persist entries without their hard state. Adopting their term is safe:
        // no vote is sent in a term before that term is durable.
        self.becomeFollower(term: max(self.term, self.log.lastTerm), leader: 0)
        self.commitEarlierChanges()
    }

    /// The latest applied configuration.
    var configuration: Configuration { self.membership.configuration }
    /// Each member's replication progress; meaningful only on a leader.
    var progress: [Progress] { self.membership.progress }
    var commitIndex: UInt64 { self.log.committed }
    var appliedIndex: UInt64 { self.log.applied }
    var firstIndex: UInt64 { self.log.firstIndex }
    /// The last entry of the log, durable or not.
    var lastIndex: UInt64 { self.log.lastIndex }
    var stableIndex: UInt64 { self.log.stableIndex }
    /// The term of an entry, nil when it was compacted or does not exist.
    func term(at index: UInt64) -> UInt64? { self.log.term(at: index) }

    var hardState: HardState {
        #if PlantedBugs
        if PlantedBug.voteNotPersisted.isAlive {
            return HardState(term: self.term, commit: self.log.committed)
        }
        #endif
        return HardState(term: self.term, vote: self.vote, commit: self.log.committed)
    }

    var isVoter: Bool { self.configuration.isVoter(self.id) }

    /// Whether this member may campaign: it is a voter and has no pending snapshot.
    var isPromotable: Bool {
        guard let place = self.membership.place(of: self.id) else { return false }
        return !self.membership.progress[place].isLearner && self.log.unstable.snapshot == nil
    }

    mutating func tick() {
        self.electionElapsed += 1
        guard self.role == .leader else {
            // Reset the timer only if a campaign starts: a reset would renew the lease of the
            // silent leader.
            guard self.electionElapsed.isMultiple(of: self.electionTimeout) else { return }
            self.campaign(self.suspectsLeader ? .leaderUnreachable : .timeout)
            if self.role == .follower { self.announceCommit() }
            return
        }
        self.heartbeatElapsed += 1
        if self.electionElapsed >= self.options.electionTicks {
            self.electionElapsed = 0
            if self.options.checkQuorum { self.stepDownUnlessHeard() }
            // Abort a leadership transfer: the target may be down (thesis §3.10). Catching up and
            // the election each get an election timeout, so writes can be blocked for nearly two.
            self.transferTarget = 0
        }
        if self.role == .leader, self.heartbeatElapsed >= self.options.heartbeatTicks {
            self.heartbeatElapsed = 0
            self.broadcastHeartbeat()
        }
    }

    /// Advances the logical clock by the ticks elapsed since the last call.
    ///
    /// A call that is over a heartbeat interval late means that this process was paused, as by
    /// SIGSTOP or CPU starvation, so the peers' silence proves nothing. They get a grace period of
    /// two heartbeat intervals before this member campaigns or steps down. That is safe: a deposed
    /// leader learns the new term from their responses, and cannot commit or confirm a read without
    /// a quorum. Lease-based reads need no quorum, so in that mode there is no grace period.
    mutating func catchUp(ticks: Int) {
        let late = ticks - self.ticksUntilDue
        let isLate = late > self.options.heartbeatTicks && self.options.readMode == .quorum
        // Ticks beyond a few election timeouts add no information. Never grant two grace periods in
        // a row, or a member that is always late would never campaign.
        let ticks = min(ticks, 4 * self.options.electionTicks)
        guard isLate, !self.wasLate else {
            self.wasLate = isLate
            for _ in 0..<ticks { self.tick() }
            return
        }
        self.wasLate = true
        let timeout = self.role == .leader ? self.options.electionTicks : self.electionTimeout
        let patience = max(0, timeout - 2 * self.options.heartbeatTicks - 1)
        self.electionElapsed = min(self.electionElapsed + ticks, patience)
        self.heartbeatElapsed = self.options.heartbeatTicks
        self.tick()
    }

    /// Ticks until the next heartbeat, election timeout or quorum check; at least 1.
    var ticksUntilDue: Int {
        guard self.role == .leader else {
            return self.electionTimeout - self.electionElapsed % self.electionTimeout
        }
        let quorum = self.options.electionTicks - self.electionElapsed
        return max(1, min(quorum, self.options.heartbeatTicks - self.heartbeatElapsed))
    }

    /// Queues a message; MsgAppResp, MsgVoteResp and MsgVote wait until the next write is durable.
    ///
    /// MsgVote waits because it asserts that the candidate has the log it describes, and campaigns
    /// only once in that term. If it were sent first and the member crashed, the votes could elect
    /// the restarted member without the tail of that log, or elect it twice in one term.
    mutating func send(_ message: consuming Message) {
        message.from = message.from == 0 ? self.id : message.from
        switch message.type {
        case .vote, .voteResp, .preVote, .preVoteResp:
            precondition(message.term != 0, "a message about votes needs a term")
        case .prop, .readIndex: message.term = 0
        default: message.term = self.term
        }
        precondition(message.to != self.id, "a member does not send itself messages")
        #if PlantedBugs
        let isEarly =
            message.type == .voteResp && PlantedBug.voteSentBeforeSync.isAlive
            || message.type == .appResp && PlantedBug.appendAnsweredBeforeSync.isAlive
        if isEarly { return self.messages.append(message) }
        #endif
        switch message.type {
        case .appResp, .voteResp, .vote: self.promises.append(message)
        default: self.messages.append(message)
        }
    }
}
