import ClusterModel
import Basics
import EtcdAPI
import Faults
import Glibc
package import Histories
import LabEvents
import Synchronization
import Verdicts
import WorkloadMessages
package import Workloads

/// The one place where a run's history grows, in memory and in its file.
///
/// Every invocation is in the file before its request may leave: what a crash of the lab leaves
/// behind is a history whose last operations have unknown outcomes, which is the truth. The workload
/// lives here too, because it interns its keys and values in the history's symbols. Everything is
/// under one lock; receive times are taken before it, so that waiting for it never widens an
/// interval.
package final class RunRecorder: Sendable {
    /// How many operations ended how, for the progress line.
    package struct Counts: Sendable, Equatable {
        package var ok = 0
        package var fail = 0
        package var info = 0

        package init() {}

        package var total: Int { self.ok + self.fail + self.info }
    }

    package struct WriteError: ExitCoded {
        package let description: String
        package var exitCode: Int32 { 3 }
    }

    /// An operation that was recorded and may now be sent.
    struct Begun: Sendable {
        /// Its place in the history; nil for what is asked of a watch, which is no operation.
        var id: OperationID?
        var request: LoadRequest?
        /// Who makes that request; nil for the client that may do everything.
        var user: String?
        var apiRead: APIRead?
        var values: ValueMessage?
        var lease: LeaseMessage?
        var access: AccessMessage?
        var lock: LockMessage?
        var watch: (order: WatchOrder, request: WatchCreateRequest)?
        /// The slot of a watch that is to be asked how far it has come.
        var progress: Int?
        /// The slot of a watch that is to be closed.
        var cancel: Int?
    }

    struct State: ~Copyable {
        var history = History()
        var writer = HistoryWriter()
        /// Nil if a program draws the requests.
        var workload: (any Workload)?
        var watches = WatchRegister()
        var counts = Counts()
        var delays = DelayLog()
        var failure: WriteError?
        var isClosed = false

        /// Counts an operation that has ended, unless it is the canary's.
        mutating func count(_ id: OperationID) {
            guard !self.history.operations[id].isCanary else { return }
            switch self.history.operations[id].outcome {
            case .ok: self.counts.ok += 1
            case .fail: self.counts.fail += 1
            case .info: self.counts.info += 1
            }
        }

        /// Tells the workload the result of a request, unless that was the lab's own.
        mutating func completed(client: Int?, result: WorkloadResult) {
            guard let client, client < History.firstFinalReadProcess else { return }
            self.workload?.completed(client: client, result: result)
        }
    }

    package let clock: RunClock
    private let path: String
    private let descriptor: Int32
    private let state: Mutex<State>

    /// Creates the history file, which must not exist, and writes its header.
    package init(
        path: String,
        clock: RunClock,
        header: [LabEvent.Field],
        members: [String],
        workload: (any Workload)?,
        hasForeignWrites: Bool = false
    ) throws(WriteError) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else {
            throw WriteError(
                description: "cannot create \(path): \(String(cString: strerror(errno)))"
            )
        }
        self.clock = clock
        self.path = path
        self.descriptor = descriptor
        var state = State(workload: workload)
        state.history.header = header
        state.history.hasForeignWrites = hasForeignWrites
        for member in members { _ = state.history.member(member) }
        state.writer.header(header, hasForeignWrites: hasForeignWrites)
        self.state = Mutex(state)
        self.state.withLock { self.flush(&$0) }
    }

    deinit {
        close(self.descriptor)
    }

    /// Takes a client's next operation from the workload and records that it is about to leave, as it
    /// should have at `due`.
    func begin(client: Int, process: Int32, member: Int16, due: Int64) -> Begun {
        self.state.withLock { state in
            let now = self.clock.now
            state.delays.note(now - due, at: now, of: "client c\(client + 1)")
            guard
                let operation = state.workload?.next(
                    client: client,
                    symbols: &state.history.symbols
                )
            else { preconditionFailure("the run has no built-in workload") }
            return self.record(
                operation,
                client: client,
                process: process,
                member: member,
                in: &state
            )
        }
    }

    /// Records that an operation from outside the workload is about to leave.
    func begin(
        process: Int32,
        member: Int16,
        operation: (inout SymbolTable) -> WorkloadOperation
    ) -> Begun {
        self.state.withLock { state in
            let operation = operation(&state.history.symbols)
            return self.record(
                operation,
                client: Int(process),
                process: process,
                member: member,
                in: &state
            )
        }
    }

    /// Lends the history's symbols to a source of requests other than the workload.
    func intern<Result: Sendable>(_ body: (inout SymbolTable) -> Result) -> Result {
        self.state.withLock { body(&$0.history.symbols) }
    }

    /// Notes that something was to happen at `due`, and happens now.
    func noteDelay(of place: String, due: Int64) {
        let now = self.clock.now
        self.state.withLock { $0.delays.note(now - due, at: now, of: place) }
    }

    func answered(_ id: OperationID, client: Int, lease: LeaseReply, at time: Int64) {
        self.state.withLock { state in
            guard let call = state.history.leaseCall(of: state.history.operations[id]) else {
                preconditionFailure(
                    "operation \(id) got a lease response but is not a lease request"
                )
            }
            let answer = lease.answer(to: call.request, symbols: &state.history.symbols)
            state.history.complete(id, with: answer, at: time)
            state.count(id)
            state.completed(client: client, result: .leaseAnswered(answer))
            state.writer.completion(id, of: state.history, at: time)
            self.flush(&state)
        }
    }

    func answered(_ id: OperationID, client: Int, lock: LockReply, at time: Int64) {
        self.state.withLock { state in
            let answer = lock.answer(symbols: &state.history.symbols)
            state.history.complete(id, with: answer, at: time)
            state.count(id)
            state.completed(client: client, result: .lockAnswered(answer))
            state.writer.completion(id, of: state.history, at: time)
            self.flush(&state)
        }
    }

    @discardableResult
    func answered(
        _ id: OperationID,
        client: Int?,
        values: ValueReply,
        at time: Int64
    ) -> ValueAnswer {
        self.state.withLock { state in
            let answer = values.answer(symbols: &state.history.symbols)
            state.history.complete(id, with: answer, at: time)
            state.count(id)
            state.completed(client: client, result: .valuesAnswered(answer))
            state.writer.completion(id, of: state.history, at: time)
            self.flush(&state)
            return answer
        }
    }

    /// Records an answer that arrived at `time`; returns what the history made of it.
    @discardableResult
    func answered(
        _ id: OperationID,
        client: Int?,
        response: LoadResponse,
        at time: Int64
    ) -> TransactionAnswer? {
        self.state.withLock { state in
            guard let answer = response.answer(symbols: &state.history.symbols) else {
                let error = "response without a header"
                self.ended(id, client: client, outcome: .info, error, at: time, in: &state)
                return nil
            }
            state.history.complete(id, with: answer, at: time)
            state.count(id)
            state.completed(client: client, result: .answered(answer))
            state.writer.completion(id, of: state.history, at: time)
            self.flush(&state)
            return answer
        }
    }

    /// Records that an operation ended without an answer, or with one that has no content.
    func ended(
        _ id: OperationID,
        client: Int?,
        outcome: Outcome,
        error: String,
        at time: Int64
    ) {
        self.state.withLock { state in
            self.ended(id, client: client, outcome: outcome, error, at: time, in: &state)
        }
    }

    /// Records something else that happened, now unless told when.
    func record(_ event: some RunEvent, at time: Int64? = nil) {
        self.state.withLock { state in
            let shown =
                state.history[.privateData] == nil ? event : PrivateData.removed(from: event)
            let event = shown.event(at: time ?? self.clock.now)
            state.history.events.append(event)
            state.writer.event(event)
            self.flush(&state)
        }
    }

    func doubt(_ reason: Undecided.Reason, _ sentence: String) {
        self.record(Undecided(reason, sentence))
    }

    package func note(_ sentence: String) { self.record(NoteEvent(text: sentence)) }

    /// Records one thing about a watch, and tells the workload if the watch still has its slot.
    func record(_ order: WatchOrder, _ body: (inout History) -> WatchNotice?) {
        self.state.withLock { state in
            let notice = body(&state.history)
            let batch = state.history.watchBatches[state.history.watchBatches.count - 1]
            state.writer.watch(batch, of: state.history)
            self.flush(&state)
            guard let notice, order.client < History.firstFinalReadProcess,
                state.watches.isCurrent(order)
            else { return }
            state.workload?.watched(client: order.client, slot: order.slot, notice)
        }
    }

    /// Lets a checker look at the history as it stands; nothing is recorded meanwhile.
    package func inspect<Result>(_ body: (History) throws -> Result) rethrows -> Result {
        try self.state.withLock { try body($0.history) }
    }

    /// The watches that their clients have not closed.
    var openWatches: [ProgressEvent.Watch] {
        self.state.withLock { $0.watches.all }.map {
            .init(process: Int32($0.client), number: $0.number)
        }
    }

    package var counts: Counts { self.state.withLock { $0.counts } }

    /// How late clients began operations, though they were free.
    var delays: [LabDelay] { self.state.withLock { $0.delays.delays } }

    /// Why the file lost records, if it did.
    package var failure: WriteError? { self.state.withLock { $0.failure } }

    /// Closes the history: what arrives later is dropped.
    package func finish() {
        self.state.withLock { state in
            state.writer.end(at: self.clock.now)
            self.flush(&state)
            state.isClosed = true
        }
    }
}

