import Access
import Basics
import EtcdAPI
import Histories
import ReplicaCore
import WorkloadMessages
import Workloads

/// How users come to be, and how clients say who they are.
extension World {
    /// What has to be done, in this order, before a workload with users begins.
    static func setup(for users: [String]) -> [CallMessage] {
        guard !users.isEmpty else { return [] }
        let root = Accounts.root
        return (users + [root]).map { .other(.accounts(.authUserAdd(.init(name: $0))), .userAdd) }
            + [
                CallMessage(AccessMessage.grantRole(.init(user: root, role: root))),
                .other(.accounts(.authEnable(.init())), .authEnable),
            ]
    }

    /// Has a client do what it needs before its next operation; false when that is nothing.
    ///
    /// These calls are in no history, and are made again until they succeed.
    func prepare(_ number: Int) -> Bool {
        if let step = self.operator.setup.first {
            self.begin(number, -1, step, as: .setup(number, left: self.operator.setup.count))
            return true
        }
        let tokens = self.clients[number].tokens
        guard self.options.usesTokens,
            let user = self.options.workload.users.first(where: { tokens[$0] == nil })
        else { return false }
        self.operator.loginCount += 1
        let secret = "secret\(self.operator.loginCount)"
        let login = InternalAuthenticateRequest(name: user, simpleToken: secret)
        self.begin(number, -1, .other(.login(login), .authenticate), as: .login(number, user: user))
        return true
    }

    /// Takes the end of one of those calls; `ending` is nil when it succeeded.
    func prepared(_ number: Int, _ call: Call, _ ending: CallEnding?) {
        switch call.asker {
        case .setup(_, let left) where left == self.operator.setup.count:
            guard ending == nil || ending?.etcdError == .userAlreadyExist else { break }
            self.operator.setup.removeFirst()
        case .login(_, let user) where ending == nil:
            self.clients[number].tokens[user] = try? AuthenticateResponse(decoding: call.answer)
                .token
        default: break
        }
        self.release(number)
    }

    /// Who a call says it is: a user by its token or its certificate, and root where no user asks.
    func caller(of call: Call) -> Caller {
        guard case .client(let number) = call.asker, let user = self.user(of: call) else {
            return .certificate(commonName: Accounts.root)
        }
        return self.clients[number].tokens[user].map(Caller.token) ?? .certificate(commonName: user)
    }

    /// A member that has started again, or was sent a snapshot, knows no token.
    func forgetToken(_ number: Int, of call: Call) {
        if let user = self.user(of: call) { self.clients[number].tokens[user] = nil }
    }

    private func user(of call: Call) -> String? {
        let label = self.history.operations[call.operation].user
        return label == 0 ? nil : self.history.labels[Int(label)]
    }
}

extension CallMessage {
    init(_ message: AccessMessage) {
        self =
            switch message {
            case .addRole(let change): .other(.accounts(.authRoleAdd(change)), .roleAdd)
            case .deleteRole(let change): .other(.accounts(.authRoleDelete(change)), .roleDelete)
            case .grantRole(let change):
                .other(.accounts(.authUserGrantRole(change)), .userGrantRole)
            case .revokeRole(let change):
                .other(.accounts(.authUserRevokeRole(change)), .userRevokeRole)
            case .grantPermission(let change):
                .other(.accounts(.authRoleGrantPermission(change)), .roleGrantPermission)
            case .revokePermission(let change):
                .other(.accounts(.authRoleRevokePermission(change)), .roleRevokePermission)
            }
    }
}
