/// A set of certificates in which issuers are looked up.
struct CertificatePool {
    /// In their original order, without duplicates.
    private(set) var certificates: [Certificate] = []
    private var bySubject: [[Set<[UInt8]>]: [Certificate]] = [:]

    init(_ certificates: some Sequence<Certificate>) {
        var seen: Set<[UInt8]> = []
        for certificate in certificates where seen.insert(certificate.encoding).inserted {
            self.certificates.append(certificate)
            self.bySubject[certificate.subject.components, default: []].append(certificate)
        }
    }

    func contains(_ certificate: Certificate) -> Bool {
        self.bySubject[certificate.subject.components, default: []].contains {
            $0.encoding == certificate.encoding
        }
    }

    /// The certificates with the name of the child's issuer.
    ///
    /// Key identifiers decide only their order.
    func possibleIssuers(of child: Certificate) -> [Certificate] {
        let wanted = child.extensions.authorityKeyID
        func rank(_ candidate: Certificate) -> Int {
            let own = candidate.extensions.subjectKeyID
            return own == wanted ? 0 : own.isEmpty || wanted.isEmpty ? 1 : 2
        }
        let candidates = self.bySubject[child.issuer.components, default: []]
        return (0...2).flatMap { place in candidates.filter { rank($0) == place } }
    }
}
