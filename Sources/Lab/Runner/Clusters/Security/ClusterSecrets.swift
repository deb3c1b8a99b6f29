import PKI
import Basics
package import ClusterModel
import Platform
package import TLS

/// What the lab makes for `tls: auto` and `users: auto`; it lives as long as the cluster's data.
///
///     tern-secrets/root.password
///     tern-secrets/etcd/{ca,client,member-NAME}.{crt,key}     as `tern pki --dir tern-secrets` has them
package final class ClusterSecrets: Sendable {
    /// Its name in a state directory, where other people's `pki` and `secrets` may lie.
    package static let name = "tern-secrets"
    /// A cluster that is left running must not end for its certificates.
    private static let days = 3_650

    package let path: String
    private let cluster: ResolvedCluster

    package init(_ cluster: ResolvedCluster) {
        self.path = "\(cluster.stateDirectory)/\(Self.name)"
        self.cluster = cluster
    }

    package var passwordFile: String { "\(self.path)/root.password" }

    package var authority: String { self.pair("ca").certificate }

    /// What the lab's clients show and trust.
    var client: ClientFiles {
        let pair = self.pair("client")
        return ClientFiles(cacert: self.authority, cert: pair.certificate, key: pair.key)
    }

    /// What a member shows to clients and peers.
    package func pair(of member: ResolvedMember) -> TLSSettings.Pair {
        self.pair(Self.stem(member))
    }

    /// Makes everything for a start; members' certificates anew, since their URLs may have changed.
    package func prepare() throws {
        try KubernetesSecrets(self.cluster)?.prepare()
        if self.cluster.tls != nil {
            for member in self.cluster.members {
                try Files.remove(self.pair(of: member).certificate)
            }
            try self.makeCertificates()
        }
        guard self.cluster.users != nil, !Files.exists(self.passwordFile) else { return }
        try Files.makeDirectories(self.path)
        let given = self.cluster.hasPrivateData ? InitialData.rootPassword : nil
        let line = Array("\(given ?? Self.newPassword())\n".utf8)
        try Files.writeAtomically(line, to: self.passwordFile, mode: 0o600)
    }

    /// Letters and digits alone, which no shell and no `name:password` takes for anything else.
    package static func newPassword() -> String {
        Entropy.bytes(16).map { String(0x100 + Int($0), radix: 16).dropFirst() }.joined()
    }

    /// Makes the certificates that are missing.
    package func makeCertificates() throws {
        let directory = try PKIDirectory(self.path, days: Self.days)
        // A peer is held to the address that it comes from, and a link's relay comes from loopback or
        // from the address that it dials: so each certificate is for them all.
        let urls = self.cluster.members.flatMap { [$0.advertiseClientURL, $0.advertisePeerURL] }
        let hosts = Set(urls.map(\.host) + PKIDirectory.loopback).sorted()
        // The client's name is no user's: who it is, it says by logging in.
        let wanted: [(String, String, Issuance.Usage?)] =
            [("ca", "tern-ca", nil), ("client", "tern-lab", .client)]
            + self.cluster.members.map { (Self.stem($0), $0.name, .peer) }
        let isTrusted = self.isWhole("ca")
        for (name, commonName, usage) in wanted where !isTrusted || !self.isWhole(name) {
            for file in [self.pair(name).certificate, self.pair(name).key] {
                try Files.remove(file)
            }
            _ = try directory.issue(
                name,
                commonName: commonName,
                hosts: usage == .peer ? hosts : [],
                usage: usage
            )
        }
    }

    /// Renews a member's certificate with the same key, and returns its path.
    @discardableResult
    package func renewCertificate(
        of member: ResolvedMember,
        isExpired: Bool = false
    ) throws -> String {
        let path = self.pair(of: member).certificate
        let text = try Authority(self.pair("ca")).renew(
            path,
            days: isExpired ? -1 : Int32(Self.days)
        )
        try OutputFile.write(text, to: path)
        return path
    }

    package func removeCertificate(of member: ResolvedMember) throws {
        let pair = self.pair(of: member)
        for file in [pair.certificate, pair.key] { try Files.remove(file) }
    }

    private func isWhole(_ name: String) -> Bool {
        Files.exists(self.pair(name).certificate) && Files.exists(self.pair(name).key)
    }

    private static func stem(_ member: ResolvedMember) -> String { "member-\(member.name)" }

    private func pair(_ name: String) -> TLSSettings.Pair { PKIDirectory.pair(name, in: self.path) }
}
