import PKI
import ArgumentParser
import Clusters
import TLS

/// How a command proves itself to a store and whom it trusts, in etcdctl's words.
struct TLSOptions: ParsableArguments {
    @Option(help: "CA bundle to trust instead of the system's CAs.", completion: .file())
    var cacert: String?

    @Option(help: "Client certificate file.", completion: .file())
    var cert: String?

    @Option(help: "Client private key file.", completion: .file())
    var key: String?

    var isGiven: Bool { (self.cacert ?? self.cert ?? self.key) != nil }

    func context(verifiesServers: Bool = true) throws -> TLSContext {
        guard (self.cert == nil) == (self.key == nil) else {
            throw PKIError("--cert and --key must be given together")
        }
        let pair = self.cert.map { TLSSettings.Pair(certificate: $0, key: self.key ?? "") }
        var settings = TLSSettings(pair: pair, authorities: self.cacert)
        settings.verifiesServers = verifiesServers
        return try PKIError.from { try TLSContext(settings) }
    }
}
