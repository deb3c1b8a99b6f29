import Checkers
import Histories
import LabEvents
import Timelines

/// One epoch as a history of its own, which starts with an empty store as the checkers require.
///
/// It has the operations that the backups leading to the epoch contain, then the epoch's own. Every
/// other operation keeps its position as a failure, so witnesses name the run's real operations.
/// Operations after the real ones stand for the backups and restores.
struct EpochHistory: Sendable {
    private(set) var history: History
    let index: Int
    let map: RevisionMap
    /// The names of the added operations, in order.
    private(set) var addedNames: [String] = []

    /// The backup taken in each epoch that leads to this one.
    let backups: [Int: Backup]
    let run: PlacedHistory

    /// - Parameters:
    ///   - index: An epoch whose initial state is known.
    ///   - run: The whole run.
    ///   - leases: The allowances for the members' clocks.
    init(_ index: Int, of run: PlacedHistory, leases: LeaseOptions) {
        let lineage = run.epochs.lineage(of: index)
        self.history = run.history
        self.index = index
        self.run = run
        self.map = RevisionMap(lineage.map(\.origin.restore))
        self.backups = run.backups(leadingTo: index)
        self.history.events.removeAll {
            ![LeaderEvent.eventName, RunPhase.eventName].contains($0.name)
        }
        if Compactions(of: run.history).hasUnrecorded {
            self.history.header.insert(Compactions.automatic, at: 0)
        }
        for id in run.history.operations.indices { self.adjust(id) }
        self.selectWatches()
        for (epoch, origin) in lineage { self.addRestore(origin, at: run.epochs[epoch].start) }
        self.restartLeases(leases)
        self.map.apply(to: &self.history)
    }

    private mutating func adjust(_ id: OperationID) {
        let operation = self.run.history.operations[id]
        guard operation.call <= self.run.epochs[self.index].end else {
            return self.erase(id, keepsSteps: false)
        }
        guard let epoch = self.run.placement.operations[id] else {
            return self.adjustUnplaced(id, operation)
        }
        if operation.outcome == .fail, self.namesSkippedRevision(operation) {
            self.history.operations[id].error = 0
        }
        guard epoch != self.index else { return }
        // The permissions of an earlier epoch's request were checked in that epoch.
        self.history.operations[id].user = 0
        switch self.backups[epoch]?.content(operation) ?? .excluded {
        case .included: break
        case .excluded: self.erase(id)
        case .unknown: self.forgetOutcome(id)
        }
    }

    /// Without the skipped revisions, a correct error for such a request would look wrong.
    private func namesSkippedRevision(_ operation: Operation) -> Bool {
        self.run.history.requestedRevisions(of: operation).contains {
            self.map.skips(from: $0, through: $0 &+ 1)
        }
    }

    /// A request of unknown outcome may take effect in any epoch after its call, but only once.
    private mutating func adjustUnplaced(_ id: OperationID, _ operation: Operation) {
        if operation.outcome == .fail, operation.kind == .transaction { return self.erase(id) }
        guard operation.outcome == .info else { return self.forgetOutcome(id) }
        guard let (epoch, revision) = self.run.observed[id], epoch < self.index else { return }
        if revision > self.backups[epoch]?.revision ?? 0 { self.erase(id) }
    }

    /// Makes an operation a failure that is evidence of nothing.
    private mutating func erase(_ id: OperationID, keepsSteps: Bool = true) {
        self.forgetOutcome(id)
        var operation = self.history.operations[id]
        operation.outcome = .fail
        operation.ret = operation.call
        operation.kind = .transaction
        operation.argument = 0
        if !keepsSteps { (operation.success, operation.failure) = (0..<0, 0..<0) }
        self.history.operations[id] = operation
    }

    private mutating func forgetOutcome(_ id: OperationID) {
        var operation = self.history.operations[id]
        operation.outcome = .info
        operation.ret = .max
        operation.succeeded = true
        operation.results = 0..<0
        (operation.revision, operation.term, operation.error, operation.user) = (0, 0, 0, 0)
        self.history.operations[id] = operation
    }

