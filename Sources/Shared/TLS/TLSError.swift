import COpenSSL

/// Why settings cannot be used, or why a connection was refused.
public struct TLSError: Error, Hashable, Sendable, CustomStringConvertible {
    /// One sentence, without the capital.
    public let description: String
    /// etcd's text for the same failure, if programs are known to wait for it in the log.
    package let etcdText: String?

    init(_ description: String, etcdText: String? = nil) {
        (self.description, self.etcdText) = (description, etcdText)
    }
}

/// What OpenSSL has noted on this thread; taking it leaves nothing for the next call to stumble over.
struct LibraryFailure {
    let reason: Int32
    let words: String

    static func take() -> Self {
        let code = ERR_peek_last_error()
        ERR_clear_error()
        return Self(
            reason: ERR_GET_LIB(code) == ERR_LIB_SSL ? ERR_GET_REASON(code) : 0,
            words: ERR_reason_error_string(code).map { String(cString: $0) } ?? "no reason given"
        )
    }

    /// The alert with which the other end gave up, if it did.
    var alert: Int32? {
        let alert = self.reason - SSL_AD_REASON_OFFSET
        return (0...255).contains(alert) ? alert : nil
    }
}
