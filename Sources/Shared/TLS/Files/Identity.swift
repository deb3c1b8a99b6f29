import COpenSSL

/// A certificate with its chain and its key.
final class Identity: Sendable {
    let certificate: Certificate
    let key: PrivateKey
    /// As in Go, it is sent as it is, and only the other end checks it.
    private let chain: [LibraryCertificate]

    /// Throws unless the certificate and the key belong together and can be used in a handshake.
    init(
        _ pair: TLSSettings.Pair,
        _ contents: [[UInt8]],
        for context: OpaquePointer
    ) throws(TLSError) {
        let blocks = PEM(contents[0]).blocks.filter(\.isCertificate)
        guard let first = blocks.first else { throw PEM.noCertificate(in: pair.certificate) }
        self.certificate = try PEM.certificate(first, pair.certificate)
        self.chain = try blocks.dropFirst().map { block throws(TLSError) in
            guard let link = LibraryCertificate(block.bytes) else {
                throw TLSError("\(pair.certificate) contains a malformed intermediate certificate")
            }
            return link
        }
        self.key = try PrivateKey(contents[1], pair.key)
        guard X509_check_private_key(self.certificate.library.pointer, self.key.pointer) == 1 else {
            ERR_clear_error()
            throw TLSError("\(pair.key) is not the key of the certificate in \(pair.certificate)")
        }
        let trial = SSL_new(context)
        defer { SSL_free(trial) }
        guard self.give(to: trial) else {
            throw TLSError("\(pair.certificate) cannot be used: \(LibraryFailure.take().words)")
        }
    }

    func give(to session: OpaquePointer?) -> Bool {
        let stack = OPENSSL_sk_new_null()
        defer { OPENSSL_sk_free(stack) }
        for link in self.chain { OPENSSL_sk_push(stack, UnsafeRawPointer(link.pointer)) }
        let leaf = self.certificate.library.pointer
        return SSL_use_cert_and_key(session, leaf, self.key.pointer, stack, 1) == 1
    }
}