    private mutating func addRestore(_ origin: Epochs.Origin, at time: Int64) {
        // The backup proves that its epoch reached its revision, like a read.
        let end = self.run.epochs[origin.source].end
        let id = self.history.invoke(
            process: -1,
            member: -1,
            label: 0,
            transaction: Transaction(success: []),
            at: end
        )
        let answer = TransactionAnswer(revision: origin.restore.revision, term: 0, results: [])
        self.history.complete(id, with: answer, at: end)
        self.addedNames.append("the backup")
        guard origin.restore.compacted else { return }
        let revision = origin.restore.startRevision
        _ = self.history.invoke(process: -1, member: -1, label: 0, compactingTo: revision, at: time)
        self.addedNames.append("the restore's compaction")
    }

    /// Gives the leases that were certainly alive in the backup their full TTL again.
    private mutating func restartLeases(_ options: LeaseOptions) {
        let epoch = self.run.epochs[self.index]
        guard let source = epoch.origin?.source, let backup = self.backups[source] else { return }
        var ttls: [Int64: Int64] = [:]
        var aliveUntil: [Int64: Double] = [:]
        for (id, real) in self.run.history.operations.enumerated() where real.call <= epoch.start {
            guard let call = self.run.history.leaseCall(of: real) else { continue }
            let outcome = self.history.operations[id].outcome
            let placed = self.run.placement.operations[id]
            let lease = call.answer.map { $0.id == 0 ? call.request.id : $0.id } ?? call.request.id
            switch call.request.action {
            case .revoke where outcome != .fail: aliveUntil[lease] = -.infinity
            case .grant, .keepAlive:
                guard let ttl = call.answer?.ttl, ttl > 0, placed != self.index else { continue }
                if call.request.action == .grant, outcome == .ok { ttls[lease] = ttl }
                guard placed == source, aliveUntil[lease] != -.infinity else { continue }
                let end = Double(options.earliestExpiry(ofRenewalAt: real.call, ttl: ttl))
                aliveUntil[lease] = max(aliveUntil[lease] ?? end, end)
            case .revoke, .timeToLive, .list: continue
            }
        }
        for (lease, ttl) in ttls.sorted(by: { $0.key < $1.key })
        where aliveUntil[lease] ?? -.infinity > Double(backup.excludedAfter) {
            let request = LeaseRequest(.grant, id: lease, ttl: ttl)
            let time = epoch.start
            let id = self.history.invoke(
                process: -1,
                member: -1,
                label: 0,
                lease: request,
                at: time
            )
            let answer = LeaseAnswer(revision: 0, term: 0, id: lease, ttl: ttl)
            self.history.complete(id, with: answer, at: time)
            self.addedNames.append("the restore")
        }
    }

    /// Keeps the epoch's own watches.
    ///
    /// The events that a backup contains stay as evidence of its
    /// writes, without their watch.
    private mutating func selectWatches() {
        self.history.watches = []
        for stream in self.run.streams { self.selectOpening(of: stream) }
        self.history.watchEvents = []
        for (message, epoch) in self.run.placement.messages.enumerated() {
            var events = self.run.history.watchEvents[self.history.watchBatches[message].events]
            if epoch != self.index {
                let limit = epoch.flatMap { self.backups[$0]?.revision } ?? .min
                events = events.prefix { $0.keyValue.modRevision <= limit }
                self.history.watchBatches[message].watch = -1
                self.history.watchBatches[message].kind = events.isEmpty ? .broken : .events
            }
            let start = self.history.watchEvents.count
            self.history.watchEvents += events
            self.history.watchBatches[message].events = start..<self.history.watchEvents.count
        }
    }

    private mutating func selectOpening(of stream: WatchStream) {
        let placed = self.run.placement.messages
        let own = stream.messages.filter { placed[$0] == self.index }
        guard var opening = stream.opening, let first = own.first else { return }
        // A watch that continues across a restore is checked as one that resumed there.
        for message in stream.messages.prefix(while: { $0 < first }) where placed[message] != nil {
            let batch = self.run.history.watchBatches[message]
            opening.startRevision = self.run.history.resumeRevision(
                after: batch,
                from: opening.startRevision
            )
        }
        self.history.watches.append(opening)
        // Without the skipped revisions, a correct compaction error would look unnecessary.
        for message in own where opening.startRevision > 0 {
            let compacted = self.history.watchBatches[message].compactRevision
            guard opening.startRevision < compacted,
                self.map.skips(from: compacted - 1, through: compacted)
            else { continue }
            self.history.watchBatches[message].compactRevision = 0
        }
    }
}
