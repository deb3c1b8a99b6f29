import Histories

/// The events of one lease, as the requests and responses of a history show them.
struct LeaseTimeline: Sendable {
    /// A moment from which a lease had a time to live.
    struct Renewal: Sendable {
        var operation: OperationID
        var call: Int64
        /// Seconds.
        var ttl: Int64
        var isGrant: Bool

        /// The earliest expiry that it allows.
        func end(_ options: LeaseOptions) -> Int64 {
            options.earliestExpiry(ofRenewalAt: self.call, ttl: self.ttl)
        }
    }

    /// An answer that shows a key attached to the lease.
    struct Sight: Sendable {
        var operation: OperationID
        var key: Symbol
        var modRevision: Int64
    }

    let lease: Int64
    /// The acknowledged grant and keep-alives.
    var renewals: [Renewal] = []
    /// The revocations that were done, or may have been.
    var revocations: [OperationID] = []
    /// Answers that say that it is gone: revocations, keep-alives, refused puts.
    var farewells: [OperationID] = []
    /// The TTL queries that found it, and those that did not; both may be stale.
    var queries: (found: [OperationID], missed: [OperationID]) = ([], [])
    /// The answered writes that attached a key to it.
    var attachments: [OperationID] = []
    /// Current, linearizable answers that show a key attached to it.
    var sights: [Sight] = []
    /// How many answers this rests on.
    var answers = 0

    /// All leases that somebody was answered about, in order of the first answer.
    static func all(of history: History) -> [LeaseTimeline] {
        var timelines: [LeaseTimeline] = []
        var positions: [Int64: Int] = [:]
        func with(_ lease: Int64, _ body: (inout LeaseTimeline) -> Void) {
            if lease == 0 { return }
            let position = positions[lease] ?? timelines.count
            if position == timelines.count {
                timelines.append(LeaseTimeline(lease: lease))
                positions[lease] = position
            }
            timelines[position].answers += 1
            body(&timelines[position])
        }
        let notFound = Set(history.rejections.filter { $0.error == .leaseNotFound }.map(\.id))
        for (id, operation) in history.operations.enumerated() {
            if notFound.contains(id) {
                let leases = history.requestedLeases(of: operation)
                guard leases.count == 1, let lease = leases.first else { continue }
                let isQuery = history.leaseCall(of: operation)?.request.action == .timeToLive
                with(lease) { isQuery ? $0.queries.missed.append(id) : $0.farewells.append(id) }
            } else if let call = history.leaseCall(of: operation) {
                let lease = call.answer.map { $0.id == 0 ? call.request.id : $0.id }
                with(lease ?? call.request.id) { $0.note(id, operation, call) }
            } else if operation.isEvidence {
                for position in Classification.branch(operation) {
                    guard case .put(_, _, let lease, _) = history.steps[position] else { continue }
                    with(lease) { $0.attachments.append(id) }
                }
                for sight in Self.sights(id, operation, history) {
                    with(sight.lease) { $0.sights.append(sight.sight) }
                }
            }
        }
        return timelines
    }

    private init(lease: Int64) {
        self.lease = lease
    }

    private mutating func note(_ id: OperationID, _ operation: Operation, _ call: LeaseCall) {
        switch call.request.action {
        case .list: return
        case .timeToLive:
            guard operation.outcome == .ok, let answer = call.answer else { return }
            if answer.isNotFound {
                self.queries.missed.append(id)
            } else {
                self.queries.found.append(id)
            }
        case .revoke:
            if operation.outcome == .fail { return }
            self.revocations.append(id)
            if operation.outcome == .ok { self.farewells.append(id) }
        case .grant, .keepAlive:
            guard operation.outcome == .ok, let answer = call.answer else { return }
            let isGrant = call.request.action == .grant
            if answer.ttl > 0 {
                self.renewals.append(
                    Renewal(
                        operation: id,
                        call: operation.call,
                        ttl: answer.ttl,
                        isGrant: isGrant
                    )
                )
            } else if !isGrant {
                self.farewells.append(id)
            }
        }
    }

    /// The keys with leases that an answer shows as they were when it was given.
    private static func sights(
        _ id: OperationID,
        _ operation: Operation,
        _ history: History
    ) -> [(lease: Int64, sight: Sight)] {
        if operation.isSerializable { return [] }
        var sights: [(lease: Int64, sight: Sight)] = []
        let branch = Classification.branch(operation)
        for (offset, position) in operation.results.enumerated() where offset < branch.count {
            if case .range(let range) = history.steps[branch.lowerBound + offset],
                range.revision > 0
            {
                continue
            }
            for keyValue in history.keyValues[history.results[position].keyValues]
            where keyValue.lease != 0 {
                let sight = Sight(
                    operation: id,
                    key: keyValue.key,
                    modRevision: keyValue.modRevision
                )
                sights.append((keyValue.lease, sight))
            }
        }
        return sights
    }
}

