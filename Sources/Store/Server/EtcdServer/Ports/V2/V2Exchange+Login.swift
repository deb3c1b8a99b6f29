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

/// Authenticates the caller of a v2 request. The core authorizes it.
extension V2Exchange {
    /// Calls `body` if the core admits the caller, so that a refusal comes before any other error.
    ///
    /// A change, like a read with `quorum`, first waits until all earlier entries are applied here. A v2 entry
    /// names no user, so no other member would notice that it was admitted under old permissions.
    func admit(_ access: V2Access, isQuorum: Bool = false, _ body: @escaping () -> Void) {
        self.access = access
        let proceed = {
            self.authenticate { caller in
                self.caller = caller
                if self.isAdmitted { body() } else { self.refuse(.permissionDenied) }
            }
        }
        if self.isChange || isQuorum { self.catchUp(tries: 3, proceed) } else { proceed() }
    }

    /// Users and roles may have changed since the caller was authenticated.
    var isAdmitted: Bool { (try? self.member.core.admit(self.access, by: self.caller)) != nil }

    /// Nothing is proposed yet, so that a new leader may be asked again.
    private func catchUp(tries: Int, _ body: @escaping () -> Void) {
        self.ask(.readBarrier) { result in
            switch result {
            case .success: body()
            case .failure(.leaderChanged) where tries > 1: self.catchUp(tries: tries - 1, body)
            case .failure(let error): self.refuse(error)
            }
        }
    }

    /// Keys have errors of their own.
    private func refuse(_ error: EtcdError) {
        guard case .key = self.access else { return self.send(V2Refusal(error)) }
        self.send(V2Answer(V2Error(error)))
    }

    private func authenticate(_ body: @escaping (Caller) -> Void) {
        guard self.member.core.requiresLogin(for: self.access) else { return body(.nobody) }
        let header = self.request.headers.first(name: "Authorization") ?? ""
        if let (name, password) = Self.basic(header) { return self.logIn(name, password, body) }
        var metadata = GRPCMetadata()
        if !header.isEmpty { metadata.append("authorization", header) }
        let context = CallContext(
            path: self.request.path,
            metadata: metadata,
            deadline: nil,
            peer: self.request.peer,
            commonName: self.commonName
        )
        self.member.checkToken(context, requestBytes: self.body.count) { error in
            if let error { return self.refuse(error) }
            let caller = self.member.caller(context)
            guard self.member.core.isBehind(caller) else { return body(caller) }
            self.ask(.readBarrier) { _ in body(caller) }
        }
    }

    private func logIn(_ name: String, _ password: String, _ body: @escaping (Caller) -> Void) {
        let hashes = self.member.core.passwordHashes(of: name, for: self.access)
        guard !hashes.isEmpty, let phrase = Bcrypt.phrase(password) else {
            return body(.password(name: name, hashes: []))
        }
        self.member.passwordWork.run(
            while: { self.isOpen },
            { hashes.filter { Bcrypt.matches(phrase, $0) } }
        ) { matched in
            guard let matched else { return self.send(V2Answer(V2Error(.tooManyRequests))) }
            body(.password(name: name, hashes: matched))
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
