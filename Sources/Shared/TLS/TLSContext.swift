import COpenSSL
import NIOCore
import Synchronization

/// Something worth a line in a log.
package enum TLSEvent: Sendable, Hashable {
    /// A handshake failed; `remote` is the other end's host.
    case refused(remote: String, isDialled: Bool, TLSError)
    /// A file has changed, and counts from here on.
    case reloaded(String)
    /// A file has changed and cannot be used; what was read before stays.
    case kept(TLSError)
    /// A CA file is in use without some of its blocks.
    case skipped(TLSError)
}

/// Settings whose files were found usable; any number of connections and threads share one.
public final class TLSContext: Sendable {
    /// Shows no certificate, and trusts the system's authorities.
    package static let anonymous: TLSContext = {
        guard let context = try? TLSContext(TLSSettings()) else {
            preconditionFailure("OpenSSL speaks neither TLS 1.2 nor TLS 1.3")
        }
        return context
    }()

    /// Runs a step of a handshake on a thread that is no event loop.
    ///
    /// Later steps are urgent: behind a flood of first steps, every handshake would time out half done.
    package typealias HandshakeRunner =
        @Sendable (_ isUrgent: Bool, _ step: @escaping @Sendable () -> Void) -> Void

    /// What it was made of.
    public let settings: TLSSettings

    let library: LibraryContext
    /// Nil if handshakes run on the loop of their connection.
    let handshakeRunner: HandshakeRunner?
    private let identity: Watched<Identity>?
    private let diallingIdentity: Watched<Identity>?
    private let authorities: Watched<Authorities>?
    private let revocations: Watched<Revocations>?
    private let observer: @Sendable (TLSEvent) -> Void
    /// What was told lately, so that whoever tries again and again fills no log.
    private let told = Mutex<[TLSEvent: NIODeadline]>([:])

    private static let refusalPause: TimeAmount = .seconds(10)
    private static let refusalsMax = 64

    /// Reads the files for the first time.
    ///
    /// - Throws: Which file or setting cannot be used, and why.
    public convenience init(_ settings: TLSSettings) throws(TLSError) {
        try self.init(settings, observer: { _ in })
    }

    package init(
        _ settings: TLSSettings,
        observer: @escaping @Sendable (TLSEvent) -> Void,
        handshakeRunner: HandshakeRunner? = nil
    ) throws(TLSError) {
        let library = try LibraryContext(settings)
        func watch(_ pair: TLSSettings.Pair) throws(TLSError) -> Watched<Identity> {
            try Watched([pair.certificate, pair.key]) { contents throws(TLSError) in
                try Identity(pair, contents, for: library.pointer)
            }
        }
        (self.settings, self.library, self.observer) = (settings, library, observer)
        self.handshakeRunner = handshakeRunner
        self.identity = try settings.pair.map(watch)
        self.diallingIdentity = try settings.diallingPair.map(watch)
        self.authorities = try settings.authorities.map { path throws(TLSError) in
            try Watched([path]) { contents throws(TLSError) in
                let authorities = try Authorities(path, contents[0])
                if let omissions = authorities.omissions { observer(.skipped(omissions)) }
                return authorities
            }
        }
        self.revocations = try settings.revocations.map { path throws(TLSError) in
            try Watched([path]) { contents throws(TLSError) in try Revocations(path, contents[0]) }
        }
    }

    func currentIdentity(isDialling: Bool) -> Identity? {
        ((isDialling ? self.diallingIdentity : nil) ?? self.identity)?.current(self.observer)
    }

    /// The rules for the peer's certificate in a new handshake; nil if it is not verified.
    func currentRules(isDialling: Bool) -> CertificateRules? {
        guard isDialling ? self.settings.verifiesServers : self.settings.verifiesClients else {
            return nil
        }
        return CertificateRules(
            settings: self.settings,
            authorities: self.authorities?.current(self.observer) ?? .system,
            revocations: self.revocations?.current(self.observer)
        )
    }

    func tell(_ refusal: TLSEvent) {
        let now = NIODeadline.now()
        let isNews = self.told.withLock { told in
            told = told.filter { $0.value > now }
            guard told[refusal] == nil, told.count < Self.refusalsMax else { return false }
            told[refusal] = now + Self.refusalPause
            return true
        }
        if isNews { self.observer(refusal) }
    }
}

/// What of the settings no file can change, as OpenSSL keeps it.
final class LibraryContext: @unchecked Sendable {
    let pointer: OpaquePointer

    /// Go's limit on the certificates of one handshake.
    private static let certificateBytesMax = 256 << 10
    /// Go's without SHA-1, and those for Ed448 and RSA-PSS keys.
    private static let signatureSchemes =
        ["ed25519", "ed448"]
        + ["256", "384", "512"].flatMap {
            ["ECDSA+SHA\($0)", "rsa_pss_rsae_sha\($0)", "rsa_pss_pss_sha\($0)"]
        } + ["RSA+SHA256", "RSA+SHA384", "RSA+SHA512"]

    init(_ settings: TLSSettings) throws(TLSError) {
        let suites = try CipherSuites.list(settings.cipherSuites)
        let least = suites.isEmpty ? .v13 : settings.versionMin
        guard least.rawValue <= settings.versionMax.rawValue else {
            throw TLSError("no TLS version is usable with these versions and cipher suites")
        }
        guard let pointer = SSL_CTX_new_ex(HandshakeProvider.library, nil, TLS_method()) else {
            throw TLSError("cannot initialize OpenSSL: \(LibraryFailure.take().words)")
        }
        self.pointer = pointer
        SSL_CTX_set_options(pointer, TERN_SSL_OPTIONS)
        SSL_CTX_set_num_tickets(pointer, 0)
        SSL_CTX_ctrl(pointer, SSL_CTRL_SET_SESS_CACHE_MODE, Int(SSL_SESS_CACHE_OFF), nil)
        // The strength of keys and signatures is a matter of `CertificateRules` and of these lists.
        SSL_CTX_set_security_level(pointer, 0)
        SSL_CTX_ctrl(pointer, SSL_CTRL_SET_MAX_CERT_LIST, Self.certificateBytesMax, nil)
        var signatures = Array(Self.signatureSchemes.joined(separator: ":").utf8CString)
        let suites13 = "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256"
        guard SSL_CTX_ctrl(pointer, SSL_CTRL_SET_MIN_PROTO_VERSION, least.rawValue, nil) == 1,
            SSL_CTX_ctrl(pointer, SSL_CTRL_SET_MAX_PROTO_VERSION, settings.versionMax.rawValue, nil)
                == 1,
            SSL_CTX_ctrl(pointer, SSL_CTRL_SET_SIGALGS_LIST, 0, &signatures) == 1,
            SSL_CTX_set_ciphersuites(pointer, suites13) == 1,
            suites.isEmpty || SSL_CTX_set_cipher_list(pointer, suites) == 1
        else {
            throw TLSError(
                "OpenSSL rejects the TLS versions or cipher suites: \(LibraryFailure.take().words)"
            )
        }
        TLSSession.installCallbacks(in: pointer)
    }

    deinit { SSL_CTX_free(self.pointer) }
}
