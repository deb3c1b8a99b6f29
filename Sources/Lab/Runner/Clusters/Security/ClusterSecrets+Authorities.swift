package import ClusterModel
import Platform
package import TLS

/// The CAs of `tls: auto`.
///
/// A CA's key stays on the machine that made it, so another machine must add a CA to issue certificates.
/// The members trust the new one first. They get its certificates only when their clients trust it too.
extension ClusterSecrets {
    private static func authorityName(_ number: Int) -> String {
        number == 1 ? "ca" : "ca-\(number)"
    }

    /// The names of the CAs that the members trust and whose keys are here, oldest first.
    var ownAuthorities: [String] {
        guard let trusted = try? CertificateFile(self.authority) else { return [] }
        return (1...(self.cluster.authorityCount ?? 1)).map(Self.authorityName).filter { name in
            let file = try? CertificateFile(self.pair(name).certificate)
            return self.isWhole(name) && file.map(trusted.contains) == true
        }
    }

    /// Whether this machine has CAs and the hosts trust none of them, as after rendering the units here.
    package func areOfOtherAuthority(than trusted: [CertificateFile]) -> Bool {
        let names = (1...(self.cluster.authorityCount ?? 1)).map(Self.authorityName)
        let own = names.compactMap { try? CertificateFile(self.pair($0).certificate) }
        return !trusted.isEmpty && !own.isEmpty
            && !own.contains { file in trusted.contains { $0.contains(file) } }
    }

    /// The one of the CAs whose keys are here that has issued a certificate.
    func ownAuthority(of path: String) -> String? {
        guard let file = try? CertificateFile(path) else { return nil }
        return self.ownAuthorities.first { name in
            (try? CertificateFile(self.pair(name).certificate)).map(file.isIssued(by:)) == true
        }
    }

    /// The one of those from which the members have their certificates, and which their clients therefore trust.
    var authorityInUse: String? {
        guard self.cluster.authorityCount != nil else { return self.ownAuthorities.first }
        return self.cluster.members.lazy.compactMap {
            self.ownAuthority(of: self.pair(of: $0).certificate)
        }.first
    }

    /// The CA that was added last, if its key is here.
    package var newestAuthority: String? {
        let name = Self.authorityName(self.cluster.authorityCount ?? 1)
        return self.ownAuthorities.contains(name) ? name : nil
    }

    /// The CA that may replace a member's certificate.
    func issuer(of member: ResolvedMember) throws(ClustersError) -> String {
        if let name = self.ownAuthority(of: self.pair(of: member).certificate)
            ?? self.authorityInUse
        {
            return name
        }
        throw ClustersError(
            "issuing a certificate for \(member.name)",
            self.issuingAdvice,
            exitCode: 64
        )
    }

    /// The reason why this machine can issue no certificate, with the remedy; nil if it can.
    package var obstacleToIssuing: String? {
        self.cluster.tls != nil && self.authorityInUse == nil ? self.issuingAdvice : nil
    }

    /// The same for a member whose certificate is neither here nor on its host.
    package func obstacleToStarting(_ member: ResolvedMember) -> String? {
        guard let obstacle = self.obstacleToIssuing,
            !Files.exists(self.pair(of: member).certificate)
        else {
            return nil
        }
        return "\(member.name) needs a new certificate, but \(obstacle)"
    }

    private var issuingAdvice: String {
        let install = "tern units install \(self.cluster.name)"
        guard self.newestAuthority == nil else {
            return
                "the members do not use this machine's CA yet; give all clients \(self.authority) to trust, and"
                + " then run \(install) --clients-trust-new-ca"
        }
        return
            "the key of the cluster's CA is not on this machine; copy it to \(self.path)/etcd, or add a CA with"
            + " \(install) --new-ca"
    }

    /// Makes the cluster's newest CA, and the file that trusts it besides those of an earlier file.
    func makeAuthority(trusting earlier: String?) throws {
        let name = Self.authorityName(self.cluster.authorityCount ?? 1)
        try self.issue(name, as: "tern-\(name)", nil, by: name)
        let paths = [earlier, self.pair(name).certificate].compactMap(\.self).filter(Files.exists)
        let text = try paths.map { try Files.readText($0) }.joined()
        try Files.writeAtomically(text.utf8, to: self.authority)
    }

    /// Replaces the certificates of the members and the lab's client with those of the newest CA.
    package func issueAllCertificates() throws {
        guard let newest = self.newestAuthority else {
            throw ClustersError("issuing certificates", self.issuingAdvice, exitCode: 64)
        }
        try self.issueClientCertificate(by: newest)
        for member in self.cluster.members { try self.issueCertificate(of: member, by: newest) }
    }

    /// The cluster with a new CA, unless the one that was added last is here and still unused.
    package func addingAuthority() throws -> ResolvedCluster {
        if let newest = self.newestAuthority, newest != self.authorityInUse { return self.cluster }
        var cluster = self.cluster
        cluster.authorityCount = (cluster.authorityCount ?? 1) + 1
        try ClusterSecrets(cluster).makeAuthority(trusting: self.authority)
        return cluster
    }
}
