import COpenSSL

/// A new key, and a certificate for it that nobody vouches for; both in PEM.
package struct SelfSigned {
    package let certificate: [UInt8]
    package let key: [UInt8]

    /// - Parameters:
    ///   - addresses: The IP addresses that it is for.
    ///   - names: The host names that it is for, without commas.
    ///   - days: How long it is valid.
    /// - Throws: What OpenSSL refused.
    package init(addresses: [String], names: [String], days: Int32) throws(TLSError) {
        let (key, made) = (tern_new_p256_key(), X509_new())
        defer { EVP_PKEY_free(key) }
        defer { X509_free(made) }
        let hosts = addresses.map { "IP:\($0)" } + names.map { "DNS:\($0)" }
        let extensions = [
            (NID_basic_constraints, "critical,CA:TRUE"),
            (NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign"),
            (NID_ext_key_usage, "serverAuth,clientAuth"),
            (NID_subject_alt_name, hosts.joined(separator: ",")),
        ]
        guard key != nil, made != nil, X509_set_version(made, 2) == 1, Self.number(made),
            let name = X509_get_subject_name(made),
            X509_NAME_add_entry_by_txt(name, "O", V_ASN1_UTF8STRING, "etcd", -1, -1, 0) == 1,
            X509_set_issuer_name(made, name) == 1, X509_set_pubkey(made, key) == 1,
            X509_time_adj_ex(X509_getm_notBefore(made), 0, 0, nil) != nil,
            X509_time_adj_ex(X509_getm_notAfter(made), days, 0, nil) != nil,
            extensions.allSatisfy({ $1.isEmpty || Self.add($0, $1, to: made) }),
            X509_sign(made, key, EVP_sha256()) > 0,
            let certificate = Self.text({ PEM_write_bio_X509($0, made) }),
            let secret = Self.text({ PEM_write_bio_PrivateKey($0, key, nil, nil, 0, nil, nil) })
        else { throw TLSError("no certificate can be made: \(LibraryFailure.take().words)") }
        (self.certificate, self.key) = (certificate, secret)
    }

    private static func number(_ certificate: OpaquePointer?) -> Bool {
        let serial = BN_new()
        defer { BN_free(serial) }
        return BN_rand(serial, 127, 0, 0) == 1
            && BN_to_ASN1_INTEGER(serial, X509_get_serialNumber(certificate)) != nil
    }

    private static func add(_ kind: Int32, _ value: String, to certificate: OpaquePointer?) -> Bool
    {
        guard let made = X509V3_EXT_conf_nid(nil, nil, kind, value) else { return false }
        defer { X509_EXTENSION_free(made) }
        return X509_add_ext(certificate, made, -1) == 1
    }

    private static func text(_ write: (OpaquePointer?) -> Int32) -> [UInt8]? {
        let sink = BIO_new(BIO_s_mem())
        defer { BIO_free(sink) }
        guard sink != nil, write(sink) == 1 else { return nil }
        let count = BIO_ctrl_pending(sink)
        var bytes = [UInt8](repeating: 0, count: count)
        return BIO_read(sink, &bytes, Int32(count)) == count ? bytes : nil
    }
}
