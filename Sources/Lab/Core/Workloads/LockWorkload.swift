import Basics
public import Histories

/// Clients that compete for locks and elections, and write under a fencing condition.
///
/// Each attempt has a new lease: grant, lock or campaign, some actions as the holder, release. Of the
/// `keys` names, the even ones are locks and the odd ones are elections.
public struct LockWorkload: Workload {
    /// The actions of a holder.
    public enum Action: String, CaseIterable, Sendable {
        /// A put that is conditional on the holder's key, or a `proclaim`.
        case write
        /// A list of the lock's queue, or a `leader` request.
        case read
        case keepAlive = "keep-alive"
        /// An `unlock` or `resign`.
        case release
        /// Releases by revoking the lease.
        case revoke
        /// Keeps writing without renewing or releasing, until after the lease has expired.
        case stall

        /// The default weight.
        public var weight: Int {
            switch self {
            case .write: 90
            case .read: 30
            case .keepAlive: 10
            case .release: 59
            case .revoke: 10
            case .stall: 1
            }
        }
    }

    private enum Phase: Hashable, Sendable {
        case granting
        case acquiring
        /// A lock response lacks the fencing revision, so the holder reads its key.
        case readingFence
        case holding
        /// Ends after this many more writes that do not succeed.
        case stalling(rejectionsLeft: Int)
        case releasing
        case revoking
    }

    private struct Session: Sendable {
        var phase = Phase.granting
        var number = 0
        var lease: Int64 = 0
        var key: Symbol?
        var fence: Int64 = 0

        var isElection: Bool { !self.number.isMultiple(of: 2) }
    }

    /// Long enough for the next holder to start while the stalled one still writes.
    private static let stallRejections = 5

    private let options: WorkloadOptions
    private let actions: ActionTable<Action>
    private var clients: [ClientGenerator]
    private var sessions: [Session]

    public init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.options = options
        self.actions = ActionTable(
            zip(Action.allCases, options.resolvedWeights).map { ($0, $1.weight) }
        )
        self.clients = ClientGenerator.all(clients: clients, options: options, seed: seed)
        // Each client numbers its leases from its own multiple of a billion.
        self.sessions = (0..<clients).map { Session(lease: Int64($0 + 1) * 1_000_000_000) }
    }

    public mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        let session = self.sessions[client]
        switch session.phase {
        case .granting:
            let number = self.clients[client].random.below(self.options.keys)
            self.sessions[client] = Session(number: number, lease: session.lease + 1)
            let grant = LeaseRequest(.grant, id: session.lease + 1, ttl: Int64(self.options.ttl))
            return WorkloadOperation("grant", .lease(grant))
        case .acquiring: return self.call(session.isElection ? .campaign : .lock, client, &symbols)
        case .readingFence: return self.listQueue("read-fence", session, &symbols)
        case .holding: return self.act(client, &symbols)
        case .stalling: return self.write("stalled-write", client, &symbols)
        case .releasing: return self.call(session.isElection ? .resign : .unlock, client, &symbols)
        case .revoking:
            return WorkloadOperation("revoke", .lease(.init(.revoke, id: session.lease)))
        }
    }

    public mutating func completed(client: Int, result: WorkloadResult) {
        var session = self.sessions[client]
        switch (session.phase, result) {
        case (.granting, .leaseAnswered): session.phase = .acquiring
        case (.acquiring, .lockAnswered(let answer)) where answer.key != nil:
            (session.key, session.fence) = (answer.key, answer.createRevision)
            session.phase = session.isElection ? .holding : .readingFence
        case (.readingFence, .answered(let answer)):
            let own = answer.results.first?.keyValues.first { $0.key == session.key }
            session.fence = own?.createRevision ?? 0
            session.phase = own == nil ? .releasing : .holding
        case (.holding, .answered(let answer)): if !answer.succeeded { session.phase = .releasing }
        case (.holding, .leaseAnswered), (.holding, .lockAnswered): break
        case (.holding, _), (.readingFence, _): session.phase = .releasing
        case (.stalling, .answered(let answer)) where answer.succeeded: break
        case (.stalling(let left), _):
            session.phase = left > 1 ? .stalling(rejectionsLeft: left - 1) : .releasing
        case (.releasing, .lockAnswered), (.granting, _), (.revoking, _): session.phase = .granting
        // The key may still be in the queue.
        case (.acquiring, _), (.releasing, _): session.phase = .revoking
        }
        self.sessions[client] = session
    }

    private mutating func act(_ client: Int, _ symbols: inout SymbolTable) -> WorkloadOperation {
        let session = self.sessions[client]
        switch self.actions.draw(&self.clients[client].random) {
        case .write:
            return session.isElection && self.clients[client].random.chance(0.5)
                ? self.call(.proclaim, client, &symbols) : self.write("write", client, &symbols)
        case .read:
            return session.isElection
                ? self.call(.leader, client, &symbols) : self.listQueue("read", session, &symbols)
        case .keepAlive:
            return WorkloadOperation("keep-alive", .lease(.init(.keepAlive, id: session.lease)))
        case .release: self.sessions[client].phase = .releasing
        case .revoke: self.sessions[client].phase = .revoking
        case .stall: self.sessions[client].phase = .stalling(rejectionsLeft: Self.stallRejections)
        }
        return self.next(client: client, symbols: &symbols)
    }

    private mutating func call(
        _ action: LockCall.Action,
        _ client: Int,
        _ symbols: inout SymbolTable
    ) -> WorkloadOperation {
        let session = self.sessions[client]
        var call = LockCall(action, name: symbols.intern(Self.name(session)))
        if action != .leader { call.lease = session.lease }
        if action.needsKey { (call.key, call.createRevision) = (session.key, session.fence) }
        if action == .campaign || action == .proclaim {
            call.value = self.clients[client].value(symbols: &symbols)
        }
        return WorkloadOperation(action.rawValue, .lock(call))
    }

    /// Writes the key that the lock protects, if the holder's key still exists.
    ///
    /// The previous value shows whether the last holder's write survived.
    private mutating func write(
        _ label: String,
        _ client: Int,
        _ symbols: inout SymbolTable
    ) -> WorkloadOperation {
        let session = self.sessions[client]
        guard let key = session.key else { preconditionFailure("client \(client) holds no lock") }
        let put = Step.put(
            key: symbols.intern("resource/\(session.number)"),
            value: self.clients[client].value(symbols: &symbols),
            lease: 0,
            wantsPrevious: true
        )
        let fence = Comparison(key: key, target: .createRevision, number: session.fence)
        let transaction = Transaction(compares: [fence], success: [put])
        return WorkloadOperation(label, .transaction(transaction, isSerializable: false))
    }

    private func listQueue(
        _ label: String,
        _ session: Session,
        _ symbols: inout SymbolTable
    ) -> WorkloadOperation {
        let queue = KeyRange.prefix(Array("\(Self.name(session))/".utf8), symbols: &symbols)
        let list = Transaction(success: [.range(RangeStep(key: queue.key, rangeEnd: queue.end))])
        let isSerializable = self.options.reads == .serializable
        return WorkloadOperation(label, .transaction(list, isSerializable: isSerializable))
    }

    private static func name(_ session: Session) -> String {
        "\(session.isElection ? "election" : "lock")/\(session.number)"
    }
}
