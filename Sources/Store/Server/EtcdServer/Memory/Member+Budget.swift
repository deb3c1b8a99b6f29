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
    /// The defragmentations that wait for a compaction, oldest first.
    var defragmentations: [WaitingDefragmentation] = []
    /// How many ended responses the log has told of, and when it may tell of more.
    var loggedCount = 0
    var nextLogAt = NIODeadline.distantPast
}

struct WaitingDefragmentation {
    let since: Int64
    /// The compact revision when it was asked for.
    ///
    /// It does not wait for later compactions.
    let revision: Int64
    let isWanted: () -> Bool
    let resume: () -> Void
}

/// Keeps responses within the `ResponseBudget`, and slow clients from holding up the member.
extension Member {
    private static let checkInterval: TimeAmount = .milliseconds(100)
    /// How many nanoseconds slow clients may delay a compaction, and the installation of a snapshot.
    private static let compactionDelayMax: Int64 = 30_000_000_000
    private static let installationDelayMax: Int64 = 5_000_000_000
    /// The same for a defragmentation, whose caller may wait only for etcdctl's default of 5 s.
    private static let defragmentationDelayMax: Int64 = 500_000_000

    /// What becomes of a response whose size is known.
    enum Admission {
        case uncounted
        case admitted(ResponseShare)
        /// The room that a write has reserved, which its port gets with the response.
        case write(ResponseShare)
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
        guard bytes > ResponseBudget.smallBytesMax else {
            return self.core.request(token, request, by: call.caller)
        }
        let account = ResponseAccount(writeReturning: bytes, of: call.client)
        guard let share = self.budget.admit(bytes, to: account) else {
            return self.wait(for: bytes, in: account, request, of: call, token)
        }
        self.request(request, of: call, token, with: share)
    }

    /// Finds room for a response that has been built, and gives a read's port the share.
    func findRoom(for token: UInt64, bytes: Int, as kind: ResponseAccount.Kind) -> Admission {
        guard let reservation = self.pending.takeReservation(token),
            case .call(let call)? = self.pending.waiter(token)
        else { return .uncounted }
        let account = ResponseAccount(kind, of: call.client)
        guard let share = reservation.share ?? self.budget.admit(bytes, to: account) else {
            if self.takeLongAnswer(token) != nil { self.core.cancel(token) }
            self.wait(for: bytes, in: account, reservation.request.afterReadIndex, of: call, token)
            return .postponed
        }
        self.budget.resize(share, to: bytes)
        guard reservation.request.readsKeys else { return .write(share) }
        call.responder.hold(share)
        return .admitted(share)
    }

    private func wait(
        for bytes: Int,
        in account: ResponseAccount,
        _ request: ReplicaRequest,
        of call: Call,
        _ token: UInt64
    ) {
        guard call.responder.isOpen else { return self.giveUp(token) }
        call.responder.onCancel(on: self.loop) { self.giveUp(token) }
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
            self.budget.endStalledResponses(at: MonotonicClock.now())
            self.logEndedResponses()
            self.resumeDefragmentations()
            self.limitDelayByClients()
            self.scheduleSlowClientCheck()
        }
    }

    private func logEndedResponses() {
        let count = self.budget.endedCount - self.slowClients.loggedCount
        guard count > 0, .now() >= self.slowClients.nextLogAt else { return }
        self.slowClients.loggedCount = self.budget.endedCount
        self.slowClients.nextLogAt = .now() + .seconds(10)
        self.logger.warn(
            "ended stalled responses, because the memory for them is short",
            .number("responses since the last line", count),
            .number("budget-bytes", self.budget.bytesMax)
        )
    }

    /// Calls `resume` when the rows that are compacted by now are deleted, or when that is no longer wanted.
    ///
    /// Neither pauses, nor clients, nor later compactions delay it.
    func awaitCompaction(while isWanted: @escaping () -> Bool, then resume: @escaping () -> Void) {
        let waiting = WaitingDefragmentation(
            since: MonotonicClock.now(),
            revision: self.core.keyspace.compactRevision,
            isWanted: isWanted,
            resume: resume
        )
        self.slowClients.defragmentations.append(waiting)
        self.resumeDefragmentations()
        self.scheduleTurn()
    }

    /// Called in each turn.
    func resumeDefragmentations() {
        guard !self.slowClients.defragmentations.isEmpty else { return }
        let keyspace = self.core.keyspace
        for waiting in exchange(&self.slowClients.defragmentations, with: []) {
            if keyspace.hasPurged(waiting.revision) || self.core.isStopped || !waiting.isWanted() {
                waiting.resume()
            } else {
                self.slowClients.defragmentations.append(waiting)
            }
        }
        keyspace.isCompactionUrgent = !self.slowClients.defragmentations.isEmpty
    }

    /// Gives up the reads and watches that a compaction or a received snapshot waits for, once they have
    /// stalled or the longest delay is over.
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
        let defragmentationDelay = now - (self.slowClients.defragmentations.first?.since ?? now)
        let isOverdue =
            now - since >= delayMax || defragmentationDelay >= Self.defragmentationDelayMax
        for token in self.core.delayingAnswers
        where isOverdue || self.longAnswers[token]?.share?.isStalled == true {
            self.giveUp(token, .unreadResponse)
        }
        if isOverdue { self.core.keyspace.stopWaitingForWatchers() }
        for number in self.core.keyspace.streamsDelayingCompaction
        where self.watchStreams[number]?.isStalled == true {
            self.core.blockStream(number, true, delaysCompaction: false)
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
