/// Who a call says it comes from.
///
/// Indirect, so that a call stays small and nobody's costs no reference.
public indirect enum Caller: Sendable {
    case nobody
    /// The member itself, or a peer that has looked at its client's rights: it may what root may.
    case member
    /// A user, by a simple token; the core knows whose it is.
    case token(String)
    /// A user, by a signed token, and what that says; nil when signature or time are wrong.
    case signed(String, Principal?)
    /// A user, by the common name of a certificate that was verified.
    case certificate(commonName: String)
    /// A user of API v3 or v2, by a password that matched these stored hashes. Valid while one is stored.
    case password(name: String, hashes: [[UInt8]])
}

/// Who a caller turned out to be, as the header of a log entry says it.
public struct Principal: Equatable, Sendable {
    /// Empty for nobody.
    public var name: String
    /// The revision of users and roles at which that was found out; 0 for nobody.
    public var revision: UInt64

    public init(name: String = "", revision: UInt64 = 0) {
        self.name = name
        self.revision = revision
    }
}