/// When leases deleted their keys, as far as that is known.
struct LeaseEndings: Sendable {
    struct Ending: Sendable {
        /// The revision that deleted its keys.
        var revision: Int64
        /// When somebody had been told of that revision, or of a later one.
        var shown: Int64
        /// The operation or the message of a watch that told.
        var operation: OperationID?
        var message: Int?
        /// Another revision at which keys of it were deleted, told by a watch.
        var other: (revision: Int64, message: Int)?
    }

    private var endings: [Int64: Ending] = [:]

    init(of history: History, _ order: RevisionOrder?) {
        let shows = Shows(of: history)
        if let order {
            for revision in order.endedLeases.keys.sorted() {
                guard let lease = order.endedLeases[revision],
                    order.changes(at: revision).contains(where: \.isCertain)
                else { continue }
                self.endings[lease] = shows.ending(at: Int64(revision))
            }
        }
        self.addTold(history, shows)
    }

    /// When a lease deleted its keys; nil when that is not known, or it had none.
    func ending(of lease: Int64) -> Ending? { self.endings[lease] }

    /// Adds what watches told of keys that nothing but one lease's end can have deleted.
    private mutating func addTold(_ history: History, _ shows: Shows) {
        let owners = Self.owners(of: history)
        if owners.isEmpty { return }
        for (message, batch) in history.watchBatches.enumerated() {
            for event in history.watchEvents[batch.events] where event.isDelete {
                guard let lease = owners[event.keyValue.key] else { continue }
                let revision = event.keyValue.modRevision
                if let known = self.endings[lease] {
                    if known.revision != revision, known.other == nil {
                        self.endings[lease]?.other = (revision, message)
                    }
                } else {
                    self.endings[lease] = shows.ending(at: revision)
                }
            }
        }
    }

    /// The keys that only one lease was ever given, and that nobody else may have deleted.
    private static func owners(of history: History) -> [Symbol: Int64] {
        var owners: [Symbol: Int64] = [:]
        var deleted: [(first: [UInt8], end: [UInt8])] = []
        var deletedKeys = Set<Symbol>()
        for operation in history.operations where operation.outcome != .fail {
            for position in [operation.success, operation.failure].joined() {
                switch history.steps[position] {
                case .range: continue
                case .put(let key, _, let lease, _):
                    owners[key] = owners[key, default: lease] == lease ? lease : 0
                case .delete(let key, nil, _): deletedKeys.insert(key)
                case .delete(let key, .some(let end), _):
                    deleted.append((history.symbols.bytes(of: key), history.symbols.bytes(of: end)))
                }
            }
        }
        return owners.filter { key, lease in
            let bytes = history.symbols.bytes(of: key)
            return lease != 0 && !deletedKeys.contains(key)
                && !deleted.contains { range in
                    !bytes.lexicographicallyPrecedes(range.first)
                        && (range.end == [0] || bytes.lexicographicallyPrecedes(range.end))
                }
        }
    }
}

/// Who first showed that a revision had been made, a request's answer or a watch.
private struct Shows {
    private struct Show {
        var revision: Int64
        var time: Int64
        var operation: OperationID?
        var message: Int?
    }

    /// In order of revision, and of time: what a later entry shows, no earlier one had shown before.
    private var shows: [Show] = []

    init(of history: History) {
        var all: [Show] = []
        for (id, operation) in history.operations.enumerated() where operation.isEvidence {
            all.append(Show(revision: operation.revision, time: operation.ret, operation: id))
        }
        for (position, batch) in history.watchBatches.enumerated() {
            for event in history.watchEvents[batch.events] {
                all.append(
                    Show(
                        revision: event.keyValue.modRevision,
                        time: batch.time,
                        message: position
                    )
                )
            }
        }
        all.sort { ($0.time, $0.revision) < ($1.time, $1.revision) }
        for show in all where show.revision > self.shows.last?.revision ?? 0 {
            self.shows.append(show)
        }
    }

    func ending(at revision: Int64) -> LeaseEndings.Ending? {
        var low = 0
        var high = self.shows.count
        while low < high {
            let middle = (low + high) / 2
            if self.shows[middle].revision < revision { low = middle + 1 } else { high = middle }
        }
        guard low < self.shows.count else { return nil }
        let show = self.shows[low]
        return LeaseEndings.Ending(
            revision: revision,
            shown: show.time,
            operation: show.operation,
            message: show.message
        )
    }
}
