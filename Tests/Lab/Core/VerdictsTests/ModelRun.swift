import Histories
import LabEvents
import Verdicts

/// A plain store that responds as etcd does.
///
/// A copy of it is a backup.
struct ModelStore {
    var revision: Int64 = 1
    var compacted: Int64 = 0
    var keys: [Symbol: KeyValue] = [:]
    var events: [WatchEvent] = []
    /// The time at which each lease may expire.
    var leases: [Int64: Int64] = [:]
    /// The acknowledged writes that it contains.
    var acknowledged: Set<OperationID> = []
    /// The restores that led to it: when each happened, and how many events its backup had.
    var restores: [(time: Int64, events: Int)] = []

    /// For each event, the time of the last restore before it.
    ///
    /// It tells a rolled-back deletion from an equal one that reuses its revision.
    var eventEpochs: [Int64] {
        self.events.indices.map { index in self.restores.last { $0.events <= index }?.time ?? 0 }
    }

    func keyValues(at revision: Int64) -> [KeyValue] {
        var keys: [Symbol: KeyValue] = [:]
        for event in self.events where event.keyValue.modRevision <= revision {
            keys[event.keyValue.key] = event.isDelete ? nil : event.keyValue
        }
        return keys.values.sorted { $0.key.index < $1.key.index }
    }

    /// Executes a transaction of one step; nil if the store refuses it.
    mutating func execute(_ request: Transaction) -> TransactionAnswer? {
        let succeeded = request.compares.allSatisfy { comparison in
            let revision = self.keys[comparison.key]?.modRevision ?? 0
            return switch comparison.relation {
            case .equal: revision == comparison.number
            case .notEqual: revision != comparison.number
            case .less: revision < comparison.number
            case .greater: revision > comparison.number
            }
        }
        var results: [TransactionAnswer.Result] = []
        if succeeded {
            guard let result = self.execute(request.success[0]) else { return nil }
            results = [result]
        }
        return TransactionAnswer(
            revision: self.revision,
            term: 2,
            succeeded: succeeded,
            results: results
        )
    }

    mutating func end(lease: Int64) {
        self.leases[lease] = nil
        self.delete(self.keyValues(at: .max).filter { $0.lease == lease })
    }

    private mutating func execute(_ step: Step) -> TransactionAnswer.Result? {
        if case .put(let key, let value, let lease, _) = step {
            guard lease == 0 || self.leases[lease] != nil else { return nil }
            self.revision += 1
            let old = self.keys[key]
            let new = KeyValue(
                key: key,
                value: value,
                createRevision: old?.createRevision ?? self.revision,
                modRevision: self.revision,
                version: (old?.version ?? 0) + 1,
                lease: lease
            )
            self.keys[key] = new
            self.events.append(WatchEvent(isDelete: false, keyValue: new, previous: old))
            return .init()
        }
        if case .delete(let key, _, _) = step {
            let found = self.keys[key].map { [$0] } ?? []
            self.delete(found)
            return .init(count: Int64(found.count))
        }
        guard case .range(let range) = step else { return nil }
        let revision = range.revision > 0 ? range.revision : self.revision
        guard revision >= self.compacted, revision <= self.revision else { return nil }
        let found = self.keyValues(at: revision).filter {
            range.rangeEnd != nil || $0.key == range.key
        }
        return .init(keyValues: found, count: Int64(found.count))
    }

    private mutating func delete(_ found: [KeyValue]) {
        if !found.isEmpty { self.revision += 1 }
        for old in found {
            self.keys[old.key] = nil
            var tombstone = old
            (tombstone.createRevision, tombstone.modRevision, tombstone.version) = (
                0, self.revision, 0
            )
            self.events.append(WatchEvent(isDelete: true, keyValue: tombstone, previous: old))
        }
    }
}

/// Records a history against a `ModelStore` with the keys `a` to `d`.
struct ModelRun {
    typealias Backup = (store: ModelStore, time: Int64)

    /// A client's watch on all keys.
    struct Watch {
        var process: Int32
        var number: Int32
        /// The revision from which it would resume.
        var next: Int64
    }

    static let second: Int64 = 1_000_000_000

    var history = History()
    var store = ModelStore()
    var time: Int64 = 0
    private var requests: [OperationID: Transaction] = [:]
    private let zero: Symbol

    init() {
        _ = self.history.member("n1")
        self.zero = self.history.symbols.intern([0])
        for key in ["a", "b", "c", "d"] { _ = self.history.symbols.intern(key) }
    }

    mutating func tick() -> Int64 {
        self.time += 1_000_000
        return self.time
    }

    mutating func event(_ name: String, _ fields: [LabEvent.Field]) {
        self.history.events.append(LabEvent(time: self.tick(), name: name, fields: fields))
    }

    /// A put of a unique value.
    mutating func putting(_ key: String, lease: Int64 = 0) -> Transaction {
        let value = self.history.symbols.intern("v\(self.history.operations.count)")
        let key = self.history.symbols.intern(key)
        return Transaction(success: [
            .put(key: key, value: value, lease: lease, wantsPrevious: false)
        ])
    }

    func listing(at revision: Int64 = 0) -> Transaction {
        let range = RangeStep(key: self.zero, rangeEnd: self.zero, revision: revision)
        return Transaction(success: [.range(range)])
    }

    mutating func invoke(
        _ request: Transaction,
        label: String = "",
        user: String? = nil
    ) -> OperationID {
        let id = self.history.invoke(
            process: 0,
            member: 0,
            label: self.history.label(label),
            transaction: request,
            user: user,
            at: self.tick()
        )
        self.requests[id] = request
        return id
    }

