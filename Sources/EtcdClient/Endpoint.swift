import Basics

/// Where a member listens for clients.
public struct Endpoint: Hashable, Sendable, CustomStringConvertible {
    /// A name or an IP address; an IPv6 address without its brackets; empty for a Unix socket.
    public var host: String
    /// The TCP port; 0 for a Unix socket.
    public var port: Int
    /// The file of a Unix socket; nil for a TCP port.
    public var path: String?
    /// Whether it is known to speak TLS.
    public var isSecure = false

    /// Makes an endpoint of its parts.
    public init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Reads `http://host:port`, `host:port` or `unix://path`, or the same with `https` and `unixs`;
    /// the port is 2379 when there is none.
    ///
    /// - Throws: `EndpointError`, which says what is wrong with the text.
    public init(parsing text: String) throws(EndpointError) {
        do throws(MemberURL.Flaw) {
            let whole = text.contains("://") ? text : "http://\(text)"
            let url = try MemberURL(parsing: whole, defaultPort: 2379)
            guard url.isUnix || url.isBare && !url.host.isEmpty else { throw .more }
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

    /// As `init(parsing:)` reads it.
    public var description: String {
        self.path.map { "\(self.isSecure ? "unixs" : "unix")://\($0)" }
            ?? MemberURL(self.isSecure ? .https : .http, self.host, self.port).text
    }
}

/// Why a text names no endpoint.
public struct EndpointError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The text.
    public var text: String
    /// What is wrong with it.
    public var problem: String

    /// One sentence for the user.
    public var description: String { "endpoint \"\(self.text)\": \(self.problem)" }
}
