import Basics

/// A change that an operator makes to a running cluster.
public enum ClusterOperation: Hashable, Sendable {
    /// Without a name, the member gets the next free one.
    case add(name: String?, isLearner: Bool)
    case promote(Target)
    case remove(Target)
    case replace(Target)
    /// Without a store kind (`etcd` or `tern`) and an executable, members run their service's upgrade command.
    case upgrade([Target], store: String?, binary: String?)
    case moveLeader(Target)
    /// Without a revision, the current one.
    case compact(revision: Int64?)
    case defrag([Target])
    case backup(file: String)
    /// A `bump` above 0 raises the revision by that much and marks it compacted.
    case restore(file: String, bump: Int64)
    case corrupt(Target, Corruption)
    /// Without a store and an executable, `ternd` members report the previous minor version.
    case downgrade(store: String?, binary: String?)
    case rotateCertificates([Target])
    case oldDisk(Target)
    case forceNewCluster(Target)
    case updateMember(Target)
    case rollingRestart([Target])
    case emptyDisk(Target)
    /// A command of the cluster file.
    case named(String, [Target])
}

extension Fault {
    public var operation: ClusterOperation? { (self.rules as? OperationFault)?.operation }

    /// The name of the member that it adds, if that is known.
    package var addedMember: String? {
        if case .add(let name, _) = self.operation { name } else { nil }
    }

    /// In place of a file, the newest backup of the cluster file's timer.
    package static let latestBackup = "@latest"

    /// The backup that it writes, and the one that it reads.
    package var backupFile: String? {
        if case .backup(let file) = self.operation { file } else { nil }
    }
    package var restoredFile: String? {
        if case .restore(let file, _) = self.operation { file } else { nil }
    }

    /// The member from whose data it starts a new cluster.
    package var survivor: Target? {
        if case .forceNewCluster(let survivor) = self.operation { survivor } else { nil }
    }

    /// The store and the executable that it restarts members on, as far as it names them.
    package var newStore: (kind: String?, binary: String?)? {
        switch self.operation {
        case .upgrade(_, let kind, let binary), .downgrade(let kind, let binary): (kind, binary)
        default: nil
        }
    }

    /// Whether clients may see a revision twice.
    package var repeatsRevisions: Bool {
        if case .restore(_, let bump) = self.operation { bump == 0 } else { self.has(.startsEpoch) }
    }

    /// The same fault with a name for the member that it adds, unless it has one.
    package func naming(addedMember name: String?) -> Fault {
        guard case .add(nil, let isLearner) = self.operation else { return self }
        return self.with(.add(name: name, isLearner: isLearner))
    }

    /// The same fault without the revisions and directories that hold only for one cluster.
    package var portable: Fault {
        if case .compact = self.operation { return self.with(.compact(revision: nil)) }
        return self.has(.changesVersion)
            ? self : self.mappingPaths { String($0.split(separator: "/").last ?? "backup.db") }
    }

    /// Whether it is an operation that proceeds although it loses the quorum, or a restore that drops lost hosts.
    public var isForced: Bool { (self.rules as? OperationFault)?.isForced ?? false }

    /// The same fault with other arguments for its operation; any other fault is returned unchanged.
    public func with(_ operation: ClusterOperation) -> Fault {
        self.operation == nil ? self : Fault(self.kind, operation, isForced: self.isForced)
    }

    /// The same fault with a function applied to the path of its backup file or executable.
    public func mappingPaths(_ transform: (String) throws -> String) rethrows -> Fault {
        switch self.operation {
        case .backup(Self.latestBackup), .restore(Self.latestBackup, _): self
        case .backup(let file): self.with(.backup(file: try transform(file)))
        case .restore(let file, let bump):
            self.with(.restore(file: try transform(file), bump: bump))
        case .upgrade(let targets, let store, let binary?) where binary.contains("/"):
            self.with(.upgrade(targets, store: store, binary: try transform(binary)))
        case .downgrade(let store, let binary?) where binary.contains("/"):
            self.with(.downgrade(store: store, binary: try transform(binary)))
        default: self
        }
    }

    package init(_ kind: FaultKind, _ operation: ClusterOperation, isForced: Bool = false) {
        self.init(kind, OperationFault(operation: operation, isForced: isForced))
    }
}

/// A cluster operation as a class of fault.
struct OperationFault: FaultClass {
    static let kinds: [FaultKind] = [
        .add, .promote, .remove, .replace, .upgrade, .moveLeader, .compact, .defrag, .backup,
        .restore, .corrupt, .downgrade, .rotateCertificate, .oldDisk, .forceNewCluster,
        .updateMember, .emptyDisk, .namedOperation,
    ]

    var operation: ClusterOperation
    let isForced: Bool

    var targets: [Target] {
        get {
            switch self.operation {
            case .promote(let target), .remove(let target), .replace(let target),
                .moveLeader(let target),
                .corrupt(let target, _), .oldDisk(let target), .forceNewCluster(let target),
                .updateMember(let target), .emptyDisk(let target):
                [target]
            case .upgrade(let targets, _, _), .defrag(let targets),
                .rotateCertificates(let targets), .rollingRestart(let targets),
                .named(_, let targets):
                targets
            case .add, .compact, .backup, .restore, .downgrade: []
            }
        }
        set {
            guard let first = newValue.first else { return }
            self.operation =
                switch self.operation {
                case .promote: .promote(first)
                case .remove: .remove(first)
                case .replace: .replace(first)
                case .moveLeader: .moveLeader(first)
                case .corrupt(_, let corruption): .corrupt(first, corruption)
                case .oldDisk: .oldDisk(first)
                case .updateMember: .updateMember(first)
                case .forceNewCluster: .forceNewCluster(first)
                case .upgrade(_, let store, let binary):
                    .upgrade(newValue, store: store, binary: binary)
                case .emptyDisk: .emptyDisk(first)
                case .rollingRestart: .rollingRestart(newValue)
                case .named(let name, _): .named(name, newValue)
                case .defrag: .defrag(newValue)
                case .rotateCertificates: .rotateCertificates(newValue)
                case .add, .compact, .backup, .restore, .downgrade: self.operation
                }
        }
    }

