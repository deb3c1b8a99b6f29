import COpenSSL

/// The reason why the other end's certificate is refused.
struct Rejection: Error {
    /// Follows "the client's" or "the server's".
    let words: String
    /// OpenSSL's verification error, from which it chooses the alert.
    let code: Int32
    /// See `TLSError.etcdText`.
    var etcdText: String?
}

extension Rejection {
    init(_ certificate: Certificate, _ rule: String, _ code: Int32) {
        self.init(words: "certificate \(certificate.title) \(rule)", code: code)
    }
}

/// The checks that Go's `crypto/tls` and etcd make on the other end's certificates.
struct CertificateRules {
    let settings: TLSSettings
    let authorities: Authorities
    let revocations: Revocations?

    /// Go's limit on the cost of a signature check.
    private static let rsaBitsMax = 8192

    /// Verifies the certificates of a handshake.
    ///
    /// - Parameters:
    ///   - received: All that the other end has sent, its own first; not empty.
    ///   - server: The host that was dialled; nil if the other end is a client.
    ///   - work: Set to the cost of the search for a chain.
    /// - Returns: The other end's own certificate.
    /// - Throws: The first rule that is broken.
    func check(
        _ received: [LibraryCertificate],
        server: String?,
        work: inout VerificationWork
    ) throws(Rejection) -> Certificate {
        let sent = try Self.parse(received)
        let leaf = sent[0]
        try ChainSearch.verify(
            leaf,
            intermediates: CertificatePool(sent.dropFirst()),
            authorities: self.authorities,
            asClient: server == nil,
            work: &work
        )
        // As in etcd, this covers the certificates that were sent, whether the chain uses them or not.
        if let revocations = self.revocations, let revoked = sent.first(where: revocations.contains)
        {
            let other = revoked === leaf ? "" : "was sent with \(revoked.title), which "
            let rule = "\(other)is revoked by \(revocations.path)"
            throw Rejection(leaf, rule, X509_V_ERR_CERT_REVOKED)
        }
        if let server, !leaf.isValid(for: server) {
            throw Rejection(leaf, leaf.mismatch(server), X509_V_ERR_HOSTNAME_MISMATCH)
        }
        if let rule = self.disallowedName(of: leaf) {
            var rejection = Rejection(leaf, rule, X509_V_ERR_HOSTNAME_MISMATCH)
            // etcd says this of a server's certificate too.
            rejection.etcdText = "client certificate authentication failed"
            throw rejection
        }
        return leaf
    }

    /// Checks the lists of allowed hosts and common names.
    private func disallowedName(of leaf: Certificate) -> String? {
        let hosts = self.settings.allowedHosts
        guard hosts.isEmpty || hosts.contains(where: leaf.isValid) else {
            return leaf.mismatch(hosts.joined(separator: " or "))
        }
        let (allowed, name) = (self.settings.allowedCommonNames, leaf.subject.commonName.utf8)
        guard allowed.isEmpty || allowed.contains(where: { $0.utf8.elementsEqual(name) }) else {
            return "has a name mismatch: its CN is not \(allowed.joined(separator: " or "))"
        }
        return nil
    }

    private static func parse(_ received: [LibraryCertificate]) throws(Rejection) -> [Certificate] {
        var parsed: [Certificate] = []
        for entry in received {
            let certificate: Certificate
            do {
                certificate = try Certificate.parse(entry.encoding, decoded: entry)
            } catch {
                let place = parsed.isEmpty ? "" : "at position \(parsed.count + 1) of the chain "
                throw Rejection(
                    words: "certificate \(place)is malformed: \(error.reason)",
                    code: X509_V_ERR_CERT_REJECTED
                )
            }
            guard certificate.publicKey.rsaBitCount <= Self.rsaBitsMax else {
                let rule = "has an RSA key of more than \(Self.rsaBitsMax) bits"
                throw Rejection(certificate, rule, X509_V_ERR_CERT_REJECTED)
            }
            parsed.append(certificate)
        }
        return parsed
    }
}
