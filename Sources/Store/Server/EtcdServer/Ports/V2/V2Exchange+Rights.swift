import Access
import Basics
import EtcdAPI
import GRPCTransport
import HTTP
import NIOHTTP1
import Platform
import ReplicaCore
import StorePlatform
import V2

/// Who may use the v2 API.
///
/// In etcd it knows only its own users, and is open to all beside a v3 that is locked. Here it is on unless
/// somebody says otherwise, so that while v3's users are enabled nobody is served who has not logged in.
extension V2Exchange {
    enum Need {
        case key([UInt8], writes: Bool, isRecursive: Bool)
        /// Members, statistics, and whether users are enabled.
        case look
        /// v2's users and roles.
        case accounts
        case changeMembers
    }

    /// What a caller has shown of who it is.
    enum Proof {
        case caller(Caller)
        /// With the hashes that its password was found to match.
        case password(name: String, hashes: [[UInt8]])
    }

    /// Calls `body` if the caller may, and refuses it otherwise.
    ///
    /// A change, like a read with `quorum`, first waits until all that was agreed on before it is applied
    /// here: a v2 entry names no user, so nobody would notice that a late member has judged it by old rights.
    func admit(_ need: Need, isQuorum: Bool = false, _ body: @escaping () -> Void) {
        self.need = need
        guard self.isChange || isQuorum else { return self.judge(body) }
        self.catchUp(tries: 3) { self.judge(body) }
    }

    /// Nothing is proposed yet, so that a new leader may be asked again.
    private func catchUp(tries: Int, _ body: @escaping () -> Void) {
        self.ask(.readBarrier) { result in
            switch result {
            case .success: body()
            case .failure(.leaderChanged) where tries > 1: self.catchUp(tries: tries - 1, body)
            case .failure(let error): self.refuse(V2Error(error), or: V2Refusal(error))
            }
        }
    }

    private func judge(_ body: @escaping () -> Void) {
        guard !self.isFree else { return body() }
        func decide(_ proof: Proof?) {
            if let proof {
                self.proof = proof
                if self.isAllowed { return body() }
            }
            self.refuse(V2Error(.unauthorized, V2Refusal.unauthorized.message), or: .unauthorized)
        }
        let said = self.request.headers.first(name: "Authorization") ?? ""
        if let (name, password) = Self.basic(said) {
            return self.logIn(name, password, decide)
        }
        var metadata = GRPCMetadata()
        if !said.isEmpty { metadata.append("authorization", said) }
        let caller = self.member.caller(
            CallContext(
                path: self.request.path,
                metadata: metadata,
                deadline: nil,
                peer: self.request.peer,
                commonName: self.commonName
            )
        )
        guard self.member.core.isBehind(caller) else { return decide(.caller(caller)) }
        self.ask(.readBarrier) { _ in decide(.caller(caller)) }
    }

    /// Whether the caller may by the users and roles as they are, which may have changed since its proof.
    var isAllowed: Bool {
        if self.isFree { return true }
        switch self.proof {
        case .caller(let caller): return self.may(caller)
        case .password(let name, let hashes):
            return self.hashes(of: name).contains(where: hashes.contains)
        }
    }

    /// Keys have errors of their own.
    private func refuse(_ error: V2Error, or refusal: V2Refusal) {
        if case .key = self.need { self.send(V2Answer(error)) } else { self.send(refusal) }
    }

    /// Whether nobody is asked who it is.
    private var isFree: Bool {
        guard !self.member.core.accounts.isEnabled else { return false }
        if case .look = self.need { return true }
        return !self.accounts.isEnabled
    }

    /// Not to be kept: see `V2Accounts`.
    var accounts: V2Accounts { V2Accounts(self.member.core.v2Store) }

    private func may(_ caller: Caller) -> Bool {
        if self.mayByV3(caller) { return true }
        switch caller {
        case .certificate(let name): return self.mayByV2(self.accounts.user(name))
        case .nobody: return self.mayByV2(nil)
        default: return false
        }
    }

    /// v3's permissions are about other keys, so that only its root has any here.
    private func mayByV3(_ caller: Caller) -> Bool {
        guard let rights = try? self.member.core.rights(of: caller) else { return false }
        switch self.need {
        case .look: return (try? rights.beSomebody()) != nil
        // A signed token from before a change of users administers, and is refused for keys.
        case .key where rights.isOutdated: return false
        default: return (try? rights.beRoot()) != nil
        }
    }

    /// Without a user, whether a guest may.
    private func mayByV2(_ user: V2User?) -> Bool {
        let isLocked = self.member.core.accounts.isEnabled
        guard self.accounts.isEnabled, user != nil || !isLocked else { return false }
        switch self.need {
        case .key(let key, let writes, let isRecursive):
            return self.accounts.allow(user, key, writing: writes, isRecursive: isRecursive)
        case .look: return true
        case .accounts: return user?.isRoot == true
        case .changeMembers: return user?.isRoot == true && !isLocked
        }
    }

    /// The hashes of those users of both kinds who have a name, and may.
    private func hashes(of name: String) -> [[UInt8]] {
        var hashes: [[UInt8]] = []
        if let user = self.accounts.user(name), self.mayByV2(user) {
            hashes.append(Array(user.password.utf8))
        }
        if let user = self.member.core.accounts.user(name), user.options?.noPassword != true,
            self.mayByV3(.certificate(commonName: name))
        {
            hashes.append(user.password)
        }
        return hashes
    }

    private func logIn(
        _ name: String,
        _ password: String,
        _ decide: @escaping (Proof?) -> Void
    ) {
        let hashes = self.hashes(of: name)
        guard !hashes.isEmpty, let phrase = Bcrypt.phrase(password) else { return decide(nil) }
        self.member.passwordWork.run(
            while: { self.isOpen },
            { hashes.filter { Bcrypt.matches(phrase, $0) } }
        ) { right in
            guard let right else { return self.send(V2Answer(V2Error(.tooManyRequests))) }
            decide(.password(name: name, hashes: right))
        }
    }

    /// Name and password of RFC 7617.
    private static func basic(_ header: String) -> (String, String)? {
        guard header.lowercased().hasPrefix("basic "),
            let pair = Base64.decode(Array(header.utf8.dropFirst(6)), .strict),
            let colon = pair.firstIndex(of: UInt8(ascii: ":"))
        else { return nil }
        return (
            String(decoding: pair[..<colon], as: UTF8.self),
            String(decoding: pair[(colon + 1)...], as: UTF8.self)
        )
    }
}
