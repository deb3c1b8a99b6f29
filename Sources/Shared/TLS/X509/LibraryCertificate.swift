import COpenSSL

/// OpenSSL's form of a certificate, for handshakes and signatures.
///
/// It is immutable.
final class LibraryCertificate: @unchecked Sendable {
    let pointer: OpaquePointer

    /// Nil if OpenSSL cannot decode the bytes.
    init?(_ encoding: [UInt8]) {
        guard let pointer = Self.decode(encoding) else { return nil }
        self.pointer = pointer
        Self.hideExtensions(of: pointer)
    }

    /// Shares a certificate that a handshake has received.
    init(received pointer: OpaquePointer) {
        X509_up_ref(pointer)
        self.pointer = pointer
        Self.hideExtensions(of: pointer)
    }

    deinit { X509_free(self.pointer) }

    var encoding: [UInt8] {
        var bytes: UnsafeMutablePointer<UInt8>?
        let count = i2d_X509(self.pointer, &bytes)
        defer { CRYPTO_free(bytes, nil, 0) }
        return Array(UnsafeBufferPointer(start: bytes, count: Int(max(0, count))))
    }

    /// Nil if OpenSSL does not know the type, or the key is invalid.
    var key: OpaquePointer? {
        if let key = X509_get0_pubkey(self.pointer) { return key }
        ERR_clear_error()
        return nil
    }

    /// Describes a signature that is not allowed.
    var signatureFlaw: String {
        let identifier = X509_get_signature_nid(self.pointer)
        if identifier == NID_rsassaPss { return "RSA-PSS with a weak hash or two different hashes" }
        return identifier == NID_undef
            ? "an unknown algorithm" : String(cString: OBJ_nid2ln(identifier))
    }

    func isSigned(by issuer: LibraryCertificate) -> Bool {
        if let key = issuer.key, X509_verify(self.pointer, key) == 1 { return true }
        ERR_clear_error()
        return false
    }

    /// A copy with its extensions, which the caller frees.
    static func decode(_ encoding: [UInt8]) -> OpaquePointer? {
        defer { ERR_clear_error() }
        return encoding.withUnsafeBufferPointer { bytes in
            var cursor = bytes.baseAddress
            return d2i_X509(nil, &cursor, bytes.count)
        }
    }

    /// Keeps OpenSSL from applying its own rules, such as the key usage that it demands in TLS 1.2.
    ///
    /// It sends and verifies the bytes that it decoded, which still contain the extensions.
    private static func hideExtensions(of certificate: OpaquePointer) {
        while let entry = OPENSSL_sk_pop(X509_get0_extensions(certificate)) {
            X509_EXTENSION_free(OpaquePointer(entry))
        }
    }
}
