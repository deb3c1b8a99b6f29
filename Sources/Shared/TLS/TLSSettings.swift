/// How one end of a connection proves itself, and whom it trusts.
///
/// Files are PEM. They are read for every handshake, so that what replaces them counts from the next one.
/// A pipe is read once.
public struct TLSSettings: Hashable, Sendable {
    /// A certificate, followed by those of its intermediate authorities, and its key.
    public struct Pair: Hashable, Sendable {
        /// The file of the certificates.
        public var certificate: String
        /// The file of the key, which no password guards.
        public var key: String

        /// Names the two files.
        public init(certificate: String, key: String) {
            self.certificate = certificate
            self.key = key
        }
    }

    /// A version of TLS; no older one is spoken.
    public enum Version: Int, Sendable {
        case v12 = 0x303
        case v13 = 0x304
    }

    /// What this end shows; a client may have none.
    public var pair: Pair?
    /// What it shows instead when it dials.
    public var diallingPair: Pair?
    /// The file of the authorities that it trusts; nil for the system's.
    public var authorities: String?
    /// Whether those who dial it must show a certificate; they must as well when `authorities` is set.
    public var demandsCertificate = false
    /// Whether the certificate of a server is judged at all; without that, anybody can pose as it.
    public var verifiesServers = true
    /// The name that a server's certificate must have; nil for the host that is dialled.
    public var serverName: String?
    /// The file of revoked certificates, PEM or DER; they are known by their serial numbers alone.
    public var revocations: String?
    /// Unless empty, the other end's certificate must have one of these as its common name.
    public var allowedCommonNames: [String] = []
    /// Unless empty, the other end's certificate must be valid for one of these hosts.
    public var allowedHosts: [String] = []
    /// Whether a client's certificate that names hosts must name the one that it comes from.
    public var checksClientAddress = false
    /// The cipher suites of TLS 1.2 by Go's names; empty for those with forward secrecy.
    public var cipherSuites: [String] = []
    /// The oldest version that is spoken.
    public var versionMin = Version.v12
    /// The newest version that is spoken.
    public var versionMax = Version.v13

    /// Makes settings; what is not given here is set afterwards.
    public init(pair: Pair? = nil, authorities: String? = nil) {
        self.pair = pair
        self.authorities = authorities
    }

    /// Whether those who dial this end are asked for a certificate.
    package var verifiesClients: Bool { self.demandsCertificate || self.authorities != nil }
}
