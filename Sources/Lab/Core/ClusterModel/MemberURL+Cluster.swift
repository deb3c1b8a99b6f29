package import Basics

extension MemberURL {
    /// Reads a URL of a cluster file: `http://127.0.0.1:2379` or `https://[::1]:2379`, nothing more.
    ///
    /// Links stand between TCP ports, so there are no Unix sockets here.
    package init(member text: String) throws(ParseError) {
        let url = try MemberURL(parsing: text)
        guard !url.isUnix else { throw .scheme }
        guard url.port > 0 else { throw .port }
        let host = url.host
        if text.contains("[") {
            guard host.contains(":"), host.allSatisfy({ $0.isHexDigit || ":.".contains($0) })
            else { throw .noIPv6 }
        }
        let isPlain = host.allSatisfy { $0.isLetter || $0.isNumber || ":.-_".contains($0) }
        guard url.isBare, !host.isEmpty, isPlain, host.allSatisfy(\.isASCII) else { throw .more }
        self.init(url.scheme, host, url.port)
    }

    /// True when the host is an address rather than a name; etcd listens on nothing else but
    /// `localhost`.
    package var isAddress: Bool {
        Self.isAddress(self.host)
    }

    package static func isAddress(_ host: String) -> Bool {
        if host.contains(":") { return true }
        let parts = host.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 4
            && parts.allSatisfy { part in
                part.allSatisfy(\.isASCII) && (Int(part).map((0...255).contains) ?? false)
            }
    }

    /// True for 127.0.0.0/8, `::1` and `localhost`.
    package static func isLoopback(_ host: String) -> Bool {
        host == "localhost" || host == "::1" || (self.isAddress(host) && host.hasPrefix("127."))
    }
}

extension MemberURL: Codable {
    /// Reads the URL from its text.
    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        let text = try container.decode(String.self)
        do {
            try self.init(member: text)
        } catch {
            throw DecodingError.dataCorruptedError(
                in: container,
                debugDescription: "\(text) is not a valid member URL: \(error)"
            )
        }
    }

    /// Writes the URL as its text.
    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(self.description)
    }
}
