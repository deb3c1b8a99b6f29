public import Histories

/// A generator of client operations: a state machine that is asked for the next operation of a
/// client and told how it ended.
///
/// A client has at most one operation open. Everything drawn for a client comes from that client's
/// own stream of the seed, so that the order in which clients happen to be served does not change
/// what each of them tries; what it knows of the store's keys does depend on the run. Values are
/// unique within a run (`client.number`), so that a value read names the write it came from.
public protocol Workload: Sendable {
    /// The next operation of a client, with its keys and values interned in `symbols`.
    ///
    /// Clients are numbered from 0, up to the number of clients the workload was made for.
    mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation

    /// Tells how the client's open operation ended; never called for what is asked of a watch.
    mutating func completed(client: Int, result: WorkloadResult)

    /// Tells what became of the watch in one of the client's slots; of one that the workload replaced
    /// or closed nothing is told any more.
    mutating func watched(client: Int, slot: Int, _ notice: WatchNotice)

}

extension Workload {
    /// Most workloads leave their watches to the checkers.
    public mutating func watched(client: Int, slot: Int, _ notice: WatchNotice) {}

}

/// The options of a workload, as an experiment file gives them.
public struct WorkloadOptions: Codable, Hashable, Sendable {
    public enum Kind: String, Codable, CaseIterable, Hashable, Sendable {
        /// Reads, writes and compare-and-set on a few keys.
        case register
        /// What a Kubernetes API server does: guarded writes, paginated lists, watches.
        case kubernetes
        /// Writes, and watches of all sorts.
        case watch
        /// Leases with short lives, and keys attached to them.
        case lease
        /// Reads and writes by users whose roles are granted and revoked meanwhile.
        case users
        /// Multi-key and nested transactions, and reads at past and compacted revisions.
        case transactions
        /// Locks and elections, with fenced writes.
        case lock
        /// Objects of the Kubernetes API, through real apiservers.
        case api
        /// Adds to sets, and reads of all their elements; only on a system.
        case set
        /// Transactions that read lists and append to them.
        case append
        /// The requests of the user's generator; only on a system.
        case own

        public var hasWatches: Bool { [.kubernetes, .watch, .lease, .api].contains(self) }
        /// Whether its requests go to apiservers instead of members.
        public var needsAPIServers: Bool { self == .api }
        /// Whether it writes only with the guarded transactions of kube-apiserver.
        public var writesOnlyGuarded: Bool { [.kubernetes, .api].contains(self) }
        /// The kinds that can share a run.
        public static let mixable: [Kind] = [.register, .kubernetes, .watch, .lease, .transactions]

        public var hasLeases: Bool { [.lease, .lock].contains(self) }
    }

    public enum Reads: String, Codable, CaseIterable, Hashable, Sendable {
        case linearizable
        case serializable
    }

    /// How often one action is drawn, relative to the others.
    public struct Weight: Codable, Hashable, Sendable {
        public var action: String
        /// Its weight; 0 for never.
        public var weight: Int

        public init(_ action: String, _ weight: Int) {
            self.action = action
            self.weight = weight
        }
    }

    public var kind: Kind
    /// How many keys it uses, from 2.
    public var keys: Int
    /// The length of a value in bytes; values that need more to be unique are longer.
    public var valueSize: Int
    /// The consistency of its reads and lists.
    public var reads: Reads
    /// Weights that replace the default ones, by action.
    public var weights: [Weight]
    /// The most keys of one page of a list; only `kubernetes` and `api` paginate.
    public var pageSize: Int
    /// How many watches a client holds open, from 1; only `watch` has more than one.
    public var watchers: Int
    /// The shortest life of a lease in seconds, from 1; only `lease` and `lock` grant any.
    public var ttl: Int
    /// The kinds besides `kind`.
    public var mix: [Kind]?
    /// Whether `watch` always compacts at the newest revision.
    public var compactsNewest: Bool?
    /// The most revisions by which a watch of `watch` starts in the future; nil for 20.
    public var watchAhead: Int?
    /// Whether the watches of a client share one stream.
    public var sharesStream: Bool?
    /// The wait of a slow reader after each message of a watch, in nanoseconds.
    public var readDelay: Int64?
    /// Whether another client adds and removes a learner.
    public var changesMembers: Bool?
    /// The number of writes to a growing collection after which the workload moves to a new key.
    public var writesPerKey: Int?
    /// The actions with their default weights, if the data model has others than etcd for this kind.
    package var actions: [Weight]?

    /// Options, with the defaults of an experiment file that gives none.
    public init(
        kind: Kind = .register,
        keys: Int = 10,
        valueSize: Int = 16,
        reads: Reads = .linearizable,
        weights: [Weight] = [],
        pageSize: Int = 5,
        watchers: Int = 3,
        ttl: Int = 2
    ) {
        self.kind = kind
        self.keys = keys
        self.valueSize = valueSize
        self.reads = reads
        self.weights = weights
        self.pageSize = pageSize
        self.watchers = watchers
        self.ttl = ttl
    }

