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
        case listPaged = "list-paged"
        case listContinue = "list-continue"
        case listAny = "list-any"
        case listNotOlder = "list-not-older"
        case listExact = "list-exact"
        case getAny = "get-any"
        case getNotOlder = "get-not-older"
        /// Opens a short watch with bookmarks, which resumes at the last bookmark of any client.
        case watch

        public var weight: Int {
            switch self {
            case .get: 20
            case .update: 50
            case .list: 15
            case .create, .delete, .createOnce: 5
            case .listPaged, .listContinue, .listNotOlder, .listExact, .getNotOlder, .watch: 3
            case .listAny, .getAny: 1
            }
        }

        fileprivate var match: APIRead.Match? {
            switch self {
            case .listPaged: .mostRecent
            case .listContinue: .continuation
            case .listAny, .getAny: .any
            case .listNotOlder, .getNotOlder: .notOlderThan
            case .listExact: .exact
            case .get, .create, .update, .delete, .list, .createOnce, .watch: nil
            }
        }

        fileprivate var isBasic: Bool { self.match == nil && self != .watch }
    }

    private struct Client: Sendable {
        var generator: ClientGenerator
        var open: Transaction?
        /// The revision of its last list, if its watch is to start there.
        var listed: Int64?
        var needsWatch: Bool
        var hasShortWatch = false
    }

    /// Every list contains all these objects, so their number is bounded.
    private static let onceMax = 200
    private static let watchersMax = 9
    private static let shortWatchesMax = 3
    private static let shortWatchSlot = 1

    private let keys: Int
    private let pageSize: Int
    private let actions: ActionTable<Action>
    private var clients: [Client]
    private var known: KnownKeys
    private var onceCount = 0
    /// The last bookmark, unless a watch has resumed there.
    private var bookmark: Int64?

    /// A file that weights a basic action has chosen its mix, and gets the others only by name.
    static func defaultWeights(beside given: [WorkloadOptions.Weight]) -> [WorkloadOptions.Weight] {
        let hasOwnMix = given.compactMap { Action(rawValue: $0.action) }.contains(where: \.isBasic)
        return Action.allCases.map {
            WorkloadOptions.Weight($0.rawValue, hasOwnMix && !$0.isBasic ? 0 : $0.weight)
        }
    }

    public init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.keys = options.keys
        self.pageSize = options.pageSize
        self.actions = ActionTable(
            zip(Action.allCases, options.resolvedWeights).map { ($0, $1.weight) }
        )
        self.clients = ClientGenerator.all(clients: clients, options: options, seed: seed)
            .enumerated().map { Client(generator: $1, needsWatch: $0 < Self.watchersMax) }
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
            ? .list : self.actions.draw(&self.clients[client].generator.random)
        if let match = action.match {
            return self.read(action, match: match, client: client, symbols: &symbols)
        }
        if action == .watch {
            if let watch = self.shortWatch(on: all, client: client) { return watch }
            action = .get
        }
        if action == .createOnce, self.onceCount == Self.onceMax { action = .get }
        let number =
            action == .createOnce
            ? self.keys + self.onceCount
            : self.clients[client].generator.random.below(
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
                    value: self.clients[client].generator.value(symbols: &symbols),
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

    /// Its response may be old, so the workload learns nothing from it.
    private mutating func read(
        _ action: Action,
        match: APIRead.Match,
        client: Int,
        symbols: inout SymbolTable
    ) -> WorkloadOperation {
        // The pages divide the whole namespace, with the canary's objects.
        let all = KeyRange.everything(symbols: &symbols)
        var range = RangeStep(key: all.key, rangeEnd: all.end)
        if [.getAny, .getNotOlder].contains(action) {
            let number = self.clients[client].generator.random.below(self.keys)
            range = RangeStep(key: self.known.symbol(of: number, symbols: &symbols))
        }
        var operation = WorkloadOperation(
            action.rawValue,
            .transaction(
                Transaction(success: [.range(range)]),
                isSerializable: match != .mostRecent
            )
        )
        operation.apiRead = APIRead(
            match: match,
            pageSize: [.listPaged, .listContinue].contains(action) ? self.pageSize : nil,
            seed: self.clients[client].generator.random.next()
        )
        return operation
    }

    /// Nil if enough of them are open.
    private mutating func shortWatch(on range: KeyRange, client: Int) -> WorkloadOperation? {
        guard !self.clients[client].hasShortWatch,
            self.clients.count(where: \.hasShortWatch) < Self.shortWatchesMax
        else { return nil }
        self.clients[client].hasShortWatch = true
        let request = WatchRequest(
            slot: Self.shortWatchSlot,
            key: range.key,
            rangeEnd: range.end,
            startRevision: self.bookmark.take().map { $0 + 1 } ?? 0,
            wantsProgress: true
        )
        return WorkloadOperation(Action.watch.rawValue, .watch(request))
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

    /// A client lists again when its long watch ends, as an informer does.
    public mutating func watched(client: Int, slot: Int, _ notice: WatchNotice) {
        if case .message(let revision, _, let isBookmark) = notice {
            if isBookmark, revision < .max { self.bookmark = revision }
        } else if slot == Self.shortWatchSlot {
            self.clients[client].hasShortWatch = false
        } else {
            self.clients[client].needsWatch = true
        }
    }
}
