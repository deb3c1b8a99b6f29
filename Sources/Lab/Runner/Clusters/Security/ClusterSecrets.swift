import PKI
import Basics
package import ClusterModel
import Platform
package import TLS

/// What the lab makes for `tls: auto` and `users: auto`; it lives as long as the cluster's data.
///
///     tern-secrets/root.password
///     tern-secrets/etcd/{ca,client,member-NAME}.{crt,key}     as `tern pki --dir tern-secrets` has them
///     tern-secrets/etcd/ca-N.{crt,key}                        a CA that was added to an installed cluster
///     tern-secrets/etcd/trusted-N.crt                         the certificates of the first N CAs
package final class ClusterSecrets: Sendable {
    /// Its name in a state directory, where other people's `pki` and `secrets` may lie.
    package static let name = "tern-secrets"
    /// A cluster that is left running must not end for its certificates.
    static let days = 3_650

    package let path: String
    let cluster: ResolvedCluster

    package init(_ cluster: ResolvedCluster) {
        self.path = "\(cluster.stateDirectory)/\(Self.name)"
        self.cluster = cluster
    }

    package var passwordFile: String { "\(self.path)/root.password" }

    /// The file of the CAs that members and clients trust.
    ///
    /// etcd reads it only at its start. Its name changes with its content, so that the members restart.
    package var authority: String {
        self.pair(self.cluster.authorityCount.map { "trusted-\($0)" } ?? "ca").certificate
    }

    package var clientPair: TLSSettings.Pair { self.pair("client") }

    /// What the lab's clients show and trust.
    var client: ClientFiles {
        let pair = self.clientPair
        return ClientFiles(cacert: self.authority, cert: pair.certificate, key: pair.key)
    }

    /// What a member shows to clients and peers.
    package func pair(of member: ResolvedMember) -> TLSSettings.Pair {
        self.pair(Self.stem(member))
    }

    /// Makes everything for a start.
    ///
    /// The members of an installed cluster keep their certificates, unless those lack a name.
    package func prepare() throws {
        try KubernetesSecrets(self.cluster)?.prepare()
        if self.cluster.tls != nil {
            for member in self.cluster.members where !self.cluster.keepsRecord {
                try self.removeCertificate(of: member)
            }
            try self.makeCertificates()
            for member in self.cluster.members where self.lacksName(of: member) {
                try self.issueCertificate(of: member, by: try self.issuer(of: member))
            }
        }
        guard self.cluster.users != nil, !Files.exists(self.passwordFile) else { return }
        let given = self.cluster.hasPrivateData ? InitialData.rootPassword : nil
        try self.write(password: given ?? Self.newPassword())
    }

    /// Throws unless the password of a cluster that has users is here, or in the environment.
    package func requirePassword() throws {
        guard !Files.exists(self.passwordFile) else { return }
        guard let given = InitialData.rootPassword else {
            throw ClustersError(
                "logging in to cluster \(self.cluster.name)",
                "neither this machine nor a host has the password of root; set \(InitialData.passwordVariable) to it",
                exitCode: 64
            )
        }
        try self.write(password: given)
    }

    private func write(password: String) throws {
        try Files.makeDirectories(self.path)
        try Files.writeAtomically("\(password)\n".utf8, to: self.passwordFile, mode: 0o600)
    }

    /// Letters and digits alone, which no shell and no `name:password` takes for anything else.
    package static func newPassword() -> String {
        Entropy.bytes(16).map { String(0x100 + Int($0), radix: 16).dropFirst() }.joined()
    }

    /// Makes the certificates that are missing, and first a CA if there is none.
    ///
    /// An installed cluster keeps its CA, even if its key is not here.
    package func makeCertificates() throws {
        let keepsAuthority = self.cluster.keepsRecord && Files.exists(self.authority)
        if !keepsAuthority, self.ownAuthorities.isEmpty {
            try self.makeAuthority(trusting: nil)
            try self.issueAllCertificates()
        }
        try self.issueMissingCertificates()
    }

    /// Does nothing unless the key of the members' CA is here.
    package func issueMissingCertificates() throws {
        guard let authority = self.authorityInUse else { return }
        if !self.isWhole("client") { try self.issueClientCertificate(by: authority) }
        for member in self.cluster.members where !self.isWhole(Self.stem(member)) {
            try self.issueCertificate(of: member, by: authority)
        }
    }

    /// Renews a member's certificate with the same key, and returns its path.
    @discardableResult
    package func renewCertificate(
        of member: ResolvedMember,
        isExpired: Bool = false
    ) throws -> String {
        let path = self.pair(of: member).certificate
        let authority = try Authority(self.pair(try self.issuer(of: member)))
        let text = try authority.renew(path, days: isExpired ? -1 : Int32(Self.days))
        try OutputFile.write(text, to: path)
        return path
    }

    /// Renews the certificate of the lab's client, if the key of its CA is here.
    package func renewClientCertificate() throws {
        let path = self.clientPair.certificate
        guard let issuer = self.ownAuthority(of: path) else { return }
        let text = try Authority(self.pair(issuer)).renew(path, days: Int32(Self.days))
        try OutputFile.write(text, to: path)
    }

    /// The names and addresses that a member's certificate must have.
    private func names(of member: ResolvedMember) -> [String] {
        var urls = [member.advertiseClientURL, member.advertisePeerURL]
        urls += member.moreAdvertiseClientURLs ?? []
        urls += (member.moreListenClientURLs ?? []).filter { !$0.isWildcard }
        if let former = member.formerPeerURL { urls.append(former) }
        return urls.map(\.host) + (self.cluster.certificateNames ?? [])
    }

    package func lacksName(of member: ResolvedMember) -> Bool {
        guard let file = try? CertificateFile(self.pair(of: member).certificate) else {
            return false
        }
        return !self.names(of: member).allSatisfy(file.covers)
    }

    func issueCertificate(of member: ResolvedMember, by authority: String) throws {
        // A peer is held to the address that it comes from, and a link's relay comes from loopback or
        // from the address that it dials: so each certificate is for them all.
        let hosts = Set(self.cluster.members.flatMap(self.names(of:)) + PKIDirectory.loopback)
        try self.issue(
            Self.stem(member),
            as: member.name,
            .peer,
            for: hosts.sorted(),
            by: authority
        )
    }

    /// The client's name is no user's: who it is, it says by logging in.
    func issueClientCertificate(by authority: String) throws {
        try self.issue("client", as: "tern-lab", .client, by: authority)
    }

    func issue(
        _ name: String,
        as commonName: String,
        _ usage: Issuance.Usage?,
        for hosts: [String] = [],
        by authority: String
    ) throws {
        for file in [self.pair(name).certificate, self.pair(name).key] { try Files.remove(file) }
        _ = try PKIDirectory(self.path, days: Self.days)
            .issue(name, commonName: commonName, hosts: hosts, usage: usage, authority: authority)
    }

    package func removeCertificate(of member: ResolvedMember) throws {
        let pair = self.pair(of: member)
        for file in [pair.certificate, pair.key] { try Files.remove(file) }
    }

    func isWhole(_ name: String) -> Bool {
        (try? CertificateFile(self.pair(name).certificate)) != nil
            && Files.exists(self.pair(name).key)
    }

    private static func stem(_ member: ResolvedMember) -> String { "member-\(member.name)" }

    func pair(_ name: String) -> TLSSettings.Pair { PKIDirectory.pair(name, in: self.path) }
}
