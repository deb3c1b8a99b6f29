import Access
import NIOCore

/// Checks the signatures of tokens on other threads, and remembers the results.
final class TokenVerifier {
    private static let validMax = 10_000
    /// Anybody can send these, and each can be as long as a header.
    private static let invalidMax = 100
    private static let waitingBytesMax = 64 << 20
    /// What a waiting call takes beside its token and its request.
    private static let callBytes = 1_024

    let tokens: SignedTokens
    private let loop: any EventLoop
    private let threads: ThreadPool
    private var valid: [String: SignedTokens.Claims] = [:]
    private var invalid: Set<String> = []
    /// The tokens of open streams, which are asked about with every message and so must not be forgotten.
    private var inUse: [String: (claims: SignedTokens.Claims?, streams: Int)] = [:]
    /// The calls that wait for each token, in their order.
    private var waiting: [String: [() -> Void]] = [:]
    private var waitingBytes = 0

    init(_ tokens: SignedTokens, threads: Int, on loop: any EventLoop) {
        self.threads = ThreadPool(named: "login", count: threads)
        self.tokens = tokens
        self.loop = loop
    }

    func hasChecked(_ token: String) -> Bool {
        self.valid[token] != nil || self.invalid.contains(token) || self.inUse[token] != nil
    }

    /// Calls `done` when `hasChecked` is true; returns false instead if too many calls wait.
    func check(_ token: String, requestBytes: Int = 0, done: @escaping () -> Void) -> Bool {
        guard self.waitingBytes < Self.waitingBytesMax else { return false }
        let bytes = token.utf8.count + requestBytes + Self.callBytes
        let isFirst = self.waiting[token] == nil
        self.waitingBytes += bytes
        self.waiting[token, default: []].append {
            self.waitingBytes -= bytes
            done()
        }
        guard isFirst else { return true }
        let tokens = self.tokens
        self.threads.run({ tokens.read(token) }, thenOn: self.loop) { claims in
            self.remember(claims, of: token)
            for resume in self.waiting.removeValue(forKey: token) ?? [] { resume() }
        }
        return true
    }

    /// Nil for a token that is invalid, has expired or was not checked.
    func principal(of token: String, at now: Double) -> Principal? {
        guard let claims = self.claims(of: token), now < claims.end else { return nil }
        return claims.principal
    }

    /// Keeps the result for a token that `hasChecked`, until `release`.
    func retain(_ token: String) {
        self.inUse[token] = (self.claims(of: token), (self.inUse[token]?.streams ?? 0) + 1)
    }

    func release(_ token: String) {
        self.inUse[token]?.streams -= 1
        if self.inUse[token]?.streams == 0 { self.inUse[token] = nil }
    }

    private func claims(of token: String) -> SignedTokens.Claims? {
        self.valid[token] ?? self.inUse[token]?.claims
    }

    private func remember(_ claims: SignedTokens.Claims?, of token: String) {
        if let claims {
            if self.valid.count >= Self.validMax { self.valid = [:] }
            self.valid[token] = claims
        } else {
            if self.invalid.count >= Self.invalidMax { self.invalid = [] }
            self.invalid.insert(token)
        }
    }
}
