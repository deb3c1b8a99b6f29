import COpenSSL

/// What the other end's certificate is held to, as Go's library and etcd hold it.
struct CertificateRules {
    /// A rule that is broken.
    struct Breach: Error {
        /// What follows "the client's" or "the server's".
        let words: String
        /// OpenSSL's number for it, from which it chooses the alert.
        let code: Int32

        init(_ certificate: Certificate, _ rule: String, _ code: Int32) {
            self.words = "certificate \(certificate.title) \(rule)"
            self.code = code
        }
    }

    let settings: TLSSettings
    let authorities: Authorities
    let revocations: Revocations?

    /// Judges a certificate.
    ///
    /// - Parameters:
    ///   - leaf: The other end's own.
    ///   - shown: OpenSSL's stack of all that it has sent.
    ///   - server: The host that was dialled; nil when the other end is a client.
    /// - Throws: The first rule that is broken.
    func check(_ leaf: Certificate, shown: OpaquePointer?, server: String?) throws(Breach) {
        let sent = Certificate.all(inStack: shown)
        defer { withExtendedLifetime(sent) {} }
        for (depth, link) in try self.chain(leaf, shown).enumerated() {
            func breach(_ rule: String, _ code: Int32) -> Breach {
                Breach(leaf, depth == 0 ? rule : "was issued by \(link.title), which \(rule)", code)
            }
            if let rule = link.misuse(asClient: server == nil) {
                throw breach(rule, X509_V_ERR_INVALID_PURPOSE)
            }
            // The list has serial numbers alone, and a root's own may be that of one that it issued.
            let isSent = depth == 0 || sent.contains { X509_cmp($0.pointer, link.pointer) == 0 }
            if isSent, let revocations = self.revocations, revocations.contains(link) {
                throw breach("is revoked by \(revocations.path)", X509_V_ERR_CERT_REVOKED)
            }
        }
        for hosts in [server.map { [$0] } ?? [], self.settings.allowedHosts]
        where !hosts.isEmpty && !hosts.contains(where: leaf.isValid) {
            let rule = leaf.mismatch(hosts.joined(separator: " or "))
            throw Breach(leaf, rule, X509_V_ERR_HOSTNAME_MISMATCH)
        }
        let (allowed, name) = (self.settings.allowedCommonNames, leaf.commonName.utf8)
        guard allowed.isEmpty || allowed.contains(where: { $0.utf8.elementsEqual(name) }) else {
            let rule = "has a name mismatch: its CN is not \(allowed.joined(separator: " or "))"
            throw Breach(leaf, rule, X509_V_ERR_HOSTNAME_MISMATCH)
        }
    }

    /// From the leaf to an authority that is trusted.
    ///
    /// Of authorities with one name OpenSSL tries the first, unless the certificate names its issuer's key.
    private func chain(_ leaf: Certificate, _ shown: OpaquePointer?) throws(Breach) -> [Certificate]
    {
        do {
            return try self.chain(leaf, shown, to: self.authorities.store)
        } catch {
            for namesake in self.authorities.namesakes {
                let store = X509_STORE_new()
                defer { X509_STORE_free(store) }
                X509_STORE_add_cert(store, namesake.pointer)
                if let chain = try? self.chain(leaf, shown, to: store) { return chain }
            }
            throw error
        }
    }

    private func chain(
        _ leaf: Certificate,
        _ shown: OpaquePointer?,
        to store: OpaquePointer?
    ) throws(Breach) -> [Certificate] {
        let search = X509_STORE_CTX_new()
        defer { X509_STORE_CTX_free(search) }
        guard X509_STORE_CTX_init(search, store, leaf.pointer, shown) == 1 else {
            throw Breach(leaf, "cannot be verified: out of memory", X509_V_ERR_OUT_OF_MEM)
        }
        // Whatever is in the file is trusted, a root or not; MD5 and SHA-1 sign nothing.
        X509_STORE_CTX_set_flags(search, UInt(X509_V_FLAG_PARTIAL_CHAIN))
        X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(search), 1)
        if X509_verify_cert(search) == 1 {
            return Certificate.all(inStack: X509_STORE_CTX_get0_chain(search))
        }
        let code = X509_STORE_CTX_get_error(search)
        let culprit =
            X509_STORE_CTX_get_current_cert(search).map(Certificate.init(sharing:)) ?? leaf
        let general = "is not valid: \(String(cString: X509_verify_cert_error_string(Int(code))))"
        switch code {
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY,
            X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT, X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN,
            X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, X509_V_ERR_CERT_SIGNATURE_FAILURE:
            let rule =
                "is from the wrong CA: its issuer \(leaf.issuer) is not trusted by"
                + " \(self.authorities.origin)"
            throw Breach(leaf, rule, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY)
        default:
            let isTime =
                code == X509_V_ERR_CERT_HAS_EXPIRED || code == X509_V_ERR_CERT_NOT_YET_VALID
            let rule = (isTime ? culprit.untimeliness : nil) ?? general
            let isLeaf = X509_STORE_CTX_get_error_depth(search) == 0
            throw Breach(
                leaf,
                isLeaf ? rule : "was issued by \(culprit.title), which \(rule)",
                code == X509_V_OK ? X509_V_ERR_UNSPECIFIED : code
            )
        }
    }
}
