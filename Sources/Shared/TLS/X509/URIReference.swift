/// The authority of a URI, which is checked as Go's `url.Parse` checks it.
struct URIReference {
    /// Empty if the URI has no authority.
    private(set) var hostAndPort: DER.Bytes = []

    private static let colon = UInt8(ascii: ":")
    private static let slash = UInt8(ascii: "/")
    private static let percent = UInt8(ascii: "%")

    init(_ text: DER.Bytes) throws {
        var rest = text.prefix { $0 != UInt8(ascii: "#") }
        try Self.checkEscapes(text[rest.endIndex...])
        try DER.require(rest.allSatisfy { $0 >= 0x20 && $0 != 0x7F })
        rest = rest.prefix { $0 != UInt8(ascii: "?") }
        let scheme = rest.prefix { $0.isAlphanumeric(or: "+-.") }
        let hasScheme =
            scheme.first?.isASCIILetter == true && rest[scheme.endIndex...].first == Self.colon
        if hasScheme {
            rest = rest.dropFirst(scheme.count + 1)
            // An opaque URI, such as a URN.
            guard rest.first == Self.slash else { return }
        }
        try DER.require(!rest.prefix { $0 != Self.slash }.contains(Self.colon))
        if rest.starts(with: "//".utf8), hasScheme || !rest.starts(with: "///".utf8) {
            let authority = rest.dropFirst(2).prefix { $0 != Self.slash }
            self.hostAndPort = try Self.hostAndPort(of: authority)
        }
        try Self.checkEscapes(rest)
    }

    /// The host; throws if there is none, or if it is an IP address.
    func domain() throws -> DomainName {
        let parts = self.hostAndPort.split(separator: Self.colon, omittingEmptySubsequences: false)
        let host = String(decoding: parts[0], as: UTF8.self)
        try DER.require(!self.hostAndPort.isEmpty && parts.count <= 2)
        try DER.require(!host.hasPrefix("[") && IPAddress(text: host) == nil)
        return try DomainName(parts[0])
    }

    private static func hostAndPort(of authority: DER.Bytes) throws -> DER.Bytes {
        var host = authority
        if let at = authority.lastIndex(of: UInt8(ascii: "@")) {
            let user = authority[..<at]
            try DER.require(user.allSatisfy { $0.isAlphanumeric(or: "-._:~!$&'()*+,;=%@") })
            host = authority[(at + 1)...]
        }
        var port = host.lastIndex(of: Self.colon).map { host[$0...] } ?? []
        let isLiteral = host.first == UInt8(ascii: "[")
        if isLiteral {
            guard let end = host.lastIndex(of: UInt8(ascii: "]")) else { throw DER.Invalid() }
            port = host[(end + 1)...]
        }
        try DER.require(port.isEmpty || port.first == Self.colon)
        try DER.require(port.dropFirst().allSatisfy(\.isASCIIDigit))
        try DER.require(host.allSatisfy { $0.isAlphanumeric(or: "-._~!$&'()*+,;=:[]<>\"%") })
        // No other escape stands for a character that a host in a certificate may have.
        for index in host.indices where host[index] == Self.percent {
            try DER.require(host[index...].starts(with: "%25".utf8))
        }
        return host
    }

    private static func checkEscapes(_ text: DER.Bytes) throws {
        for index in text.indices where text[index] == Self.percent {
            let digits = text[(index + 1)...].prefix(2)
            try DER.require(
                digits.count { $0.isASCIIDigit || (0x61...0x66).contains($0.asciiLowercased) } == 2
            )
        }
    }
}
