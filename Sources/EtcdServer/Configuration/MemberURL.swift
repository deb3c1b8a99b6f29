package struct MemberURL: Sendable, Hashable {
    /// "http", "https", "unix" or "unixs".
    package let scheme: String
    /// A name or an address, without the brackets of IPv6.
    package let host: String
    /// The port; 0 for Unix sockets.
    package let port: Int
    /// The URL as it was written.
    package let text: String

    /// The URL of a TCP port; the host is an address or a name, without brackets.
    init(scheme: String, host: String, port: Int) {
        self.scheme = scheme
        self.host = host
        self.port = port
        self.text = "\(scheme)://\(host.contains(":") ? "[\(host)]" : host):\(port)"
    }

    /// Reads one URL.
    ///
    /// - Throws: etcd's sentence about what is wrong with it.
    package init(parsing text: String) throws(MemberURLError) {
        let trimmed = text.trimmed
        let colons = trimmed.firstRange(of: "://")
        let scheme = trimmed[..<(colons?.lowerBound ?? trimmed.startIndex)].lowercased()
        guard let colons, ["http", "https", "unix", "unixs"].contains(scheme) else {
            throw MemberURLError("URL scheme must be http, https, unix, or unixs: \(trimmed)")
        }
        self.scheme = scheme
        let rest = trimmed[colons.upperBound...]
        self.text = "\(scheme)://\(rest)"
        if scheme.hasPrefix("unix") {
            self.host = String(rest)
            self.port = 0
            return
        }
        let address = rest.prefix { $0 != "/" && $0 != "?" && $0 != "#" }
        guard let (host, port) = Self.split(address) else {
            throw MemberURLError(#"URL address does not have the form "host:port": \#(trimmed)"#)
        }
        guard address.endIndex == rest.endIndex else {
            throw MemberURLError("URL must not contain a path: \(trimmed)")
        }
        self.host = host
        self.port = port
    }

    static func split(_ address: Substring) -> (host: String, port: Int)? {
        guard let colon = address.lastIndex(of: ":") else { return nil }
        var host = address[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
        } else if host.contains(":") {
            return nil
        }
        let digits = address[address.index(after: colon)...]
        guard digits.first != "+", let port = UInt16(digits) else { return nil }
        return (String(host), Int(port))
    }

    /// Whether it stands for every address of this machine, in the notations that listeners take.
    var isWildcard: Bool { ["0.0.0.0", "::"].contains(self.host) }

    package var isSecure: Bool { self.scheme == "https" || self.scheme == "unixs" }

    /// Reads URLs separated by commas, without repetitions, sorted as etcd sorts them.
    package static func list(_ text: String) -> Result<[MemberURL], MemberURLError> {
        let parts = text.split(separator: ",", omittingEmptySubsequences: false)
        guard !text.isEmpty else { return .failure(MemberURLError("no valid URLs given")) }
        do throws(MemberURLError) {
            var urls: [MemberURL] = []
            for part in parts {
                let url = try MemberURL(parsing: String(part))
                if !urls.contains(where: { $0.text == url.text }) { urls.append(url) }
            }
            return .success(urls.sorted { $0.text < $1.text })
        } catch {
            return .failure(error)
        }
    }
}

extension [MemberURL] {
    /// Those that need a socket of their own: a wildcard serves its port on every address.
    var sockets: [MemberURL] {
        let open = Set(self.filter(\.isWildcard).map(\.port))
        var taken: Set<Int> = []
        return self.filter { url in
            !open.contains(url.port) || (url.isWildcard && taken.insert(url.port).inserted)
        }
    }
}

package struct MemberURLError: Error, Equatable, CustomStringConvertible {
    /// etcd's sentence.
    package let description: String

    init(_ description: String) {
        self.description = description
    }
}

extension Result where Failure == MemberURLError {
    var refusal: String? {
        if case .failure(let error) = self { error.description } else { nil }
    }
}

extension String {
    var trimmed: String {
        let start = self.drop { $0.isWhitespace }
        guard let last = start.lastIndex(where: { !$0.isWhitespace }) else { return "" }
        return String(start[...last])
    }
}