    /// The users that must exist, without roles, before the workload begins.
    public var users: [String] { self.kind == .users ? UsersWorkload.users : [] }

    public var kinds: [Kind] {
        (self.mix ?? []).reduce(into: [self.kind]) { if !$0.contains($1) { $0.append($1) } }
    }

    /// The options of each of its kinds.
    public var parts: [WorkloadOptions] {
        self.kinds.map { kind in
            var part = self
            (part.kind, part.mix) = (kind, nil)
            return part
        }
    }

    /// The actions that it sends and that have a response of their own.
    public var requestActions: [String] {
        self.resolvedWeights.filter {
            $0.weight > 0 && !["watch", "progress", "cancel"].contains($0.action)
        }.map(\.action)
    }

    /// Every action of the workload with the weight it is drawn with.
    public var resolvedWeights: [Weight] {
        guard self.mix == nil else {
            // An action has one weight, which is that of the first kind with it.
            return self.parts.flatMap(\.resolvedWeights).reduce(into: []) { all, weight in
                if !all.contains(where: { $0.action == weight.action }) { all.append(weight) }
            }
        }
        let defaults =
            switch self.kind {
            case .set: SetWorkload.weights
            case .append: AppendWorkload.weights
            case .own: [Weight]()
            case .register: RegisterWorkload.Action.allCases.map { Weight($0.rawValue, $0.weight) }
            case .kubernetes:
                KubernetesWorkload.Action.allCases.map { Weight($0.rawValue, $0.weight) }
            case .watch: WatchWorkload.Action.allCases.map { Weight($0.rawValue, $0.weight) }
            case .lease: LeaseWorkload.Action.allCases.map { Weight($0.rawValue, $0.weight) }
            case .users: UsersWorkload.Action.allCases.map { Weight($0.rawValue, $0.weight) }
            case .transactions:
                TransactionsWorkload.Action.allCases.map { Weight($0.rawValue, $0.weight) }
            case .api: APIWorkload.defaultWeights(beside: self.weights)
            case .lock: LockWorkload.Action.allCases.map { Weight($0.rawValue, $0.weight) }
            }
        return (self.actions ?? defaults).map { entry in
            self.weights.last { $0.action == entry.action } ?? entry
        }
    }

    /// One sentence about what makes the options unusable, or nil.
    public var problem: String? {
        guard self.kind != .own else { return nil }
        let known = self.resolvedWeights.map(\.action)
        if let odd = self.weights.first(where: { !known.contains($0.action) }) {
            return "the \(self.kind.rawValue) workload has no action \"\(odd.action)\": "
                + "choose from \(known.joined(separator: ", "))"
        }
        if self.kind == .api, self.reads == .serializable || self.valueSize > 100_000 {
            return "the api workload needs linearizable reads, and a valueSize of at most 100000"
        }
        if self.writesPerKey != nil, ![.set, .append].contains(self.kind) {
            return "writesPerKey applies only to the workloads set and append"
        }
        let keysMin = self.mix == nil && [.register, .set].contains(self.kind) ? 1 : 2
        if self.keys < keysMin { return "keys must be at least \(keysMin), not \(self.keys)" }
        if !(1...1_000_000).contains(self.valueSize) {
            return "valueSize must be between 1 and 1000000, not \(self.valueSize)"
        }
        if self.pageSize < 1 { return "pageSize must be at least 1, not \(self.pageSize)" }
        if self.watchers < 1 { return "watchers must be at least 1, not \(self.watchers)" }
        if self.ttl < 1 { return "ttl must be at least 1, not \(self.ttl)" }
        if self.mix != nil, !Kind.mixable.contains(self.kind) {
            return "the \(self.kind.rawValue) workload cannot be mixed with others"
        }
        if self.parts.contains(where: { $0.resolvedWeights.allSatisfy { $0.weight <= 0 } }) {
            return "at least one weight of the workload must be above 0"
        }
        return nil
    }

    /// The workload these options describe.
    ///
    /// - Precondition: `problem` is nil, and the kind is not `own`.
    public func workload(clients: Int, seed: UInt64) -> any Workload {
        switch self.kind {
        case _ where self.mix != nil: MixedWorkload(self, clients: clients, seed: seed)
        case .set: SetWorkload(self, clients: clients, seed: seed)
        case .append: AppendWorkload(self, clients: clients, seed: seed)
        case .register: RegisterWorkload(self, clients: clients, seed: seed)
        case .kubernetes: KubernetesWorkload(self, clients: clients, seed: seed)
        case .watch: WatchWorkload(self, clients: clients, seed: seed)
        case .lease: LeaseWorkload(self, clients: clients, seed: seed)
        case .users: UsersWorkload(self, clients: clients, seed: seed)
        case .transactions: TransactionsWorkload(self, clients: clients, seed: seed)
        case .api: APIWorkload(self, clients: clients, seed: seed)
        case .lock: LockWorkload(self, clients: clients, seed: seed)
        case .own: preconditionFailure("a program draws the requests of your own workload")
        }
    }
}