    /// Lets the store execute a request; `acknowledges` says whether its client will get the response.
    @discardableResult
    mutating func execute(_ id: OperationID, acknowledges: Bool = true) -> TransactionAnswer? {
        let before = self.store.revision
        let answer = self.requests[id].flatMap { self.store.execute($0) }
        if acknowledges, self.store.revision > before { self.store.acknowledged.insert(id) }
        return answer
    }

    mutating func complete(_ id: OperationID, with answer: TransactionAnswer?, error: String = "") {
        guard let answer else {
            let label = self.history.label(error)
            return self.history.complete(id, outcome: .fail, error: label, at: self.tick())
        }
        self.history.complete(id, with: answer, at: self.tick())
    }

    @discardableResult
    mutating func send(
        _ request: Transaction,
        label: String = "",
        user: String? = nil
    ) -> OperationID {
        let id = self.invoke(request, label: label, user: user)
        self.complete(id, with: self.execute(id))
        return id
    }

    @discardableResult
    mutating func put(_ key: String, lease: Int64 = 0) -> OperationID {
        self.send(self.putting(key, lease: lease))
    }

    @discardableResult
    mutating func list() -> OperationID { self.send(self.listing()) }

    mutating func compact(to revision: Int64) {
        let id = self.history.invoke(
            process: 0,
            member: 0,
            label: 0,
            compactingTo: revision,
            at: self.tick()
        )
        let isValid = revision > self.store.compacted && revision <= self.store.revision
        if isValid { self.store.compacted = revision }
        let answer = TransactionAnswer(revision: self.store.revision, term: 2, results: [])
        self.complete(id, with: isValid ? answer : nil)
    }

    /// Grants, renews or revokes a lease with a TTL of one second.
    @discardableResult
    mutating func lease(_ action: LeaseAction, _ lease: Int64) -> OperationID {
        let request = LeaseRequest(action, id: lease, ttl: action == .grant ? 1 : 0)
        let id = self.history.invoke(
            process: 0,
            member: 0,
            label: 0,
            lease: request,
            at: self.tick()
        )
        let exists = action == .grant || self.store.leases[lease] != nil
        if action == .revoke, !exists {
            self.complete(id, with: nil)
            return id
        }
        if exists { self.store.leases[lease] = self.time + Self.second }
        if action == .revoke { self.store.end(lease: lease) }
        let answer = LeaseAnswer(
            revision: self.store.revision,
            term: 2,
            id: lease,
            ttl: exists ? 1 : 0
        )
        self.history.complete(id, with: answer, at: self.tick())
        return id
    }

    mutating func change(_ change: AccessChange) {
        let id = self.history.invoke(
            process: 0,
            member: 0,
            label: 0,
            access: change,
            at: self.tick()
        )
        self.history.complete(id, outcome: .ok, error: 0, at: self.tick())
    }

    mutating func watch(from revision: Int64 = 0, process: Int32 = 1) -> Watch {
        let number = Int32(self.history.watches.count)
        self.history.open(
            watch: WatchOpening(
                process: process,
                member: 0,
                watch: number,
                time: self.tick(),
                key: self.zero,
                rangeEnd: self.zero,
                startRevision: revision,
                wantsPrevious: true
            )
        )
        let next = revision > 0 ? revision : self.store.revision + 1
        let watch = Watch(process: process, number: number, next: next)
        self.receive(.created, on: watch)
        return watch
    }

    /// Delivers the pending events; false if the watch is cancelled by a compaction instead.
    @discardableResult
    mutating func deliver(to watch: inout Watch) -> Bool {
        let compacted = self.store.compacted
        guard watch.next >= compacted else {
            self.receive(.cancelled, on: watch, compacted: compacted)
            watch.next = compacted
            return false
        }
        var events = self.store.events.filter { $0.keyValue.modRevision >= watch.next }
        guard let last = events.last else { return true }
        for index in events.indices where events[index].keyValue.modRevision == compacted {
            events[index].previous = nil
        }
        self.receive(.events, on: watch, events: events)
        watch.next = last.keyValue.modRevision + 1
        return true
    }

    mutating func receive(
        _ kind: WatchBatch.Kind,
        on watch: Watch,
        events: [WatchEvent] = [],
        compacted: Int64 = 0
    ) {
        self.history.receive(
            process: watch.process,
            member: 0,
            watch: watch.number,
            kind: kind,
            revision: kind == .broken
                ? 0 : events.last?.keyValue.modRevision ?? self.store.revision,
            events: events,
            compactRevision: compacted,
            at: self.tick()
        )
    }

    mutating func backup() -> Backup { (self.store, self.tick()) }

    /// A bump also compacts, as in etcd.
    mutating func restore(_ backup: Backup, bump: Int64 = 0, recordsTime: Bool = true) {
        let restore = RestoreEvent(
            revision: backup.store.revision,
            bump: bump,
            compacted: bump > 0,
            backupTime: recordsTime ? backup.time : nil
        )
        self.event(RestoreEvent.eventName, restore.fields)
        self.store = backup.store
        self.store.restores.append((self.time, self.store.events.count))
        self.store.revision += bump
        if bump > 0 { self.store.compacted = self.store.revision }
        self.store.leases = self.store.leases.mapValues { _ in self.time + Self.second }
    }

    static var expectations: Expectations {
        var expectations = Expectations.undeclared
        expectations.lostAcks = 0
        return expectations
    }

    /// The verdict after a final read.
    var evaluation: RunEvaluation {
        var run = self
        run.send(run.listing(), label: "final")
        return RunEvaluation(of: run.history, against: Self.expectations)
    }
}
