import Basics
public import Histories

/// Clients of the Kubernetes API, whose requests are recorded as the transactions that they stand for.
///
/// A key is an object's name, and a modification revision is its `resourceVersion`.
public struct APIWorkload: Workload {
    public enum Action: String, CaseIterable, Sendable {
        case get, create, update, delete, list
        /// Creates an object that is never written again, so that a stale cache stays wrong about it.
        case createOnce = "create-once"

        public var weight: Int {
            switch self {
            case .get: 20
            case .update: 50
            case .list: 15
            case .create, .delete, .createOnce: 5
            }
        }
    }

    private struct Client: Sendable {
        var drawing: ClientDrawing
        var open: Transaction?
        /// The revision of its last list, if its watch is to start there.
        var listed: Int64?
        var needsWatch: Bool
    }

    /// Every list contains all these objects, so their number is bounded.
    private static let onceMax = 200
    private static let watchersMax = 9

    private let keys: Int
    private let actions: ActionTable<Action>
    private var clients: [Client]
    private var known: KnownKeys
    private var onceCount = 0

    public init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.keys = options.keys
        self.actions = ActionTable(
            zip(Action.allCases, options.resolvedWeights).map { ($0, $1.weight) }
        )
        self.clients = ClientDrawing.all(clients: clients, options: options, seed: seed)
            .enumerated().map { Client(drawing: $1, needsWatch: $0 < Self.watchersMax) }
        self.known = KnownKeys(count: options.keys + Self.onceMax) {
            Array(($0 < options.keys ? "object-\($0)" : "once-\($0 - options.keys)").utf8)
        }
    }

    public mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        let all = KeyRange.words(symbols: &symbols)
        if let revision = self.clients[client].listed.take() {
            self.clients[client].needsWatch = false
            return WorkloadOperation(
                "watch",
                .watch(WatchRequest(key: all.key, rangeEnd: all.end, startRevision: revision + 1))
            )
        }
        var action =
            self.clients[client].needsWatch
            ? .list : self.actions.draw(&self.clients[client].drawing.random)
        if action == .createOnce, self.onceCount == Self.onceMax { action = .get }
        let number =
            action == .createOnce
            ? self.keys + self.onceCount
            : self.clients[client].drawing.random.below(
                self.keys + (action == .get ? self.onceCount : 0)
            )
        if action == .createOnce { self.onceCount += 1 }
        if [.update, .delete].contains(action), self.known[number] == nil { action = .create }
        let key = self.known.symbol(of: number, symbols: &symbols)
        let read = Step.range(
            action == .list ? RangeStep(key: all.key, rangeEnd: all.end) : RangeStep(key: key)
        )
        var transaction = Transaction(success: [read])
        if action != .get, action != .list {
            let write: Step =
                action == .delete
                ? .delete(key: key, rangeEnd: nil, wantsPrevious: false)
                : .put(
                    key: key,
                    value: self.clients[client].drawing.value(symbols: &symbols),
                    lease: 0,
                    wantsPrevious: false
                )
            let version = action == .create ? 0 : self.known[number]?.modRevision ?? 0
            transaction = Transaction(
                compares: [Comparison(key: key, target: .modRevision, number: version)],
                success: [write],
                failure: [read]
            )
        }
        self.clients[client].open = transaction
        return WorkloadOperation(action.rawValue, .transaction(transaction, isSerializable: false))
    }

    public mutating func completed(client: Int, result: WorkloadResult) {
        guard let transaction = self.clients[client].open.take(),
            case .answered(let answer) = result
        else { return }
        // After a restore, the newest version of an object that was seen may no longer exist.
        if !answer.succeeded, let key = transaction.compares.first?.key { self.known.forget(key) }
        self.known.learn(transaction, answer)
        if self.clients[client].needsWatch, case .range(let range) = transaction.success[0],
            range.rangeEnd != nil
        {
            self.clients[client].listed = answer.revision
        }
    }

    /// A client lists again when its watch ends, as an informer does.
    public mutating func watched(client: Int, slot: Int, _ notice: WatchNotice) {
        if case .message = notice { return }
        self.clients[client].needsWatch = true
    }
}