    var words: [String] {
        self.targets.map(\.description) + self.options + (self.isForced ? ["--force"] : [])
    }

    private var options: [String] {
        switch self.operation {
        case .add(let name, let isLearner):
            [name, isLearner ? "--learner" : nil].compactMap(\.self)
        case .upgrade(_, let store, let binary), .downgrade(let store, let binary):
            (store.map { ["--store", $0] } ?? []) + (binary.map { ["--binary", $0] } ?? [])
        case .compact(let revision): revision.map { ["\($0)"] } ?? []
        case .backup(let file): [file]
        case .corrupt(_, let corruption): corruption.words
        case .rollingRestart: ["--rolling"]
        case .named(let name, _): [name]
        case .restore(let file, let bump):
            [file] + (bump > 0 ? ["--bump-revision", "\(bump)", "--mark-compacted"] : [])
        case .promote, .remove, .replace, .moveLeader, .defrag, .rotateCertificates, .oldDisk,
            .forceNewCluster, .updateMember, .emptyDisk:
            []
        }
    }

    var requirements: [Capability] {
        let change: [Capability] = [.changes(mustBeScheduled: true), .store(.leader)]
        return switch self.operation {
        case .add, .remove, .replace: change + [.ownUnits, .store(.membership)]
        case .promote, .updateMember: change + [.store(.membership)]
        case .rotateCertificates: [.ownCertificates, .changes(mustBeScheduled: false)]
        case .forceNewCluster: change + [.ownProcesses, .builtInStore]
        case .upgrade(_, nil, nil): [.command(.upgrade)]
        case .emptyDisk, .named: [.service]
        case .corrupt(_, let corruption) where corruption.hasOptions: [.service]
        case .rollingRestart: change
        case .upgrade, .downgrade: change + [.ownUnits, .builtInStore]
        case .moveLeader: [.store(.leader)]
        case .compact: change + [.store(.compaction)]
        case .defrag: [.changes(mustBeScheduled: false), .store(.leader), .store(.defragmentation)]
        case .backup(Fault.latestBackup), .restore(Fault.latestBackup, _): change + [.backupTimer]
        case .backup: change + [.store(.backup)]
        case .restore: change + [.ownUnits, .store(.backup), .store(.etcdFiles)]
        case .corrupt, .oldDisk:
            change + [.ownProcesses, .threeVoters, .store(.membership), .store(.etcdFiles)]
        }
    }

    var mechanism: FaultMechanism { .operation }
    var isInstant: Bool { true }
    var keepsDown: Bool { false }
    var beginsAtRequest: Bool { true }

    func resolve(by resolver: inout TargetResolver) throws(UnfitFault) -> FaultAction {
        switch self.operation {
        // A learner refuses these, so roles do not match it.
        case .moveLeader, .defrag: resolver.running.removeAll(where: resolver.learners.contains)
        default: break
        }
        let all = resolver.mainMembers ?? resolver.members
        var members = try resolver.members(of: self.targets)
        // A zone can also have members of other services.
        if resolver.mainMembers != nil, !members.isEmpty {
            members = members.filter(all.contains)
            guard !members.isEmpty else {
                throw UnfitFault("\(self.targets.words) matches no member of the first service")
            }
        }
        switch self.operation {
        case .add(let name, _):
            let service = all.first.flatMap { resolver.memberServices[$0] }
            return FaultAction(members: [name ?? PlannedRoster.name(after: all, in: service)])
        case .forceNewCluster where members.count == 1:
            return FaultAction(members: members + resolver.members.filter { $0 != members[0] })
        case .restore, .downgrade: return FaultAction(members: all)
        case .forceNewCluster, .oldDisk, .emptyDisk:
            guard members.count > 1 else { return FaultAction(members: members) }
            throw UnfitFault(
                "\(self.targets.words) matches \(members.joined(separator: ", ")); name one member"
            )
        case .moveLeader where members.count > 1:
            let followers = members.filter { $0 != resolver.leader }
            return FaultAction(members: [followers[resolver.random.below(followers.count)]])
        case .promote, .remove, .replace, .updateMember:
            guard members.count > 1 else { return FaultAction(members: members) }
            throw UnfitFault(
                "\(self.targets.words) matches \(members.joined(separator: ", ")), but membership changes"
                    + " one member at a time"
            )
        case .corrupt where members.count > 1:
            throw UnfitFault(
                "\(self.targets.words) matches \(members.joined(separator: ", ")), but corrupt damages"
                    + " one member at a time"
            )
        case .upgrade, .moveLeader, .compact, .defrag, .backup, .corrupt, .rotateCertificates,
            .rollingRestart, .named:
            return FaultAction(members: members)
        }
    }

    /// An operation stops members only for a part of its time; a history's `member` events say when.
    func impair(_ cluster: inout Reachability, resolved: [String]) {}

    /// An operation waits until it is safe, so it may overlap any fault.
    func conflicts(with other: any FaultClass) -> Bool { false }
}
