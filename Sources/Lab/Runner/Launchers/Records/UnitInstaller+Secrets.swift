import ClusterModel
import Clusters
import FoundationEssentials
import Platform
import TLS

/// The files of `tls: auto` and `users: auto` on another host. No CA's key is among them.
extension UnitInstaller {
    /// A file of the state directory, and the account that alone may read it there; nil for a public one.
    private typealias Secret = (source: String, reader: String?)

    private var certificates: [Secret] {
        guard self.cluster.tls != nil else { return [] }
        let secrets = ClusterSecrets(self.cluster)
        let own = self.members.map(secrets.pair(of:)).flatMap { pair -> [Secret] in
            [(pair.key, self.cluster.systemd.owner ?? "root"), (pair.certificate, nil)]
        }
        let client = secrets.clientPair
        return own + [(secrets.authority, nil), (client.key, "root"), (client.certificate, nil)]
    }

    private var password: [Secret] {
        self.cluster.users == nil ? [] : [(ClusterSecrets(self.cluster).passwordFile, "root")]
    }

    private func hostPath(of secret: Secret) -> String? {
        guard let member = self.members.first, !member.isLocal else { return nil }
        return self.cluster.path(ofSecret: secret.source, for: member)
    }

    /// The paths of the generated files that the host must have.
    var secretPaths: [String] {
        guard self.shell.host == nil else {
            return (self.certificates + self.password).compactMap(self.hostPath(of:))
        }
        return self.certificates.map(\.source)
    }

    /// A certificate that this machine cannot issue is left out, so that its member can still be removed.
    private func files(of secrets: [Secret]) throws -> [File] {
        let keys = self.members.map { ClusterSecrets(self.cluster).pair(of: $0).key }
        return try secrets.filter { Files.exists($0.source) }.compactMap { secret in
            guard let path = self.hostPath(of: secret) else { return nil }
            var file = try File(small: secret.source, at: path, readOnlyBy: secret.reader)
            // The unit gives the key to a new account when it starts the member.
            file.keepsOwner = self.cluster.keepsRecord && keys.contains(secret.source)
            return file
        }
    }

    /// An operator's password may be out of date, so it replaces none.
    func secretFiles() throws -> [File] {
        var password = try self.files(of: self.password)
        for index in password.indices { password[index].isKept = true }
        return try self.files(of: self.certificates) + password
    }

    package func writeCertificates() async throws {
        try await self.install(self.files(of: self.certificates), replacesPrograms: false)
    }

    package func writeAuthorities() async throws {
        let files = try self.files(of: [(ClusterSecrets(self.cluster).authority, nil)])
        if !files.isEmpty { try await self.install(files, replacesPrograms: false) }
    }

    /// Replaces the host's copy of the password, after the members have accepted this machine's.
    package func writePassword() async throws {
        let files = try self.files(of: self.password)
        if !files.isEmpty { try await self.install(files, replacesPrograms: false) }
    }

    /// The content of the host's secrets, by their paths in the state directory.
    fileprivate func readSecrets() async throws -> [String: [UInt8]] {
        let secrets = self.certificates + self.password
        let paths = secrets.compactMap(self.hostPath(of:))
        guard !paths.isEmpty else { return [:] }
        let script = """
            for path in \(ShellWord.line(paths)); do echo "=$(cat "$path" 2>/dev/null | base64 -w 0)"; done
            """
        let lines = try await self.shell.run(script, for: "reading the certificates")
        var contents: [String: [UInt8]] = [:]
        for (secret, line) in zip(secrets, lines.split(separator: "\n")) {
            guard let content = Data(base64Encoded: String(line.dropFirst())), !content.isEmpty
            else {
                continue
            }
            contents[secret.source] = Array(content)
        }
        return contents
    }
}

extension [UnitInstaller] {
    /// Copies the certificates that the members have into the state directory, and whatever else it lacks.
    package func fetchSecrets() async throws {
        guard let cluster = self.first?.cluster else { return }
        let tasks = self.map { installer in Task { try? await installer.readSecrets() } }
        var hosts: [[String: [UInt8]]] = []
        for task in tasks { hosts.append(await task.value ?? [:]) }
        let secrets = ClusterSecrets(cluster)
        let trusted = hosts.compactMap { $0[secrets.authority] }.compactMap {
            try? CertificateFile(content: $0, path: secrets.authority)
        }
        if secrets.areOfOtherAuthority(than: trusted) {
            _ = try await LocalFiles().moveAside(Files.parent(of: secrets.authority))
        }
        /// Nil unless the cluster trusts its issuer.
        func end(of file: CertificateFile?) -> CertificateFile.End? {
            guard let file, trusted.isEmpty || trusted.contains(where: file.isIssued(by:)) else {
                return nil
            }
            return file.ends.first
        }
        func end(of pair: TLSSettings.Pair, on host: [String: [UInt8]]) -> CertificateFile.End? {
            guard let content = host[pair.certificate], host[pair.key] != nil else { return nil }
            return end(of: try? CertificateFile(content: content, path: pair.certificate))
        }
        func keep(_ content: [UInt8]?, as path: String, mode: UInt32 = 0o600) throws {
            guard let content, (try? Files.read(path, bytesMax: Files.smallFileBytesMax)) != content
            else { return }
            try Files.makeDirectories(Files.parent(of: path))
            try Files.writeAtomically(content, to: path, mode: mode)
        }
        func keep(
            _ pair: TLSSettings.Pair,
            of host: [String: [UInt8]],
            as place: TLSSettings.Pair
        ) throws {
            try keep(host[pair.key], as: place.key)
            try keep(host[pair.certificate], as: place.certificate, mode: 0o644)
        }
        let (client, pairs) = (secrets.clientPair, cluster.members.map(secrets.pair(of:)))
        for host in hosts {
            if !Files.exists(secrets.passwordFile) {
                try keep(host[secrets.passwordFile], as: secrets.passwordFile)
            }
            if let content = host[secrets.authority],
                (try? CertificateFile(content: content, path: secrets.authority)) != nil
            {
                try keep(content, as: secrets.authority, mode: 0o644)
            }
            for pair in pairs where end(of: pair, on: host) != nil {
                try keep(pair, of: host, as: pair)
            }
            guard let theirs = end(of: client, on: host) else { continue }
            let own = end(of: try? CertificateFile(client.certificate))
            if own.map({ $0 < theirs }) ?? true { try keep(client, of: host, as: client) }
        }
        // Release 0.5.0 gave the hosts no client certificate, but a member's is also one.
        guard !Files.exists(client.certificate) else { return }
        for host in hosts {
            guard let pair = pairs.first(where: { end(of: $0, on: host) != nil }) else { continue }
            return try keep(pair, of: host, as: client)
        }
    }
}
