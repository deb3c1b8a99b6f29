import Access
import Basics
import EtcdAPI
import GRPCTransport
import Platform
import ReplicaCore
import StorePlatform
import TLS

/// What of the service Auth needs a clock, chance or time: who a caller says it is, logins and passwords.
extension Member {
    /// Asked anew for every message of a stream, since a signed token ends.
    func caller(_ context: CallContext) -> Caller {
        guard let token = context.token else {
            // A CA file alone has certificates checked too, but as in etcd makes nobody a user.
            guard let name = context.commonName,
                self.configuration.clientEncryption.settings.demandsCertificate
            else { return .nobody }
            return .certificate(commonName: name)
        }
        guard let verifier = self.tokenVerifier else { return .token(token) }
        return .signed(token, verifier.principal(of: token, at: MonotonicClock.wallSeconds()))
    }

    /// Whether `checkToken` must come before `caller`.
    func hasUncheckedToken(_ context: CallContext) -> Bool {
        guard let verifier = self.tokenVerifier, let token = context.token else { return false }
        return !verifier.hasChecked(token)
    }

    /// Has a call's token checked, if it needs that; `done` gets an error only if too many calls wait.
    func checkToken(
        _ context: CallContext,
        requestBytes: Int = 0,
        done: @escaping (EtcdError?) -> Void
    ) {
        guard let verifier = self.tokenVerifier, let token = context.token,
            !verifier.hasChecked(token)
        else { return done(nil) }
        let isQueued = verifier.check(token, requestBytes: requestBytes) { done(nil) }
        if !isQueued { done(.tooManyRequests) }
    }

    // Logins.

    func authenticate(_ request: AuthenticateRequest, _ call: Call) {
        // Anybody may send these, as long as a request may be, and they wait.
        let name = String(
            decoding: request.name.utf8.prefix(Accounts.nameBytesMax + 1),
            as: UTF8.self
        )
        let phrase = Bcrypt.phrase(request.password)
        self.ask(.readBarrier, isRedirectable: call.isRedirectable) { outcome in
            if case .failed(let error) = outcome { return self.refuse(call, self.status(error)) }
            guard self.core.accounts.isEnabled else {
                return self.refuse(call, self.status(.authNotEnabled))
            }
            guard let user = self.core.accounts.user(name) else {
                return self.refuseLogin(name, call)
            }
            guard user.options?.noPassword != true else {
                let words = "auth: authentication failed, password was given for no password user"
                return self.refuse(call, .unknown(words))
            }
            self.passwordWork.run(
                for: call,
                { phrase.map { Bcrypt.matches($0, user.password) } ?? false }
            ) {
                guard let isRight = $0 else {
                    return self.refuse(call, self.status(.tooManyRequests))
                }
                guard isRight else { return self.refuseLogin(name, call) }
                self.logIn(name, user.password, call)
            }
        }
    }

    private func logIn(_ name: String, _ hash: [UInt8], _ call: Call) {
        func answer(_ token: String) {
            // The password may have been changed while it was looked at, and that ends logins by the old one.
            guard self.core.accounts.user(name)?.password == hash else {
                return self.refuseLogin(name, call)
            }
            self.reply(to: call, with: AuthenticateResponse(header: self.header, token: token))
        }
        switch self.configuration.logins.tokens {
        case .none: self.refuse(call, self.status(.authFailed))
        case .signed:
            let principal = Principal(name: name, revision: self.core.accounts.revision)
            let (tokens, now) = (self.tokenVerifier?.tokens, MonotonicClock.wallSeconds())
            self.passwordWork.runNext {
                tokens?.token(for: principal, at: now)
            } done: { token in
                if let token { return answer(token) }
                self.refuse(call, .unknown("auth: token signing attempted with verify-only key"))
            }
        case .simple:
            self.ask(.login(InternalAuthenticateRequest(name: name, simpleToken: Self.secret()))) {
                do throws(GRPCError) {
                    let login: AuthenticateResponse = try self.message(of: $0)
                    answer(login.token)
                } catch {
                    self.refuse(call, error)
                }
            }
        }
    }

    private func refuseLogin(_ name: String, _ call: Call) {
        // A name that is nobody's is often a password in the wrong field.
        let user = self.core.accounts.user(name) == nil ? "(unknown)" : name
        self.logger.warn(
            "invalid authentication was requested",
            .text("user", user),
            .text("remote", call.responder.peer)
        )
        self.refuse(call, self.status(.authFailed))
    }

    /// Sixteen letters, as etcd's: 91 bits.
    private static func secret() -> String {
        var letters: [UInt8] = []
        while letters.count < 16 {
            letters += Entropy.bytes(128).filter { 65...90 ~= $0 || 97...122 ~= $0 }
        }
        return String(decoding: letters.prefix(16), as: UTF8.self)
    }

    // Passwords.

    func addUser(_ request: AuthUserAddRequest, _ call: Call) {
        var request = request
        guard request.options?.noPassword != true else {
            (request.password, request.hashedPassword) = ("", "")
            return self.ask(.accounts(.authUserAdd(request)), for: call)
        }
        self.hash(request.password, call) { hash in
            (request.password, request.hashedPassword) = (Self.secret(), hash)
            self.ask(.accounts(.authUserAdd(request)), for: call)
        }
    }

    func changePassword(_ request: AuthUserChangePasswordRequest, _ call: Call) {
        func change(to hash: String) {
            let change = AuthUserChangePasswordRequest(
                name: request.name,
                password: hash.isEmpty ? "" : Self.secret(),
                hashedPassword: hash
            )
            self.ask(.accounts(.authUserChangePassword(change)), for: call)
        }
        guard !request.password.isEmpty else { return change(to: request.hashedPassword) }
        self.hash(request.password, call, change)
    }

    /// Makes a password what the log takes.
    ///
    /// Beside the hash its entry gets a password that nobody knows: a member of etcd 3.4 that applies it later
    /// reads that one alone, and would let in whoever gives the empty one.
    private func hash(_ password: String, _ call: Call, _ body: @escaping (String) -> Void) {
        guard password.utf8.count <= Bcrypt.passwordBytesMax else {
            return self.refuse(call, .unknown("bcrypt: password length exceeds 72 bytes"))
        }
        self.ask(.readBarrier) { outcome in
            do throws(EtcdError) {
                if case .failed(let error) = outcome { throw self.error(ofBarrier: error) }
                // The core asks too, but by then the work is done.
                try self.core.rights(of: call.caller)?.beRoot()
                self.hashOffLoop(password, call, body)
            } catch {
                self.refuse(call, self.status(error))
            }
        }
    }

    private func hashOffLoop(_ password: String, _ call: Call, _ body: @escaping (String) -> Void) {
        let cost = self.configuration.logins.bcryptCost
        self.passwordWork.run(for: call, { Bcrypt.hash(password, cost: cost) }) { result in
            guard let result else { return self.refuse(call, self.status(.tooManyRequests)) }
            guard let hash = result else {
                return self.refuse(call, .unknown("bcrypt: password has a zero byte"))
            }
            var text: [UInt8] = []
            Base64.append(hash.span, to: &text)
            body(String(decoding: text, as: UTF8.self))
        }
    }
}

extension CallContext {
    var token: String? {
        guard !self.metadata.isEmpty else { return nil }
        // etcd's client has the first name, the gateway and peers the second.
        let text = self.metadata.first("token") ?? self.metadata.first("authorization")
        return text.map { String($0.trimmingPrefix("Bearer ")) }
    }
}
