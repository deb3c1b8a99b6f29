import Basics
import EtcdAPI
import HTTP
import NIOHTTP1
import Platform
import ReplicaCore
import StorePlatform
import V2

/// `/v2/auth`.
extension V2Exchange {
    /// Not to be kept: see `V2Accounts`.
    private var accounts: V2Accounts { V2Accounts(self.member.core.v2Store) }

    func serveSwitch() {
        guard self.allows(.GET, .PUT, .DELETE) else { return }
        let method = self.method
        self.admit(method == .GET ? .status : .accounts) {
            self.introduce()
            guard method != .GET else {
                return self.send(line: Array("{\"enabled\":\(self.accounts.isEnabled)}".utf8))
            }
            self.carryOut { accounts throws(V2Refusal) in
                try accounts.planSwitch(on: method == .PUT)
            }
        }
    }

    /// - Parameters:
    ///   - areUsers: Whether it is about users; about roles otherwise.
    ///   - names: What the path has behind that word.
    func serveAccounts(areUsers: Bool, _ names: [String]) {
        guard names.count <= 1 else { return self.send(V2Refusal(400, "Invalid path")) }
        guard names.isEmpty ? self.allows(.GET) : self.allows(.GET, .PUT, .DELETE) else { return }
        self.admit(.accounts) {
            self.introduce()
            do throws(V2Refusal) {
                if areUsers {
                    try self.serveUser(names.first)
                } else {
                    try self.serveRole(names.first)
                }
            } catch {
                self.send(error)
            }
        }
    }

    private func serveRole(_ name: String?) throws(V2Refusal) {
        guard let name else { return self.send(line: self.accounts.describeRoles()) }
        switch self.method {
        case .GET: self.send(line: try self.accounts.describeRole(name))
        case .PUT:
            self.carryOut { accounts throws(V2Refusal) in try accounts.plan(role: name, self.body) }
        default:
            self.carryOut { accounts throws(V2Refusal) in try accounts.planRemoval(ofRole: name) }
        }
    }

    private func serveUser(_ name: String?) throws(V2Refusal) {
        guard let name else { return self.send(line: self.accounts.describeUsers()) }
        switch self.method {
        case .GET: self.send(line: try self.accounts.describeUser(name))
        case .PUT: self.hashAndPut(try V2User(request: self.body, about: name))
        default:
            self.carryOut { accounts throws(V2Refusal) in try accounts.planRemoval(ofUser: name) }
        }
    }

    private func hashAndPut(_ request: V2User) {
        func put(_ user: V2User) {
            self.carryOut { accounts throws(V2Refusal) in try accounts.plan(user) }
        }
        guard !request.password.isEmpty else { return put(request) }
        let cost = self.member.configuration.logins.bcryptCost
        self.member.passwordWork.run(
            while: { self.isOpen },
            { Bcrypt.hash(request.password, cost: cost) }
        ) { result in
            guard let result else { return self.send(V2Refusal(.tooManyRequests)) }
            guard let hash = result else {
                return self.send(V2Refusal(400, "bcrypt: password has a zero byte"))
            }
            var user = request
            user.password = String(decoding: hash, as: UTF8.self)
            put(user)
        }
    }

    /// Plans a change, and makes it; its admission has waited for all that was agreed on before.
    private func carryOut(_ plan: (V2Accounts) throws(V2Refusal) -> V2Plan) {
        do { self.goOn(with: try plan(self.accounts)) } catch { self.send(error) }
    }

    private func goOn(with plan: V2Plan) {
        var rest = plan
        let isLast = plan.preparations.isEmpty
        self.write(isLast ? plan.command : rest.preparations.removeFirst()) { result in
            switch result {
            case .failure(let error): self.send(V2Refusal(error))
            case .success(let answer) where answer.isRefusal:
                self.send(.json(answer.body, status: answer.status))
            case .success where !isLast: self.goOn(with: rest)
            case .success(let answer) where !answer.isSuccess: self.send(plan.failure)
            case .success: self.send(line: plan.body, status: plan.status)
            }
        }
    }

    private func send(line: [UInt8], status: Int = 200) {
        self.send(.json(line.isEmpty ? [] : line + [UInt8(ascii: "\n")], status: status))
    }
}
