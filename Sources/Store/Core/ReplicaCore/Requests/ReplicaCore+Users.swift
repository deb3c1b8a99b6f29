import Access
import Basics
import EtcdAPI
import MVCC
import Raft

#if PlantedBugs
import PlantedBugs
#endif

/// The service Auth: what is asked and changed of users and roles, and logins.
extension ReplicaCore {
    /// Answers a question, or proposes a change; all that was agreed on before it came is applied.
    func serve(
        _ token: UInt64,
        accounts request: AccountsRequest,
        by caller: Caller
    ) throws(EtcdError) {
        switch request {
        case .authStatus where self.options.isAuthStatusPublic: break
        default: try self.check(request, by: caller)
        }
        if let answer = try self.permissions.accounts.answer(request, self.fullHeader) {
            let start = self.answers.bytes.count
            self.answers.raw(answer.span)
            return self.answer(token, from: start)
        }
        guard request.newName.utf8.count <= Accounts.nameBytesMax else { throw .nameTooLong }
        // etcd 3.4 reads no hash from an entry, and would not know the password.
        if request.hasHash, self.hasMemberBefore35 { throw .notCapable }
        self.propose(token, request, by: caller)
    }

    /// Carries out an entry of the service Auth, whose author may.
    func applyToAccounts(
        _ request: AccountsRequest,
        _ entry: Entry,
        into writer: inout WireWriter
    ) throws(EtcdError) {
        if case .authenticate(let login) = request {
            return try self.logIn(login, entry, into: &writer)
        }
        guard request.newName.utf8.count <= Accounts.nameBytesMax else {
            return self.refuse(
                entry,
                "adds a user or a role whose name has more than \(Accounts.nameBytesMax) "
                    + "bytes; run etcd in place of this member"
            )
        }
        let rows = try self.permissions.accounts.apply(request, hash: self.options.hashPassword)
        for row in rows {
            if let value = row.value {
                self.keyspace.store.put(row.table.bucket, row.key.span, value.span)
            } else {
                self.keyspace.store.delete(row.table.bucket, row.key.span)
            }
        }
        switch request {
        case .authDisable: self.permissions.tokens.forgetAll()
        case .authUserDelete(let deleted): self.permissions.tokens.forget(deleted.name)
        case .authUserChangePassword(let changed): self.permissions.tokens.forget(changed.name)
        default: break
        }
        if !rows.isEmpty { self.reviewWatches() }
        // The answers to all changes have this one field.
        AuthEnableResponse(header: self.fullHeader).write(to: &writer)
    }

    private func logIn(
        _ login: InternalAuthenticateRequest,
        _ entry: Entry,
        into writer: inout WireWriter
    ) throws(EtcdError) {
        guard self.permissions.accounts.isEnabled else { throw .authNotEnabled }
        guard let user = self.permissions.accounts.user(login.name),
            user.options?.noPassword != true
        else { throw .authFailed }
        self.permissions.tokens.add(login.simpleToken, of: login.name, at: self.now)
        // The place that etcd's members expect behind the secret: from 3.5 on that of the entry before.
        let index = self.hasMemberBefore35 ? entry.index : entry.index - 1
        AuthenticateResponse(header: self.fullHeader, token: "\(login.simpleToken).\(index)")
            .write(to: &writer)
    }

    /// Takes over the users and roles of a received database.
    func noteAccounts(_ accounts: Accounts) {
        #if PlantedBugs
        if PlantedBug.snapshotWithoutRoles.isAlive { return }
        #endif
        self.permissions.accounts = accounts
        // Among the entries that it stands for may be some that ended logins.
        self.permissions.tokens.forgetAll()
        self.reviewWatches()
    }
}

extension AccountsRequest {
    /// The name of the user or role that it adds, if it does.
    fileprivate var newName: String {
        switch self {
        case .authUserAdd(let added): added.name
        case .authRoleAdd(let added): added.name
        default: ""
        }
    }

    fileprivate var hasHash: Bool {
        switch self {
        case .authUserAdd(let added): !added.hashedPassword.isEmpty
        case .authUserChangePassword: true
        default: false
        }
    }
}
