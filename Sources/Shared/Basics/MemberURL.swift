/// Where a member listens or is reached: a TCP port, or the file of a Unix socket.
///
/// This is the one reader of URLs. It takes what any of its users takes; each of them then asks what
/// it needs of the parts.
package struct MemberURL: Hashable, Sendable, CustomStringConvertible {
    package enum Scheme: String, Codable, Sendable {
        case http, https, unix, unixs
    }

    /// Why a text is no URL, or not one that its user takes.
    package enum ParseError: String, Error, CustomStringConvertible {
        case scheme = "it must begin with http:// or https://"
        case noPort = "it must name a port, as in http://127.0.0.1:2379"
        case port = "its port must be a number from 1 to 65535"
        case brackets = "an IPv6 address belongs in brackets"
        case noIPv6 = "its host is not a valid IPv6 address"
        case more = "it must be a scheme, a host and a port, nothing more"
        /// The limit is SwiftNIO's, four bytes short of Linux's.
        case socketFile = "the path of a Unix socket must have 1 to 103 bytes"

        package var description: String { self.rawValue }
    }

    package let scheme: Scheme
    /// A name, or an address without the brackets of IPv6; empty for a Unix socket.
    package let host: String
    /// 0 for a Unix socket, and where the system is to choose.
    package let port: Int
    /// What follows the port, or a socket's file: `unix://localhost:2379` is a file of that name.
    package let path: String
    /// As it was written but for the scheme's case; members compare this, and it goes into their ids.
    package let text: String

    /// The URL of a TCP port.
    package init(_ scheme: Scheme, _ host: String, _ port: Int) {
        (self.scheme, self.host, self.port, self.path) = (scheme, host, port, "")
        self.text = "\(scheme.rawValue)://\(Self.authority(host, port))"
    }

    /// Spaces around the text do not count; without a `defaultPort` it has to name one.
    package init(parsing text: String, defaultPort: Int? = nil) throws(ParseError) {
        let text = text.trimmed
        guard let mark = text.firstRange(of: "://"),
            let scheme = Scheme(rawValue: text[..<mark.lowerBound].lowercased())
        else { throw .scheme }
        let rest = text[mark.upperBound...]
        self.scheme = scheme
        self.text = "\(scheme.rawValue)://\(rest)"
        if scheme == .unix || scheme == .unixs {
            guard (1...103).contains(rest.utf8.count), !rest.contains("\0") else {
                throw .socketFile
            }
            (self.host, self.port, self.path) = ("", 0, String(rest))
        } else {
            let address = rest.prefix { !"/?#".contains($0) }
            (self.host, self.port) = try Self.split(address, defaultPort: defaultPort)
            self.path = String(rest[address.endIndex...])
        }
    }

    /// Reads `host:port` or `[address]:port`.
    package static func split(
        _ address: Substring,
        defaultPort: Int? = nil
    ) throws(ParseError) -> (host: String, port: Int) {
        let colon = address.last == "]" ? nil : address.lastIndex(of: ":")
        var host = address[..<(colon ?? address.endIndex)]
        if host.first == "[", host.last == "]" {
            host = host.dropFirst().dropLast()
        } else if host.contains(":") {
            throw .brackets
        }
        guard let colon else {
            guard let defaultPort else { throw .noPort }
            return (String(host), defaultPort)
        }
        guard let port = UInt16(address[colon...].dropFirst()) else { throw .port }
        return (String(host), Int(port))
    }

    /// `host:port`, with brackets around an IPv6 address.
    package static func authority(_ host: String, _ port: Int) -> String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    /// What a request's head names; a socket's path could not stand there.
    package var authority: String {
        self.isUnix ? "localhost" : Self.authority(self.host, self.port)
    }

    package var description: String { self.text }
    package var isUnix: Bool { self.scheme == .unix || self.scheme == .unixs }
    package var isSecure: Bool { self.scheme == .https || self.scheme == .unixs }
    /// Whether nothing but a slash follows the port.
    package var isBare: Bool { self.isUnix || self.path.isEmpty || self.path == "/" }
    /// Whether it stands for every address of a machine, so that nobody can connect to it.
    package var isWildcard: Bool { ["0.0.0.0", "::", "0:0:0:0:0:0:0:0"].contains(self.host) }
}
