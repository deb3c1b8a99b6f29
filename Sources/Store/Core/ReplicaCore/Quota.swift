import EtcdAPI

/// How much room etcd reckons for a request.
enum Quota {
    /// What a row takes besides key and value, in bytes.
    private static let rowBytes = 256
    private static let leaseBytes = 64

    /// The bytes that a request may take; 0 when it takes none.
    ///
    /// Of a transaction the larger branch counts. etcd looks into transactions within transactions since
    /// 3.6, and passed them over before: `isDeep` says which.
    static func cost(_ request: InternalRaftRequest.Request, isDeep: Bool) -> Int {
        switch request {
        case .put(let put): self.cost(put)
        case .txn(let txn): self.cost(txn, isDeep)
        case .leaseGrant: self.leaseBytes
        default: 0
        }
    }

    private static func cost(_ txn: TxnRequest, _ isDeep: Bool) -> Int {
        max(self.cost(txn.success, isDeep), self.cost(txn.failure, isDeep))
    }

    private static func cost(_ put: PutRequest) -> Int {
        self.rowBytes + put.key.count + put.value.count
    }

    private static func cost(_ operations: [RequestOp], _ isDeep: Bool) -> Int {
        operations.reduce(0) { sum, operation in
            switch operation.request {
            case .requestPut(let put)?: sum + self.cost(put)
            case .requestTxn(let txn)? where isDeep: sum + self.cost(txn, isDeep)
            default: sum
            }
        }
    }
}

extension ReplicaCore {
    /// Whether the database has room for a request, as the version shown reckons it.
    func hasRoom(for request: InternalRaftRequest.Request) -> Bool {
        guard self.options.quotaBytes > 0 else { return true }
        let cost = Quota.cost(request, isDeep: self.options.answersAs36)
        return cost == 0 || self.commits.size.all + cost < self.options.quotaBytes
    }

    /// Whether an alarm forbids a committed request: the same on every member, whatever it shows.
    ///
    /// Transactions within transactions are passed over here: releases that know no deeper rule apply the
    /// same entries, and must come to the same rows.
    func isForbidden(_ request: InternalRaftRequest.Request) -> Bool {
        self.cluster.hasAlarm(.noSpace) && Quota.cost(request, isDeep: false) > 0
    }

    /// Whether an alarm forbids a request that would pass once it is committed: it must not be proposed.
    func isForbiddenBeforehand(_ request: InternalRaftRequest.Request) -> Bool {
        guard self.options.answersAs36, self.cluster.hasAlarm(.noSpace) else { return false }
        return Quota.cost(request, isDeep: true) > 0 && !self.isForbidden(request)
    }

    /// Has the database committed when the quota may be reached: only then its size is known.
    func commitIfNearQuota() {
        // Rows take more room than their entries do, in pages that are not full.
        let reckoned = self.commits.size.all + 2 * self.commits.bytes
        if self.options.quotaBytes > 0, reckoned >= self.options.quotaBytes {
            self.commits.isWanted = true
        }
    }

    /// Raises the alarm when this member has no room for what was applied; that stays applied.
    func raiseAlarmIfFull(_ request: InternalRaftRequest.Request) {
        guard self.options.quotaBytes > 0, self.commits.size.all * 2 >= self.options.quotaBytes
        else {
            return
        }
        if !self.hasRoom(for: request) { self.raiseAlarm() }
    }

    /// Proposes that this member is out of space, once.
    func raiseAlarm() {
        let isRaised = self.cluster.alarms.contains {
            $0.type == .noSpace && $0.memberID == self.id
        }
        guard !isRaised else { return }
        if let since = self.proposals.alarmTick, self.now - since < self.options.requestTicks {
            return
        }
        self.proposals.alarmTick = self.now
        self.proposeOwn(
            .alarm(AlarmRequest(action: .activate, memberID: self.id, alarm: .noSpace))
        )
    }
}
