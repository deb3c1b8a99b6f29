import Basics
public import EtcdAPI

#if PlantedBugs
import PlantedBugs
#endif

/// What one principal may do while permissions are in force.
///
/// Every question throws what its client is told when the answer is no.
public struct Rights {
    private let principal: Principal
    /// Nil if the principal is not a user.
    private let merged: UserRights?
    /// Whether users or roles changed since it was found out who this is.
    public let isOutdated: Bool

    init(_ principal: Principal, _ merged: UserRights?, isOutdated: Bool) {
        self.principal = principal
        self.merged = merged
        self.isOutdated = isOutdated
    }

    private var user: User? { self.merged?.user }
    private var isRoot: Bool { self.merged?.isRoot ?? false }

    /// Has said who it is; the name of a certificate need not be a user's.
    public func beSomebody() throws(EtcdError) {
        if self.principal.revision == 0 { throw .userEmpty }
    }

    public func beRoot() throws(EtcdError) {
        if self.principal.name.isEmpty { throw .userEmpty }
        if self.user == nil { throw .userNotFound }
        if !self.isRoot { throw .permissionDenied }
    }

    public func read(_ key: [UInt8], _ rangeEnd: [UInt8] = []) throws(EtcdError) {
        try self.use(self.merged?.reads, key, rangeEnd)
    }

    public func write(_ key: [UInt8], _ rangeEnd: [UInt8] = []) throws(EtcdError) {
        try self.use(self.merged?.writes, key, rangeEnd)
    }

    /// The keys of a lease, and optional bounds between which they all lie.
    public typealias Attached<Keys> = (keys: Keys, bounds: (first: [UInt8], last: [UInt8])?)

    /// Whoever is told of a lease's keys reads them; root need not have them listed.
    public func read(attached: () -> Attached<some Sequence<[UInt8]>>) throws(EtcdError) {
        if !self.isRoot { try self.use(self.merged?.reads, attached()) }
    }

    /// Whoever prolongs, ends or shares a lease decides over the keys that hang on it.
    public func write(attached: () -> Attached<some Sequence<[UInt8]>>) throws(EtcdError) {
        if !self.isRoot { try self.use(self.merged?.writes, attached()) }
    }

    /// A permission for the bounds covers all keys, so a put need not check each key of its lease.
    private func use(
        _ keys: [KeySet]?,
        _ attached: Attached<some Sequence<[UInt8]>>
    ) throws(EtcdError) {
        if let (first, last) = attached.bounds, (try? self.use(keys, first, last + [0])) != nil {
            return
        }
        for key in attached.keys { try self.use(keys, key, []) }
    }

    private func use(_ keys: [KeySet]?, _ key: [UInt8], _ rangeEnd: [UInt8]) throws(EtcdError) {
        try self.beSomebody()
        if self.isOutdated { throw .authOldRevision }
        guard self.isRoot || KeySet.cover(keys ?? [], key, rangeEnd) else {
            throw .permissionDenied
        }
    }

    // Whole requests.

    /// What every member asks of an entry, and so must be what etcd's ask: they would come to other rows.
    ///
    /// Compactions, alarms and the like are asked about by the member that proposes them.
    public func carryOut(
        _ request: InternalRaftRequest.Request,
        keysOf: (_ lease: Int64) -> Attached<some Sequence<[UInt8]>>
    ) throws(EtcdError) {
        // A transaction may name one lease in every put.
        var leases: Set<Int64> = [0]
        func share(_ lease: Int64) throws(EtcdError) {
            if leases.insert(lease).inserted { try self.write(attached: { keysOf(lease) }) }
        }
        switch request {
        case .range(let range): try self.carryOut(.requestRange(range), share)
        case .put(let put): try self.carryOut(.requestPut(put), share)
        case .deleteRange(let deletion): try self.carryOut(.requestDeleteRange(deletion), share)
        case .txn(let txn): try self.carryOut(.requestTxn(txn), share)
        case .leaseRevoke(let revocation): try share(revocation.id)
        case .authUserGet(let asked) where self.user?.name == Array(asked.name.utf8): break
        case .authRoleGet(let asked) where self.user?.has(asked.role) == true: break
        case .authEnable, .authDisable, .authStatus, .authUserAdd, .authUserDelete, .authUserGet,
            .authUserChangePassword, .authUserGrantRole, .authUserRevokeRole, .authUserList,
            .authRoleList, .authRoleAdd, .authRoleDelete, .authRoleGet, .authRoleGrantPermission,
            .authRoleRevokePermission:
            try self.beRoot()
        case .v2, .compaction, .leaseGrant, .alarm, .leaseCheckpoint, .authenticate,
            .clusterVersionSet, .clusterMemberAttrSet, .downgradeInfoSet, .downgradeVersionTest:
            break
        }
    }

    /// A transaction needs the rights of both its branches, at any depth, and of what it compares.
    private func carryOut(
        _ operation: RequestOp.Request,
        _ share: (Int64) throws(EtcdError) -> Void
    ) throws(EtcdError) {
        switch operation {
        case .requestRange(let range): try self.read(range.key, range.rangeEnd)
        case .requestPut(let put):
            try self.write(put.key)
            try share(put.lease)
            if put.prevKV { try self.read(put.key) }
        case .requestDeleteRange(let deletion):
            try self.write(deletion.key, deletion.rangeEnd)
            if deletion.prevKV { try self.read(deletion.key, deletion.rangeEnd) }
        case .requestTxn(let txn):
            #if PlantedBugs
            var txn = txn
            if PlantedBug.comparisonNeedsNoRight.isAlive { txn.compare = [] }
            #endif
            for compared in txn.compare { try self.read(compared.key, compared.rangeEnd) }
            for branch in [txn.success, txn.failure] {
                for step in branch {
                    if let request = step.request { try self.carryOut(request, share) }
                }
            }
        }
    }
}
