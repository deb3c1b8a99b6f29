/// Which ports of a fixture's members speak TLS; what they show there is for the fixture's flags to say.
package struct FixtureTLS: Sendable {
    /// What a client needs.
    package enum Client: Sendable {
        case files(authority: String, certificate: String, key: String)
        /// The members have made their own certificates, which nobody can judge.
        case trustsAnybody
    }

    package var isForPeers: Bool
    /// Nil for plain text.
    package var client: Client?

    package init(isForPeers: Bool = false, client: Client? = nil) {
        self.isForPeers = isForPeers
        self.client = client
    }

    func clientURL(_ port: Int) -> String { Self.url(port, isSecure: self.client != nil) }
    func peerURL(_ port: Int) -> String { Self.url(port, isSecure: self.isForPeers) }

    private static func url(_ port: Int, isSecure: Bool) -> String {
        "\(isSecure ? "https" : "http")://127.0.0.1:\(port)"
    }
}
