import HTTP
import NIOHTTP1

/// Decides which requests reach the board.
///
/// Other users of the machine and other pages in the browser can connect to a loopback port. The token
/// stops both. The `Host` check also stops DNS rebinding, and the `Origin` check a page that has learnt
/// the token.
struct BoardAccess: Sendable {
    enum Decision {
        /// The request's path below the token.
        case allowed(String)
        case refused(HTTPResponse)
    }

    /// The first component of every path, so that the page's relative URLs carry it: 128 random bits.
    let token = String((0..<32).map { _ in Array("0123456789abcdef")[Int.random(in: 0..<16)] })

    func decide(_ request: HTTPRequest) -> Decision {
        let hosts = request.headers["Host"]
        guard hosts.count == 1, Self.isLoopback(hosts[0]) else {
            return .refused(.text(403, "the board answers only to 127.0.0.1 and localhost"))
        }
        let origins = request.headers["Origin"]
        guard origins == ["http://\(hosts[0])"] || origins.isEmpty && request.method == .GET else {
            return .refused(.text(403, "the board accepts requests only from its own page"))
        }
        let parts = request.path.split(
            separator: "/",
            maxSplits: 2,
            omittingEmptySubsequences: false
        )
        guard parts.count > 1, self.isToken(parts[1]) else {
            return .refused(
                .text(403, "the token is missing or wrong; open the URL that tern printed")
            )
        }
        guard parts.count > 2 else {
            var redirect = HTTPResponse.empty(308)
            redirect.headers.append(("Location", "/\(self.token)/"))
            return .refused(redirect)
        }
        return .allowed(String(parts[2]))
    }

    /// Any port is accepted, because `ssh -L` may forward another one.
    private static func isLoopback(_ host: String) -> Bool {
        host.lowercased().wholeMatch(of: /(127\.0\.0\.1|localhost|\[::1\])(:[0-9]+)?/) != nil
    }

    /// Compares in constant time.
    private func isToken(_ text: Substring) -> Bool {
        text.utf8.count == self.token.utf8.count
            && zip(text.utf8, self.token.utf8).reduce(UInt8(0)) { $0 | ($1.0 ^ $1.1) } == 0
    }
}