extension RunRecorder {
    private func record(
        _ operation: WorkloadOperation,
        client: Int,
        process: Int32,
        member: Int16,
        in state: inout State
    ) -> Begun {
        switch operation.request {
        case .watch(let watch):
            return self.record(watch, client: client, member: member, in: &state)
        case .watchProgress(let slot): return Begun(progress: slot)
        case .cancelWatch(let slot):
            state.watches.cancel(client: client, slot: slot)
            return Begun(cancel: slot)
        case .transaction, .values, .nested, .compaction, .lease, .access, .lock:
            let id = state.history.invoke(
                operation,
                process: process,
                member: member,
                at: self.clock.now
            )
            self.write(id, to: &state)
            return Begun(id: id, operation, symbols: state.history.symbols)
        }
    }

    /// Records that a watch is about to be asked for.
    private func record(
        _ watch: Workloads.WatchRequest,
        client: Int,
        member: Int16,
        in state: inout State
    ) -> Begun {
        let order = state.watches.open(client: client, member: member, slot: watch.slot)
        let opening = state.history.open(watch, order, at: self.clock.now)
        state.writer.watching(opening, of: state.history)
        self.flush(&state)
        return Begun(watch: (order, WatchCreateRequest(watch, symbols: state.history.symbols)))
    }

