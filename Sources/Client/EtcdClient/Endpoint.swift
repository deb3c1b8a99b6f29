import Basics
import Glibc

/// The client address of a member.
public struct Endpoint: Hashable, Sendable, CustomStringConvertible {
    /// A name or an IP address; an IPv6 address without its brackets; empty for a Unix socket.
    public var host: String
    /// The TCP port; 0 for a Unix socket.
    public var port: Int
    /// The path of a Unix socket; nil for a TCP port.
    public var path: String?
    /// Whether the endpoint is known to use TLS.
    public var isSecure = false

    /// Creates a TCP endpoint.
    public init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Parses an endpoint like etcd's Go client: `host:port`, `http://host:port`, `unix:path` or
    /// `unix://path`, or the same with `https` and `unixs`.
    ///
    /// A URL's user, path and query are ignored. An empty host before a port means the local
    /// machine. The port defaults to 2379, and may be a name from `/etc/services`.
    ///
    /// - Throws: `EndpointError` if the text is invalid.
    public init(parsing text: String) throws(EndpointError) {
        do throws(MemberURL.ParseError) {
            let url = try MemberURL(parsing: Self.url(of: text.trimmed), defaultPort: 2379)
            guard url.isUnix || !url.host.isEmpty else { throw .more }
            guard url.isUnix || url.port > 0 else { throw .port }
            self.isSecure = url.isSecure
            self.host = url.host
            self.port = url.port
            self.path = url.isUnix ? url.path : nil
        } catch {
            let schemes = "only http://, https://, unix:// and unixs:// are supported"
            let problem = error == .scheme ? schemes : "\(error)"
            throw EndpointError(text: text, problem: problem)
        }
    }

    /// Any spelling of an endpoint as `scheme://host:port` or `scheme://path`.
    private static func url(of text: String) -> String {
        for scheme in ["unix:", "unixs:"] where text.lowercased().hasPrefix(scheme) {
            return scheme + "//" + text.dropFirst(scheme.count).trimmingPrefix("//")
        }
        let mark = text.firstRange(of: "://")
        let scheme = mark.map { text[..<$0.lowerBound] } ?? "http"
        let authority = text[(mark?.upperBound ?? text.startIndex)...].prefix {
            !"/?#".contains($0)
        }
        var address = String(authority.split(separator: "@").last ?? "")
        // A URL escapes the percent sign before an IPv6 zone.
        if mark != nil { address.replace("%25", with: "%") }
        if address.first == ":" { address = "localhost" + address }
        if let colon = address.lastIndex(of: ":"),
            let port = Self.port(ofService: String(address[colon...].dropFirst()))
        {
            address = "\(address[...colon])\(port)"
        }
        return "\(scheme)://\(address)"
    }

    private static func port(ofService name: String) -> UInt16? {
        guard name.first?.isLetter == true else { return nil }
        var entry = servent()
        var found: UnsafeMutablePointer<servent>?
        var buffer = [CChar](repeating: 0, count: 1_024)
        getservbyname_r(name, "tcp", &entry, &buffer, buffer.count, &found)
        return found == nil ? nil : UInt16(bigEndian: UInt16(truncatingIfNeeded: entry.s_port))
    }

    /// The endpoint in the syntax of `init(parsing:)`.
    public var description: String {
        self.path.map { "\(self.isSecure ? "unixs" : "unix")://\($0)" }
            ?? MemberURL(self.isSecure ? .https : .http, self.host, self.port).text
    }
}

/// An error for an invalid endpoint.
public struct EndpointError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The invalid text.
    public var text: String
    /// The reason that it is invalid.
    public var problem: String

    /// A one-sentence description.
    public var description: String { "endpoint \"\(self.text)\": \(self.problem)" }
}
