import Access
import EtcdAPI

/// A request that waits to be served locally, usually for a ReadIndex round.
struct PendingRead {
    enum Kind {
        case range(RangeRequest)
        case txn(TxnRequest)
        case memberList
        case barrier
        /// Validated against linearizable state, and then proposed if it changes anything.
        case downgrade(DowngradeWish)
        case accounts(AccountsRequest)
        /// A write that failed the local permission check, to be rechecked in case the auth store
        /// was stale.
        case doubted(InternalRaftRequest.Request)
        case keepAlive(Int64)
        case timeToLive(LeaseTimeToLiveRequest)
        /// An internal request to confirm that this member is still the leader.
        case leadership
    }

    /// The request's token; nil for an internal request.
    var token: UInt64?
    /// The tick at which the request times out.
    var deadline: UInt64
    /// The tick at which the request arrived.
    var start: UInt64
    var kind: Kind
    var caller = Caller.nobody

    var needsLeader: Bool {
        switch self.kind {
        case .keepAlive, .timeToLive: true
        default: false
        }
    }

    /// Whether etcd proposes this request directly, so that it must fail with a write's errors.
    var isProposalInEtcd: Bool {
        switch self.kind {
        case .accounts, .doubted: true
        default: false
        }
    }

    /// Whether the response can be as large as the store.
    var mayBeLong: Bool {
        switch self.kind {
        case .range, .txn: true
        default: false
        }
    }
}

/// The linearizable reads of a member, batched as in etcd's `linearizableReadLoop`.
struct PendingReads {
    /// Reads that wait for the next ReadIndex request to be sent.
    var next: [PendingRead] = []
    /// Reads that wait for the answer to a ReadIndex request.
    var round = ReadRound()
    /// Confirmed reads that wait for the applied index to reach their read index, oldest first.
    var confirmed: [(index: UInt64, reads: [PendingRead])] = []
    /// Reads that are ready but did not fit into one `flush`, oldest first.
    var postponed: [PendingRead] = []
    /// Requests that only a leader can answer, while none is known.
    var leaderless: [PendingRead] = []
    /// Keep-alives for leases that are being revoked, which wait for the revocation's outcome.
    var ending: [PendingRead] = []

    /// Whether any request is pending, at any stage.
    var isWaiting: Bool {
        self.round.isRunning || !self.next.isEmpty || !self.leaderless.isEmpty
            || !self.confirmed.isEmpty || !self.ending.isEmpty || !self.postponed.isEmpty
    }

    mutating func takeNext() -> [PendingRead] {
        var taken: [PendingRead] = []
        swap(&taken, &self.next)
        return taken
    }

    mutating func takeEnding() -> [PendingRead] {
        var taken: [PendingRead] = []
        swap(&taken, &self.ending)
        return taken
    }

    /// The leases whose keep-alives wait for a ReadIndex round or for the applied index.
    var renewedLeases: [Int64] {
        (self.next + self.round.reads + self.confirmed.flatMap(\.reads)).compactMap { read in
            if case .keepAlive(let lease) = read.kind { lease } else { nil }
        }
    }

    /// Removes and returns the lease requests that wait for the next round or for the applied
    /// index.
    mutating func takeLeaseRequests() -> [PendingRead] {
        var taken: [PendingRead] = []
        for place in self.confirmed.indices {
            Self.move(from: &self.confirmed[place].reads, to: &taken, where: \.needsLeader)
        }
        Self.move(from: &self.next, to: &taken, where: \.needsLeader)
        return taken
    }

    /// Removes and returns the selected requests that have not been sent to any leader.
    mutating func takeUnasked(where isSelected: (UInt64) -> Bool) -> [PendingRead] {
        var taken: [PendingRead] = []
        Self.move(from: &self.next, to: &taken) { $0.token.map(isSelected) ?? false }
        Self.move(from: &self.leaderless, to: &taken) { $0.token.map(isSelected) ?? false }
        return taken
    }

    mutating func takeExpired(_ now: UInt64) -> [PendingRead] {
        var expired: [PendingRead] = []
        Self.takeExpired(now, &self.next, &expired)
        expired += self.round.takeReads { $0.deadline <= now }
        Self.takeExpired(now, &self.leaderless, &expired)
        Self.takeExpired(now, &self.ending, &expired)
        Self.takeExpired(now, &self.postponed, &expired)
        for place in self.confirmed.indices {
            Self.takeExpired(now, &self.confirmed[place].reads, &expired)
        }
        return expired
    }

    private static func takeExpired(
        _ now: UInt64,
        _ reads: inout [PendingRead],
        _ expired: inout [PendingRead]
    ) {
        Self.move(from: &reads, to: &expired) { $0.deadline <= now }
    }

    static func move(
        from reads: inout [PendingRead],
        to taken: inout [PendingRead],
        where isTaken: (PendingRead) -> Bool
    ) {
        guard reads.contains(where: isTaken) else { return }
        taken += reads.filter(isTaken)
        reads.removeAll(where: isTaken)
    }

    mutating func takeAll() -> [PendingRead] {
        let all =
            self.next + self.round.reads + self.leaderless + self.ending + self.postponed
            + self.confirmed.flatMap(\.reads)
        self = PendingReads()
        return all
    }

    mutating func cancel(_ token: UInt64) {
        self.next.removeAll { $0.token == token }
        _ = self.round.takeReads { $0.token == token }
        self.leaderless.removeAll { $0.token == token }
        self.ending.removeAll { $0.token == token }
        self.postponed.removeAll { $0.token == token }
        for place in self.confirmed.indices {
            self.confirmed[place].reads.removeAll { $0.token == token }
        }
    }
}