    private func write(_ id: OperationID, to state: inout State) {
        state.writer.invoke(id, of: state.history)
        self.flush(&state)
    }

    private func ended(
        _ id: OperationID,
        client: Int?,
        outcome: Outcome,
        _ error: String,
        at time: Int64,
        in state: inout State
    ) {
        let label = state.history.label(error)
        state.history.complete(id, outcome: outcome, error: label, at: time)
        state.count(id)
        state.completed(client: client, result: WorkloadResult(outcome, error: error))
        state.writer.completion(id, of: state.history, at: time)
        self.flush(&state)
    }

    /// Writes what the writer holds; a failure is kept and ends the run, because a history that
    /// misses invocations proves nothing.
    private func flush(_ state: inout State) {
        defer { state.writer.buffer.removeAll(keepingCapacity: true) }
        guard state.failure == nil, !state.isClosed else { return }
        var rest = state.writer.buffer[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes {
                Glibc.write(self.descriptor, $0.baseAddress, $0.count)
            }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else if errno != EINTR {
                state.failure = WriteError(
                    description: "cannot write \(self.path): \(String(cString: strerror(errno)))"
                )
                return
            }
        }
    }
}

extension RunRecorder.Begun {
    fileprivate init(id: OperationID, _ operation: WorkloadOperation, symbols: SymbolTable) {
        self.init(id: id, user: operation.user, apiRead: operation.apiRead)
        switch operation.request {
        case .transaction(let transaction, let isSerializable):
            self.request = LoadRequest(
                transaction,
                isSerializable: isSerializable,
                symbols: symbols
            )
        case .values: self.values = ValueMessage(operation.request, symbols: symbols)
        case .nested(let transaction): self.request = LoadRequest(transaction, symbols: symbols)
        case .compaction(let revision):
            self.request = .compact(CompactionRequest(revision: revision))
        case .lease(let lease): self.lease = LeaseMessage(lease)
        case .access(let change): self.access = AccessMessage(change, symbols: symbols)
        case .lock(let call): self.lock = LockMessage(call, symbols: symbols)
        case .watch, .watchProgress, .cancelWatch: break
        }
    }
}
