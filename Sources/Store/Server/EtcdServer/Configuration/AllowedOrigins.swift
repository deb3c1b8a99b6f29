import StoreBasics

/// The origins of `--cors`, whose web pages may send requests.
///
/// A browser names the origin in every request that can change something. The member's own origin is no
/// exception, because a page can have its own name resolve to the member.
package struct AllowedOrigins: Sendable {
    private let named: Set<String>
    /// Whether the list has `*`.
    package let allowsAll: Bool

    init(_ list: [String]) throws(ProgramError) {
        let named = list.filter { $0 != "*" }
        for origin in named {
            let parts = origin.split(separator: "://", omittingEmptySubsequences: false)
            guard parts.count == 2, !parts.contains(""), !parts[1].contains(where: "/*".contains)
            else {
                throw ProgramError(
                    "--cors takes * or origins such as https://app.example:8443, without a path "
                        + "(set to \(GoValue.quoted(origin)))"
                )
            }
        }
        self.named = Set(named.map(Self.canonical))
        self.allowsAll = named.count < list.count
    }

    /// Whether a page may also use the cookies and the certificate that its browser adds unasked.
    ///
    /// As in CORS, `*` does not extend to those.
    package func names(_ origin: String) -> Bool { self.named.contains(Self.canonical(origin)) }

    /// Why a request with this `Origin` header is refused; nil if it is not.
    package func refusal(of origin: String?) -> String? {
        guard let origin, !self.allowsAll, !self.names(origin) else { return nil }
        return "the origin \(GoValue.quoted(origin)) is not allowed by --cors"
    }

    /// As a browser writes it: in lower case, and without the scheme's default port.
    private static func canonical(_ origin: String) -> String {
        let origin = origin.lowercased()
        for (scheme, port) in [("http://", ":80"), ("https://", ":443")]
        where origin.hasPrefix(scheme) && origin.hasSuffix(port) {
            return String(origin.dropLast(port.count))
        }
        return origin
    }
}
