import Basics
import Glibc
import Platform
import TLS

/// What the flags say of TLS for one side of a member: its clients, or its peers.
struct Encryption: Sendable {
    enum Side: String, Sendable {
        case client, peer

        /// What the side's flags begin with.
        var prefix: String { self == .peer ? "peer-" : "" }
    }

    let side: Side
    let settings: TLSSettings
    /// Where the side listens.
    private let urls: [MemberURL]
    /// For how many years a certificate is made; nil when none is.
    private let selfSignedYears: Int?
    private(set) var remarks: [String] = []

    /// Throws what keeps the side's URLs from being served as they are written.
    init(_ side: Side, _ values: FlagValues) throws(ProgramError) {
        let (prefix, isPeer) = (side.prefix, side == .peer)
        func file(_ name: String) -> String? { values[name].isEmpty ? nil : values[name] }
        var settings = TLSSettings(
            pair: try values.pair("\(prefix)cert-file", "\(prefix)key-file"),
            authorities: file("\(prefix)trusted-ca-file")
        )
        settings.demandsCertificate = values.boolean("\(prefix)client-cert-auth")
        settings.revocations = file("\(side)-crl-file")
        settings.allowedHosts = values.list("\(side)-cert-allowed-hostname")
        settings.allowedCommonNames = values.list("\(side)-cert-allowed-cn")
        settings.cipherSuites = values.list("cipher-suites")
        settings.versionMin = values["tls-min-version"] == "TLS1.3" ? .v13 : .v12
        settings.versionMax = values["tls-max-version"] == "TLS1.2" ? .v12 : .v13
        if isPeer {
            settings.diallingPair = try values.pair("peer-client-cert-file", "peer-client-key-file")
            settings.checksClientAddress = !values.boolean("peer-skip-client-san-verification")
            // Whoever forges a record can have a public authority's certificate for its target.
            if settings.authorities == nil { settings.serverName = file("discovery-srv") }
        }
        let isAutomatic = values.boolean("\(prefix)auto-tls")
        (self.side, self.settings) = (side, settings)
        self.selfSignedYears =
            isAutomatic && settings.pair == nil ? values.integer("self-signed-cert-validity") : nil
        self.urls = (isPeer ? ["peer"] : ["client", "client-http", "metrics"])
            .flatMap { values.urls("listen-\($0)-urls") }
        try self.check()
        if isAutomatic, settings.pair != nil {
            self.remarks.append("ignoring \(side) auto TLS since certs given")
        }
        self.remarkOnOpenDoors(values.urls("listen-\(side)-urls"))
    }

    private func check() throws(ProgramError) {
        let prefix = self.side.prefix
        do { _ = try CipherSuites.list(self.settings.cipherSuites) } catch {
            throw ProgramError(error.description)
        }
        guard self.settings.allowedCommonNames.isEmpty || self.settings.allowedHosts.isEmpty else {
            throw ProgramError(
                "--\(self.side)-cert-allowed-cn and --\(self.side)-cert-allowed-hostname are mutually"
                    + " exclusive"
            )
        }
        guard self.selfSignedYears != 0 else {
            throw ProgramError("--self-signed-cert-validity must be greater than 0")
        }
        guard let url = self.urls.first(where: \.isSecure) else { return }
        guard self.hasCertificate else {
            throw ProgramError(
                "TLS key/cert (--\(prefix)cert-file, --\(prefix)key-file) must be provided for"
                    + " \(self.side) url \(url) with HTTPS scheme"
            )
        }
        guard !self.settings.demandsCertificate || self.settings.authorities != nil else {
            throw ProgramError(
                "--\(prefix)client-cert-auth on \(url) would accept a certificate from any CA of the"
                    + " system: pass --\(prefix)trusted-ca-file with the CA that issues your"
                    + " \(self.side)s' certificates"
            )
        }
    }

    private var hasCertificate: Bool { self.settings.pair != nil || self.selfSignedYears != nil }

