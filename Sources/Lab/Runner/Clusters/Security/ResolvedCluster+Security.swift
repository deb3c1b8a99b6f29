import Basics
package import ClusterModel
package import TLS

/// One of a member's two ports.
package enum MemberPort: String, Sendable, CaseIterable {
    case client
    case peer

    /// The name that a flag of TLS has for this port.
    package func flag(_ name: String) -> String { self == .peer ? "peer-\(name)" : name }
}

extension ResolvedMember {
    package func isSecure(_ port: MemberPort) -> Bool {
        (port == .peer ? self.listenPeerURL : self.listenClientURL).isSecure
    }

    /// Whether the port shows a certificate that the member has signed itself.
    package func signsItself(_ port: MemberPort) -> Bool {
        self.isOn(port.flag("auto-tls")) && self.setting(port.flag("cert-file")) == nil
    }

    /// Whether the member's own flags have the port ask for certificates.
    package func demandsCertificate(_ port: MemberPort) -> Bool {
        self.isSecure(port) && !self.signsItself(port)
            && (self.isOn(port.flag("client-cert-auth"))
                || self.setting(port.flag("trusted-ca-file"))?.isEmpty == false)
    }

    private func isOn(_ flag: String) -> Bool {
        ["1", "t", "true"].contains(self.setting(flag)?.lowercased())
    }
}

extension ResolvedCluster {
    /// The flags that `tls: auto` and `users: auto` stand for.
    package func securityFlags(of member: ResolvedMember) -> [ServerFlag] {
        let secrets = ClusterSecrets(self)
        let pair = secrets.pair(of: member)
        var flags = (self.tls == nil ? [] : MemberPort.allCases).flatMap { port in
            [
                ServerFlag(
                    port.flag("cert-file"),
                    self.path(ofSecret: pair.certificate, for: member)
                ),
                ServerFlag(port.flag("key-file"), self.path(ofSecret: pair.key, for: member)),
                ServerFlag(
                    port.flag("trusted-ca-file"),
                    self.path(ofSecret: secrets.authority, for: member)
                ),
                ServerFlag(port.flag("client-cert-auth"), "true"),
            ]
        }
        // In a test, a slow hash would count as an outage. Lasting units may get users with weak passwords.
        if self.users != nil, !self.hasLastingUnits, member.setting("bcrypt-cost") == nil {
            flags.append(ServerFlag("bcrypt-cost", "4"))
        }
        return flags
    }

    /// What the lab's client shows to a member and trusts; nil where it speaks plain text.
    package func clientFiles(for member: ResolvedMember) -> ClientFiles? {
        guard member.isSecure(.client) else { return nil }
        guard self.tls == nil else { return ClusterSecrets(self).client }
        var files = member.client ?? ClientFiles()
        if files.cacert == nil, !member.signsItself(.client) {
            files.cacert = self.file("trusted-ca-file", of: member)
        }
        return files
    }

    /// The TLS settings of the lab's client for a member; nil where it speaks plain text.
    package func clientSettings(for member: ResolvedMember) -> TLSSettings? {
        guard let files = self.clientFiles(for: member) else { return nil }
        var settings = TLSSettings(authorities: files.cacert)
        if let cert = files.cert, let key = files.key {
            settings.pair = .init(certificate: cert, key: key)
        }
        settings.verifiesServers = files.cacert != nil || !member.signsItself(.client)
        return settings
    }

    /// What a member shows when it dials a peer.
    package func peerPair(of member: ResolvedMember) -> TLSSettings.Pair? {
        guard self.tls == nil else { return ClusterSecrets(self).pair(of: member) }
        return ["peer-client", "peer"].lazy.compactMap { prefix in
            guard let certificate = self.file("\(prefix)-cert-file", of: member),
                let key = self.file("\(prefix)-key-file", of: member)
            else { return nil }
            return TLSSettings.Pair(certificate: certificate, key: key)
        }.first
    }

    /// The files of the certificates that a member shows, and of those that it trusts, on its host.
    package func certificateFiles(of member: ResolvedMember) -> (own: [String], trusted: [String]) {
        var member = member
        member.extraFlags += self.securityFlags(of: member)
        func files(_ flags: [String]) -> [String] {
            let names = MemberPort.allCases.flatMap { flags.map($0.flag) }
            return Set(names.compactMap { self.file($0, of: member) }).sorted()
        }
        return (files(["cert-file", "client-cert-file"]), files(["trusted-ca-file"]))
    }

    private func file(_ flag: String, of member: ResolvedMember) -> String? {
        guard let path = member.setting(flag), !path.isEmpty else { return nil }
        return StoreBinary.absolute(path, in: StoragePlan.directory(of: member, in: self))
    }

    /// What secures it, in a few words, such as `mutual TLS, users`; of each port the weakest member's.
    package var security: String {
        let words = MemberPort.allCases.map { port in
            if !self.members.allSatisfy({ $0.isSecure(port) }) { return "no TLS" }
            let isMutual =
                self.tls != nil || self.members.allSatisfy { $0.demandsCertificate(port) }
            return isMutual ? "mutual TLS" : "TLS"
        }
        let tls = words[0] == words[1] ? words[0] : "\(words[0]) for clients, \(words[1]) for peers"
        guard self.users == nil else { return "\(tls), users" }
        return tls == "no TLS" ? Self.noSecurity : tls
    }

    package static let noSecurity = "none"
}
