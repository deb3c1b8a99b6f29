import Glibc
import TLS
import TestSupport
import Testing

/// How a cluster's ports are secured.
struct ClusterSecurity: Hashable, CustomTestStringConvertible {
    enum Way {
        case plain, files, automatic
    }

    var peers = Way.plain
    var clients = Way.plain

    /// The four that etcd's own tests run under.
    ///
    /// They take minutes: `scripts/accept secured` asks for them.
    static let etcds: [Self] =
        getenv("TERN_SECURED") == nil
        ? []
        : [
            Self(peers: .files), Self(peers: .automatic), Self(clients: .files),
            Self(clients: .automatic),
        ]

    /// What stands for them in the suite.
    static let combined = Self(peers: .automatic, clients: .files)

    var testDescription: String { "peers \(self.peers), clients \(self.clients)" }

    func start(_ programs: [String], flags: [String] = []) async throws -> EtcdFixture {
        var (flags, tls) = (flags, FixtureTLS(isForPeers: self.peers != .plain))
        if self.clients == .automatic { tls.client = .trustsAnybody }
        for (way, prefix) in [(self.clients, ""), (self.peers, "peer-")] {
            if way == .automatic { flags.append("--\(prefix)auto-tls") }
            guard way == .files else { continue }
            let place = try await Certificates.directory + "/"
            flags += Certificates.flags("good", prefix: prefix).map {
                $0.replacing("=", with: "=\(place)")
            }
            guard prefix.isEmpty else { continue }
            tls.client = .files(
                authority: place + "ca.crt",
                certificate: place + "good.crt",
                key: place + "good.key"
            )
        }
        return try await EtcdFixture.start(
            programs: programs,
            flags: flags,
            tls: tls,
            timeout: .seconds(120)
        )
    }
}

extension FixtureTLS.Client {
    var flags: [String] {
        switch self {
        case .files(let authority, let certificate, let key):
            ["--cacert=\(authority)", "--cert=\(certificate)", "--key=\(key)"]
        case .trustsAnybody: ["--insecure-transport=false", "--insecure-skip-tls-verify"]
        }
    }

    var settings: TLSSettings {
        var settings = TLSSettings()
        if case .files(let authority, let certificate, let key) = self {
            settings.pair = .init(certificate: certificate, key: key)
            settings.authorities = authority
        } else {
            settings.verifiesServers = false
        }
        return settings
    }
}
