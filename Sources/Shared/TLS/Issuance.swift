import COpenSSL
import NIOCore

/// What a new certificate says; its key is made with it.
package struct Issuance: Sendable {
    package enum Usage: String, CaseIterable, Sendable {
        case client, server, peer
    }

    package var commonName: String
    package var organization = ""
    /// Names and IP addresses.
    package var hosts: [String] = []
    /// Nil for an authority that may vouch for any.
    package var usage: Usage?
    package var days: Int32

    package init(commonName: String, hosts: [String] = [], usage: Usage?, days: Int32) {
        (self.commonName, self.hosts, self.usage, self.days) = (commonName, hosts, usage, days)
    }

    /// The certificate and its key in PEM; without an authority it is one, and signs itself.
    package func issue(
        by authority: Authority?
    ) throws(TLSError) -> (certificate: [UInt8], key: [UInt8]) {
        let usages = self.usage.map { $0 == .peer ? "serverAuth,clientAuth" : "\($0)Auth" }
        let extensions = [
            (NID_basic_constraints, "critical,CA:\(authority == nil ? "TRUE" : "FALSE")"),
            (
                NID_key_usage,
                "critical,digitalSignature\(authority == nil ? ",keyCertSign,cRLSign" : "")"
            ),
            (NID_ext_key_usage, usages ?? ""),
            (NID_subject_alt_name, try self.hosts.map(Self.alternativeName).joined(separator: ",")),
            (NID_subject_key_identifier, "hash"),
            (NID_authority_key_identifier, authority == nil ? "" : "keyid,issuer"),
        ]
        let subject = [("O", self.organization), ("CN", self.commonName)]
        let (key, made) = (tern_new_p256_key(), X509_new())
        defer { EVP_PKEY_free(key) }
        defer { X509_free(made) }
        let signer = authority.flatMap {
            LibraryCertificate.decode($0.identity.certificate.encoding)
        }
        defer { X509_free(signer) }
        let issuer = authority == nil ? made : signer
        guard key != nil, made != nil, issuer != nil, X509_set_version(made, 2) == 1,
            let name = X509_get_subject_name(made),
            subject.allSatisfy({
                $1.isEmpty
                    || X509_NAME_add_entry_by_txt(name, $0, MBSTRING_FLAG, $1, -1, -1, 0) == 1
            }),
            X509_set_issuer_name(made, X509_get_subject_name(issuer)) == 1,
            X509_set_pubkey(made, key) == 1,
            extensions.allSatisfy({ $1.isEmpty || Self.add($0, $1, to: made, of: issuer) }),
            let secret = Self.text({ PEM_write_bio_PrivateKey($0, key, nil, nil, 0, nil, nil) })
        else { throw Self.failure() }
        defer { withExtendedLifetime(authority) {} }
        let signingKey = authority?.identity.key.pointer ?? key
        return (try Self.sign(made, with: signingKey, days: self.days), secret)
    }

    /// Gives a certificate a serial number and its time, and returns it in PEM.
    fileprivate static func sign(
        _ certificate: OpaquePointer?,
        with key: OpaquePointer?,
        days: Int32
    ) throws(TLSError) -> [UInt8] {
        let serial = BN_new()
        defer { BN_free(serial) }
        guard certificate != nil, BN_rand(serial, 127, 0, 0) == 1,
            BN_to_ASN1_INTEGER(serial, X509_get_serialNumber(certificate)) != nil,
            // Other machines' clocks may be somewhat behind.
            X509_time_adj_ex(X509_getm_notBefore(certificate), 0, -300, nil) != nil,
            X509_time_adj_ex(X509_getm_notAfter(certificate), days, 0, nil) != nil,
            X509_sign(certificate, key, EVP_PKEY_is_a(key, "ED25519") == 1 ? nil : EVP_sha256())
                > 0,
            let text = Self.text({ PEM_write_bio_X509($0, certificate) })
        else { throw Self.failure() }
        return text
    }

    private static func failure() -> TLSError {
        TLSError("cannot create a certificate: \(LibraryFailure.take().words)")
    }

    private static func alternativeName(_ host: String) throws(TLSError) -> String {
        if (try? SocketAddress(ipAddress: host, port: 0)) != nil { return "IP:\(host)" }
        guard !host.isEmpty,
            host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "*.-_".contains($0)) })
        else { throw TLSError("\(Certificate.quoted(host)) is not a valid host name or address") }
        return "DNS:\(host)"
    }

    private static func add(
        _ kind: Int32,
        _ value: String,
        to certificate: OpaquePointer?,
        of issuer: OpaquePointer?
    ) -> Bool {
        var context = X509V3_CTX()
        X509V3_set_ctx(&context, issuer, certificate, nil, nil, 0)
        guard let made = X509V3_EXT_conf_nid(nil, &context, kind, value) else { return false }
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

/// A certificate authority whose key is at hand.
package struct Authority {
    fileprivate let identity: Identity
    private let path: String

    package init(_ pair: TLSSettings.Pair) throws(TLSError) {
        let contents = try [pair.certificate, pair.key].map { path throws(TLSError) in
            try CredentialFile(path).content
        }
        self.identity = try Identity(pair, contents, for: TLSContext.anonymous.library.pointer)
        self.path = pair.certificate
        guard self.identity.certificate.missingAuthority(asRoot: true) == nil else {
            throw TLSError("\(self.path) is not a CA certificate")
        }
        if let rule = self.identity.certificate.untimeliness {
            throw TLSError("\(self.path) \(rule)")
        }
    }

    /// One of its certificates with the same key, names and usages, and a new time; in PEM.
    package func renew(_ path: String, days: Int32) throws(TLSError) -> [UInt8] {
        let all = try PEM.certificates(try CredentialFile(path).content, path)
        guard all[0].library.isSigned(by: self.identity.certificate.library) else {
            throw TLSError("\(path) was not issued by \(self.path)")
        }
        guard all.count == 1 else {
            throw TLSError("\(path) contains a certificate chain and is left unchanged")
        }
        let copy = LibraryCertificate.decode(all[0].encoding)
        defer { X509_free(copy) }
        return try Issuance.sign(copy, with: self.identity.key.pointer, days: days)
    }
}
