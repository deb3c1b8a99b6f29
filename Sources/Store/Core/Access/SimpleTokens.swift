/// The logins that a member has seen pass in the log, each for as long as it is used here.
///
/// A token is a secret that the proposing member drew, a point, and a place in the log. They are in memory
/// alone, as in etcd: after a restart clients log in again.
public struct SimpleTokens: Sendable {
    private let lifeTicks: UInt64
    private var logins: [Substring: (user: String, end: UInt64)] = [:]
    /// At how many logins those that are over are taken out.
    private var sweepCount = 64

    public init(lifeTicks: UInt64) {
        self.lifeTicks = lifeTicks
    }

    public mutating func add(_ secret: String, of user: String, at now: UInt64) {
        // A member that signs its tokens logs none.
        guard !secret.isEmpty else { return }
        if self.logins.count >= self.sweepCount {
            self.logins = self.logins.filter { $0.value.end > now }
            self.sweepCount = max(64, 2 * self.logins.count)
        }
        self.logins[secret[...]] = (user, now + self.lifeTicks)
    }

    /// Whose a token is; it lives on from now.
    public mutating func use(_ token: String, at now: UInt64) -> String? {
        guard let (secret, _) = Self.parts(token), let login = self.logins[secret], login.end > now
        else { return nil }
        self.logins[secret] = (login.user, now + self.lifeTicks)
        return login.user
    }

    /// Whether a token that is unknown here may be of a login that is still to be applied.
    public func mayCome(_ token: String, applied: UInt64) -> Bool {
        guard let (secret, index) = Self.parts(token) else { return false }
        return index >= applied && self.logins[secret] == nil
    }

    public mutating func forget(_ user: String) {
        self.logins = self.logins.filter { !$0.value.user.utf8.elementsEqual(user.utf8) }
    }

    public mutating func forgetAll() { self.logins = [:] }

    /// The place is no part of the secret: etcd's versions differ by one about it.
    private static func parts(_ token: String) -> (secret: Substring, index: UInt64)? {
        guard let point = token.utf8.firstIndex(of: UInt8(ascii: ".")),
            let index = UInt64(token[token.utf8.index(after: point)...])
        else { return nil }
        return (token[..<point], index)
    }
}
