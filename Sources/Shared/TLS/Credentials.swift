import COpenSSL

/// A certificate with its chain and its key.
final class Identity: @unchecked Sendable {
    let certificate: Certificate
    private let chain: [Certificate]
    let key: OpaquePointer

    /// Throws unless the two belong together and the system's policy takes them.
    init(
        _ pair: TLSSettings.Pair,
        _ contents: [[UInt8]],
        for context: OpaquePointer
    ) throws(TLSError) {
        let all = try PEM.certificates(contents[0], pair.certificate)
        // Without a function that declines, a password would be asked for at the terminal.
        let key = PEM.reading(contents[1]) {
            PEM_read_bio_PrivateKey($0, nil, { _, _, _, _ in -1 }, nil)
        }
        ERR_clear_error()
        guard let key else {
            throw TLSError("\(pair.key) contains no unencrypted PEM private key")
        }
        (self.certificate, self.chain, self.key) = (all[0], Array(all.dropFirst()), key)
        guard X509_check_private_key(all[0].pointer, key) == 1 else {
            ERR_clear_error()
            throw TLSError("\(pair.key) is not the key of the certificate in \(pair.certificate)")
        }
        let trial = SSL_new(context)
        defer { SSL_free(trial) }
        guard self.give(to: trial) else {
            throw TLSError("\(pair.certificate) cannot be used: \(LibraryFailure.take().words)")
        }
    }

    deinit { EVP_PKEY_free(self.key) }

    func give(to session: OpaquePointer?) -> Bool {
        let stack = OPENSSL_sk_new_null()
        defer { OPENSSL_sk_free(stack) }
        for link in self.chain { OPENSSL_sk_push(stack, UnsafeRawPointer(link.pointer)) }
        return SSL_use_cert_and_key(session, self.certificate.pointer, self.key, stack, 1) == 1
    }
}

/// The authorities that are trusted.
final class Authorities: @unchecked Sendable {
    static let system = Authorities()

    let store = X509_STORE_new()
    /// Empty for the system's.
    let certificates: [Certificate]
    /// How a sentence names them.
    let origin: String

    private init() {
        (self.certificates, self.origin) = ([], "the system CAs")
        X509_STORE_set_default_paths(self.store)
        ERR_clear_error()
    }

    init(_ path: String, _ content: [UInt8]) throws(TLSError) {
        (self.certificates, self.origin) = (try PEM.certificates(content, path), path)
        for certificate in self.certificates {
            X509_STORE_add_cert(self.store, certificate.pointer)
        }
    }

    deinit { X509_STORE_free(self.store) }

    /// Those whose name another one has too, as while a CA is being replaced.
    var namesakes: [Certificate] {
        self.certificates.filter { one in
            self.certificates.contains {
                $0 !== one && X509_subject_name_cmp($0.pointer, one.pointer) == 0
            }
        }
    }
}

/// Lists of revoked certificates; whoever can write their file is believed, so no signature is checked.
final class Revocations: @unchecked Sendable {
    let path: String
    private let lists: [OpaquePointer]

    init(_ path: String, _ content: [UInt8]) throws(TLSError) {
        self.path = path
        if let list = PEM.reading(content, { d2i_X509_CRL_bio($0, nil) }) {
            self.lists = [list]
            return
        }
        let (lists, isWhole) = PEM.all(content) { PEM_read_bio_X509_CRL($0, nil, nil, nil) }
        self.lists = lists
        guard isWhole else {
            throw TLSError("\(path) contains no valid certificate revocation list")
        }
    }

    deinit {
        for list in self.lists { X509_CRL_free(list) }
    }

    func contains(_ certificate: Certificate) -> Bool {
        let serial = X509_get0_serialNumber(certificate.pointer)
        return self.lists.contains { X509_CRL_get0_by_serial($0, nil, serial) == 1 }
    }
}

package enum PEM {
    package static func reading<Value>(
        _ content: [UInt8],
        _ read: (OpaquePointer?) -> Value
    ) -> Value {
        // One byte more, so that an empty file has an address too.
        (content + [0]).withUnsafeBytes { bytes in
            let source = BIO_new_mem_buf(bytes.baseAddress, Int32(content.count))
            defer { BIO_free(source) }
            return read(source)
        }
    }

    /// Every block of one kind, and whether there is one and none is cut short.
    static func all(
        _ content: [UInt8],
        _ next: (OpaquePointer?) -> OpaquePointer?
    ) -> ([OpaquePointer], isWhole: Bool) {
        ERR_clear_error()
        defer { ERR_clear_error() }
        var found: [OpaquePointer] = []
        Self.reading(content) { source in
            while let one = next(source) { found.append(one) }
        }
        let isAtEnd = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE
        return (found, isAtEnd && !found.isEmpty)
    }

    static func certificates(_ content: [UInt8], _ path: String) throws(TLSError) -> [Certificate] {
        let (found, isWhole) = Self.all(content) { PEM_read_bio_X509($0, nil, nil, nil) }
        let certificates = found.map(Certificate.init(owning:))
        guard isWhole else { throw TLSError("\(path) contains no valid PEM certificate") }
        return certificates
    }
}
