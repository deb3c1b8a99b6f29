import EtcdAPI
import GRPCTransport
import MVCC
import NIOCore
import Platform
import ReplicaCore

/// What the member remembers between its checks of slow clients.
struct SlowClientCheck {
    var isScheduled = false
    /// Since when a compaction or a received snapshot has been waiting for clients.
    var delayedSince: Int64?
    /// The rows that compactions had examined at the last check.
    var examinedRows = 0
    /// How many ended reads the log has told of, and when it may tell of more.
    var loggedCount = 0
    var nextLogAt = NIODeadline.distantPast
}

/// Keeps responses within the `ResponseBudget`, and slow clients from holding up the member.
extension Member {
    private static let checkInterval: TimeAmount = .milliseconds(100)
    /// How many nanoseconds slow clients may delay a compaction, and the installation of a snapshot.
    private static let compactionDelayMax: Int64 = 30_000_000_000
    private static let installationDelayMax: Int64 = 5_000_000_000

    /// What becomes of a response whose size is known.
    enum Admission {
        case uncounted
        case admitted(ResponseShare)
        /// The response must be dropped. The read is served again when it has room.
        case postponed
    }

    /// Passes a call's request to the core.
    ///
    /// A write that would return much first waits for room, because
    /// its response cannot be dropped.
    func request(_ request: ReplicaRequest, of call: Call, _ token: UInt64) {
        if request.readsKeys {
            self.pending.reserve(token, PendingCalls.Reservation(request: request))
            return self.core.request(token, request, by: call.caller)
        }
        let bytes = self.core.returnedBytes(of: request)
        guard bytes > ResponseLedger.smallBytesMax else {
            return self.core.request(token, request, by: call.caller)
        }
        let account = ResponseLedger.Account(.write, of: call.client)
        guard let share = self.budget.admit(bytes, to: account) else {
            return self.wait(for: bytes, in: account, request, of: call, token)
        }
        self.request(request, of: call, token, with: share)
    }

    /// Finds room for a response that has been built, and gives its port the share.
    func findRoom(for token: UInt64, bytes: Int, as kind: ResponseLedger.Kind) -> Admission {
        guard let reservation = self.pending.takeReservation(token),
            case .call(let call)? = self.pending.waiter(token)
        else { return .uncounted }
        let account = ResponseLedger.Account(kind, of: call.client)
        guard let share = reservation.share ?? self.budget.admit(bytes, to: account) else {
            if self.takeLongAnswer(token) != nil { self.core.cancel(token) }
            self.wait(for: bytes, in: account, reservation.request.afterReadIndex, of: call, token)
            return .postponed
        }
        self.budget.resize(share, to: bytes)
        call.way.hold(share)
        return .admitted(share)
    }

    private func wait(
        for bytes: Int,
        in account: ResponseLedger.Account,
        _ request: ReplicaRequest,
        of call: Call,
        _ token: UInt64
    ) {
        guard call.way.isOpen else { return self.giveUp(token) }
        call.way.onCancel(on: self.loop) { self.giveUp(token) }
        self.budget.wait(for: bytes, in: account) {
            self.pending.waiter(token) != nil
        } then: { share in
            self.beginTurn()
            self.request(request, of: call, token, with: share)
            self.scheduleTurn()
        }
    }

    private func request(
        _ request: ReplicaRequest,
        of call: Call,
        _ token: UInt64,
        with share: ResponseShare
    ) {
        self.pending.reserve(token, PendingCalls.Reservation(request: request, share: share))
        self.core.request(token, request, by: call.caller)
    }

    func followFreeMemory() {
        let bound = NIOLoopBound(self, eventLoop: self.loop)
        MemoryMonitor.start { freeBytes in
            bound.eventLoop.execute {
                bound.value.budget.follow(freeBytes: freeBytes)
                bound.value.scheduleSlowClientCheck()
            }
        }
    }

    /// Called in each turn.
    func scheduleSlowClientCheck() {
        let mayBeDelayed = self.core.keyspace.isCompacting || self.core.isInstallingSnapshot
        guard !self.slowClients.isScheduled, mayBeDelayed || self.budget.isContended else { return }
        self.slowClients.isScheduled = true
        self.loop.assumeIsolated().scheduleTask(in: Self.checkInterval) {
            self.slowClients.isScheduled = false
            self.budget.endStalledReads(at: MonotonicClock.now())
            self.logEndedReads()
            self.limitDelayByClients()
            self.scheduleSlowClientCheck()
        }
    }

    private func logEndedReads() {
        let count = self.budget.endedCount - self.slowClients.loggedCount
        guard count > 0, .now() >= self.slowClients.nextLogAt else { return }
        self.slowClients.loggedCount = self.budget.endedCount
        self.slowClients.nextLogAt = .now() + .seconds(10)
        self.logger.warn(
            "ended stalled reads, because the memory for responses is short",
            .number("reads since the last line", count),
            .number("budget-bytes", self.budget.ledger.bytesMax)
        )
    }

    /// Gets the reads and watches out of the way of a compaction or a received snapshot.
    ///
    /// What they still need is buffered if there is room. Otherwise they go on while they make progress,
    /// but not beyond the longest delay.
    private func limitDelayByClients() {
        let isWaiting = self.core.isWaitingForClients
        let examinedRows = self.core.keyspace.counts.examinedRows
        let hasAdvanced = examinedRows != self.slowClients.examinedRows
        self.slowClients.examinedRows = examinedRows
        if hasAdvanced || !isWaiting { self.slowClients.delayedSince = nil }
        guard isWaiting else { return }
        let now = MonotonicClock.now()
        let since = self.slowClients.delayedSince ?? now
        self.slowClients.delayedSince = since
        let delayMax =
            self.core.isInstallingSnapshot ? Self.installationDelayMax : Self.compactionDelayMax
        let isOverdue = now - since >= delayMax
        for token in self.core.delayingAnswers { self.hurry(answer: token, isOverdue: isOverdue) }
        for number in self.core.keyspace.streamsDelayingCompaction {
            self.watchStreams[number]?.hurry(isOverdue: isOverdue)
        }
        self.scheduleTurn()
    }
}

extension ReplicaRequest {
    /// Whether it is a range or a read-only transaction, whose response can be dropped and built again.
    fileprivate var readsKeys: Bool {
        switch self {
        case .range: true
        case .txn(let txn): txn.onlyReads
        default: false
        }
    }

    /// The same read without another ReadIndex round: the member's state only gets newer than the first one.
    fileprivate var afterReadIndex: ReplicaRequest {
        switch self {
        case .range(var range):
            range.serializable = true
            return .range(range)
        case .txn(let txn): return .txn(txn.withSerializableRanges)
        default: return self
        }
    }
}
