import COpenSSL

/// Looks for a valid chain from a certificate to a trusted one, as Go's `Certificate.Verify` does.
///
/// Every issuer with the right name is tried, and one valid chain is enough.
///
/// OpenSSL's verifier cannot be configured to do this. It commits to one issuer, treats key
/// identifiers as binding, takes a certificate with its issuer's name for self-signed, and applies
/// name constraints to common names. Go differs on each point.
struct ChainSearch {
    private let leaf: Certificate
    private let intermediates: CertificatePool
    private let authorities: Authorities
    private let isClient: Bool
    private var work = VerificationWork()
    private var isOutOfSignatureChecks = false
    /// The rule that the longest candidate broke.
    private var closest: (length: Int, rejection: Rejection)?

    /// Throws the most specific reason why there is no chain.
    static func verify(
        _ leaf: Certificate,
        intermediates: CertificatePool,
        authorities: Authorities,
        asClient isClient: Bool,
        work: inout VerificationWork
    ) throws(Rejection) {
        var search = ChainSearch(leaf, intermediates, authorities, isClient)
        defer { work = search.work }
        if let rejection = search.checkKey(leaf) ?? search.check(leaf, above: []) {
            throw rejection
        }
        if authorities.pool.contains(leaf) ? search.accepts([leaf]) : search.extend([leaf]) {
            return
        }
        if let closest = search.closest { throw closest.rejection }
        let rule =
            search.isOutOfSignatureChecks
            ? "cannot be verified: its chain needs more than \(search.work.signatureChecks) signature checks"
            : "is from the wrong CA: its issuer \(leaf.issuerTitle) is not trusted by \(authorities.origin)"
        throw Rejection(leaf, rule, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY)
    }

    private init(
        _ leaf: Certificate,
        _ intermediates: CertificatePool,
        _ authorities: Authorities,
        _ isClient: Bool
    ) {
        (self.leaf, self.intermediates) = (leaf, intermediates)
        (self.authorities, self.isClient) = (authorities, isClient)
    }

    /// Whether a chain, leaf first, can be completed.
    private mutating func extend(_ chain: [Certificate]) -> Bool {
        let child = chain[chain.count - 1]
        for (pool, isRoot) in [(self.authorities.pool, true), (self.intermediates, false)] {
            for issuer in pool.possibleIssuers(of: child) where !Self.repeats(issuer, in: chain) {
                guard self.work.signatureChecks < VerificationWork.signatureChecksMax else {
                    self.isOutOfSignatureChecks = true
                    return false
                }
                self.work.signatureChecks += 1
                // Other types of keys can make a signature check very slow.
                if let rejection = self.checkKey(issuer) {
                    self.note(rejection, length: chain.count)
                    continue
                }
                guard issuer.publicKey.canVerify else { continue }
                let link = KnownSignatures.Link(child, issuer)
                if let link, self.authorities.signatures.contains(link) {
                    self.work.knownSignatures += 1
                } else if !child.library.isSigned(by: issuer.library) {
                    continue
                }
                let longer = chain + [issuer]
                if let rejection = self.checkLink(child, issuer, isRoot: isRoot)
                    ?? self.check(issuer, above: chain)
                {
                    self.note(rejection, length: longer.count)
                } else if isRoot ? self.accepts(longer) : self.extend(longer) {
                    if let link { self.authorities.signatures.insert(link) }
                    return true
                }
            }
        }
        return false
    }

    /// Detects loops among CAs that have signed each other.
    private static func repeats(_ candidate: Certificate, in chain: [Certificate]) -> Bool {
        chain.contains {
            $0.subject.encoding == candidate.subject.encoding
                && $0.publicKey.bits == candidate.publicKey.bits
                && $0.extensions.alternativeNamesEncoding
                    == candidate.extensions.alternativeNamesEncoding
        }
    }

    private func checkKey(_ certificate: Certificate) -> Rejection? {
        guard !certificate.publicKey.isAllowed || certificate.library.key == nil else { return nil }
        let rule = "has a weak or unsupported type of key"
        return self.reject(certificate, rule, X509_V_ERR_CERT_REJECTED)
    }

    /// The rules about a signature and the right to make it.
    private func checkLink(_ child: Certificate, _ issuer: Certificate, isRoot: Bool) -> Rejection?
    {
        guard child.hasAllowedSignature else {
            let rule = "has an insecure signature: \(child.library.signatureFlaw)"
            return self.reject(child, rule, X509_V_ERR_CA_MD_TOO_WEAK)
        }
        return issuer.missingAuthority(asRoot: isRoot).map {
            self.reject(issuer, $0, X509_V_ERR_CERT_REJECTED)
        }
    }

    /// The rules about one certificate and those below it.
    private func check(_ certificate: Certificate, above chain: [Certificate]) -> Rejection? {
        let extensions = certificate.extensions
        if let rule = certificate.untimeliness {
            let isEarly = rule.hasPrefix("is not yet")
            let code = isEarly ? X509_V_ERR_CERT_NOT_YET_VALID : X509_V_ERR_CERT_HAS_EXPIRED
            return self.reject(certificate, rule, code)
        }
        let rule: String
        if extensions.hasUnknownCritical {
            rule = "has an unknown critical extension"
        } else if chain.isEmpty, !certificate.publicKey.canVerify {
            rule = "has an invalid RSA exponent"
        } else if let limit = extensions.basicConstraints?.pathLengthMax, chain.count - 1 > limit {
            rule = "has a path length constraint of \(limit), which the chain exceeds"
        } else {
            return nil
        }
        return self.reject(certificate, rule, X509_V_ERR_CERT_REJECTED)
    }

    /// The rules about a complete chain.
    private mutating func accepts(_ chain: [Certificate]) -> Bool {
        // Name constraints can be costly, so only those of a trusted chain are evaluated.
        for (place, issuer) in chain.enumerated() {
            guard let constraints = issuer.extensions.nameConstraints,
                let name = constraints.violation(in: Array(chain[..<place]), work: &self.work)
            else { continue }
            let rule = "has name constraints that do not allow \(name)"
            self.note(self.reject(issuer, rule, X509_V_ERR_CERT_REJECTED), length: place + 1)
            return false
        }
        for certificate in chain {
            guard let rule = certificate.misuse(asClient: self.isClient) else { continue }
            self.note(self.reject(certificate, rule, X509_V_ERR_INVALID_PURPOSE), length: .max)
            return false
        }
        if Policies.areSatisfied(by: chain) { return true }
        let rule = "has no certificate policy that its chain allows"
        self.note(self.reject(self.leaf, rule, X509_V_ERR_CERT_REJECTED), length: .max)
        return false
    }

    private func reject(_ culprit: Certificate, _ rule: String, _ code: Int32) -> Rejection {
        let isLeaf = culprit === self.leaf
        return Rejection(
            self.leaf,
            isLeaf ? rule : "was issued by \(culprit.title), which \(rule)",
            code
        )
    }

    private mutating func note(_ rejection: Rejection, length: Int) {
        if length > self.closest?.length ?? 0 { self.closest = (length, rejection) }
    }
}
