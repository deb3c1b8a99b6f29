public import Access
public import EtcdAPI
import MVCC

/// Whether a caller may: asked when a request comes, again when a read is answered, and by every member when
/// an entry is applied.
extension ReplicaCore {
    public var accounts: Accounts { self.permissions.accounts }

    /// Whether a caller has a token that this member may have yet to hear of; it has after a `readBarrier`.
    public func isBehind(_ caller: Caller) -> Bool {
        guard case .token(let token) = caller else { return false }
        return self.permissions.tokens.mayCome(token, applied: self.appliedIndex)
    }

    /// What a caller may do as things stand here; nil while everybody may do everything.
    public func rights(of caller: Caller) throws(EtcdError) -> Rights? {
        guard self.permissions.accounts.isEnabled else { return nil }
        let principal = try self.principal(caller)
        return self.permissions.accounts.rights(of: principal)
    }

    func principal(_ caller: Caller) throws(EtcdError) -> Principal {
        guard let principal = self.permissions.principal(caller, at: self.now) else {
            throw .invalidAuthToken
        }
        return principal
    }

    /// Refuses what a caller may not ask for at all.
    ///
    /// There is no default here: a new kind of request has to say who may.
    func admit(_ request: ReplicaRequest, by caller: Caller) throws(EtcdError) {
        let keys = self.keyspace.attachedKeys
        switch request {
        // Asked about when they are answered or proposed.
        case .range, .txn, .put, .deleteRange, .accounts: break
        // They tell a client nothing, and a login comes with a password that the shell has looked at.
        case .readBarrier, .login: break
        case .leaseGrant, .leaseRevoke, .leaseTimeToLive, .memberList, .status:
            try self.rights(of: caller)?.beSomebody()
        case .alarm(let alarm) where alarm.action == .get: try self.rights(of: caller)?.beSomebody()
        case .leaseKeepAlive(let renewal):
            guard let rights = try self.rights(of: caller) else { return }
            try rights.beSomebody()
            try rights.write(attached: { keys(renewal.id) })
        case .leaseLeases:
            guard let rights = try self.rights(of: caller) else { return }
            try rights.beSomebody()
            for lease in self.keyspace.lessor.list() {
                try rights.read(attached: { keys(lease.id) })
            }
        case .v2(let command): try self.admit(V2Access(command), by: caller)
        case .v2Membership: try self.admit(.membership, by: caller)
        case .compact, .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .alarm, .hash,
            .hashKV, .moveLeader, .downgrade, .handOver, .commitBarrier:
            try self.rights(of: caller)?.beRoot()
        }
    }

    func check(_ request: InternalRaftRequest.Request, by caller: Caller) throws(EtcdError) {
        try self.rights(of: caller)?.carryOut(request, keysOf: self.keyspace.attachedKeys)
    }

    func check(_ request: InternalRaftRequest.Request, _ header: RequestHeader?) throws(EtcdError) {
        let principal = Principal(name: header?.username ?? "", revision: header?.authRevision ?? 0)
        let rights = self.permissions.accounts.rights(of: principal)
        try rights.carryOut(request, keysOf: self.keyspace.attachedKeys)
    }

    // Watches.

    /// Opens a watcher of a stream, or tells the stream why not.
    public func watch(_ stream: UInt64, _ request: WatchCreateRequest, by caller: Caller = .nobody)
    {
        self.wantsTurn = true
        do throws(EtcdError) {
            try self.rights(of: caller)?.read(
                request.key.isEmpty ? [0] : request.key,
                request.rangeEnd
            )
        } catch {
            return self.keyspace.refuseWatch(stream, because: error.asCancelReason)
        }
        self.permissions.watching[stream] = self.permissions.principal(caller, at: self.now)?.name
        self.keyspace.watch(stream, request)
    }

    /// Ends the watchers whose users may no longer read their keys; etcd tells them on (its issue 14571).
    func reviewWatches() {
        guard self.accounts.isEnabled else { return }
        let (revision, watching) = (self.accounts.revision, self.permissions.watching)
        self.keyspace.cancelWatches { stream, key, rangeEnd in
            let principal = Principal(name: watching[stream] ?? "", revision: revision)
            let rights = self.permissions.accounts.rights(of: principal)
            let isAllowed = (try? rights.read(key, rangeEnd)) != nil
            return isAllowed ? nil : EtcdError.permissionDenied.asCancelReason
        }
    }
}

extension EtcdError {
    /// As Go prints a status; etcd's client compares the whole text to know that it has to log in again.
    fileprivate var asCancelReason: String {
        let code =
            switch self.code {
            case .permissionDenied: "PermissionDenied"
            case .unauthenticated: "Unauthenticated"
            default: "InvalidArgument"
            }
        return "rpc error: code = \(code) desc = \(self.message)"
    }
}