    /// Where less is asked of the other end than the flags may have one believe; etcd starts so too.
    private mutating func remarkOnOpenDoors(_ urls: [MemberURL]) {
        let (settings, prefix) = (self.settings, self.side.prefix)
        for url in urls where !url.isSecure && (self.hasCertificate || settings.verifiesClients) {
            self.remarks.append(
                "\(url) does not use TLS: no \(self.side) certificate is required on it"
            )
        }
        let rules = settings.allowedCommonNames + settings.allowedHosts
        if !settings.verifiesClients, !rules.isEmpty || settings.revocations != nil {
            self.remarks.append(
                "allowed names and revocation lists have no effect without "
                    + "--\(prefix)trusted-ca-file: no \(self.side) certificate is requested"
            )
        }
    }

    /// Reads the files, after making those of automatic TLS; nil when the side has no use for them.
    func context(
        dataDirectory: String,
        threads: Int,
        _ logger: Logger
    ) throws(ProgramError) -> TLSContext? {
        // Any peer may come to have an https URL.
        guard self.side == .peer || self.urls.contains(where: \.isSecure) else { return nil }
        var settings = self.settings
        do {
            if let years = self.selfSignedYears {
                settings.pair = try self.selfSigned(in: dataDirectory, years: years, logger)
                // Nobody vouches for the others' either; an authority that is named still counts.
                settings.verifiesServers = settings.authorities != nil
            }
            let side = self.side
            // Each side has its own threads, so that no peer waits behind the clients.
            let pool = ThreadPool(named: "handshake", count: threads)
            return try TLSContext(
                settings,
                observer: { logger.tell($0, of: side.rawValue) },
                handshakeRunner: pool.run(isUrgent:_:)
            )
        } catch {
            throw ProgramError("TLS for \(self.side)s: \(error)")
        }
    }

    /// In etcd's places, so that either finds what the other has made.
    private func selfSigned(
        in data: String,
        years: Int,
        _ logger: Logger
    ) throws -> TLSSettings.Pair {
        let directory = "\(data)/fixtures/\(self.side)"
        let pair = TLSSettings.Pair(
            certificate: "\(directory)/cert.pem",
            key: "\(directory)/key.pem"
        )
        if Files.exists(pair.certificate), Files.exists(pair.key) { return pair }
        for path in [data, "\(data)/fixtures", directory] where !Files.exists(path) {
            try Files.makeDirectories(path)
            chmod(path, 0o700)
        }
        let hosts = Set(self.urls.map(\.host)).subtracting([""]).sorted()
        // A certificate's years have four digits.
        let days = Int32(min(years, 5_000)) * 365
        var issuance = Issuance(commonName: "", hosts: hosts, usage: .peer, days: days)
        issuance.organization = "etcd"
        let made = try issuance.issue(by: nil)
        // A crash between the two writes must not leave an old certificate beside a new key.
        if Files.exists(pair.certificate) { try Files.remove(pair.certificate) }
        try Files.writeAtomically(made.key, to: pair.key, mode: 0o600)
        try Files.writeAtomically(made.certificate, to: pair.certificate)
        logger.warn("automatically generated a certificate", .text("path", pair.certificate))
        return pair
    }
}

extension FlagValues {
    /// The certificate and the key that two flags name; nil when neither does.
    func pair(_ certificate: String, _ key: String) throws(ProgramError) -> TLSSettings.Pair? {
        guard self[certificate].isEmpty == self[key].isEmpty else {
            throw ProgramError("--\(certificate) and --\(key) must both be present or both absent")
        }
        return self[key].isEmpty ? nil : .init(certificate: self[certificate], key: self[key])
    }
}

extension Logger {
    fileprivate func tell(_ event: TLSEvent, of side: String) {
        switch event {
        case .refused(let remote, let isDialled, let error):
            let message =
                isDialled
                ? "TLS connection to \(side) failed" : "rejected connection on \(side) endpoint"
            let address = LogField.text("remote-addr", remote)
            if let text = error.etcdText {
                self.warn(
                    message,
                    address,
                    .text("error", text),
                    .text("detail", error.description)
                )
            } else {
                self.warn(message, address, .text("error", error.description))
            }
        case .reloaded(let path):
            self.info("reloaded a changed \(side) TLS file", .text("path", path))
        case .skipped(let error):
            self.warn("skipped part of the \(side) CA file", .text("error", error.description))
        case .kept(let error):
            self.warn(
                "cannot reload a changed \(side) TLS file; keeping the previous version",
                .text("error", error.description)
            )
        }
    }
}
