import YAMLFiles
import Basics
import ClusterModel

/// What a file's `tls`, `users` and `client` cannot be true with.
extension ClusterSpec {
    /// The flags that `tls: auto` sets, or that would undo those.
    package static let automaticFlags = MemberPort.allCases.flatMap { port in
        [
            "cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "auto-tls",
            "client-cert-file", "client-key-file",
        ].map(port.flag)
    }

    /// etcd's default, about a tenth of a second; each step doubles it, and the lab's calls wait half a second.
    private static let bcryptCostMax = 10

    func securityProblems() -> [YAMLProblem] {
        let clients =
            [("client", self.client)]
            + self.members.enumerated().map { ("members.\($0).client", $1.client) }
        let problems = clients.compactMap { path, files -> YAMLProblem? in
            guard let files else { return nil }
            if self.tls != nil {
                return self.problem(
                    path,
                    "tls: auto generates the client's files; remove either tls or client"
                )
            }
            guard (files.cert == nil) != (files.key == nil) else { return nil }
            return self.problem(path, "the client's cert and key must be set together")
        }
        guard self.tls == nil else { return problems + self.plainProblems() }
        guard self.certificateNames != nil else { return problems }
        return problems + [self.problem("certificateNames", "certificateNames needs tls: auto")]
    }

    private func plainProblems() -> [YAMLProblem] {
        let urls = self.members.enumerated().flatMap { index, member in
            var urls = [
                ("listenClient", member.urls.listenClient),
                ("advertiseClient", member.urls.advertiseClient),
                ("listenPeer", member.urls.listenPeer),
                ("advertisePeer", member.urls.advertisePeer),
            ]
            urls += member.urls.moreListenClient.map { ("listenClient", $0) }
            urls += member.urls.moreAdvertiseClient.map { ("advertiseClient", $0) }
            return urls.map { ("members.\(index).urls.\($0)", $1?.scheme) }
        }
        return ([("scheme", self.scheme)] + urls).filter { $1 == .http }.map { path, _ in
            self.problem(path, "tls: auto requires https for every URL")
        }
    }

    func securityProblems(in cluster: ResolvedCluster) -> [YAMLProblem] {
        if self.tls != nil, !cluster.usesSystemd,
            let far = cluster.members.first(where: { !$0.isLocal })
        {
            let message =
                "tls: auto generates certificates on this machine, but \(far.name) runs on"
                + " \(far.host); set launcher: systemd, which copies them there"
            return [self.problem("tls", message)]
        }
        let costs = cluster.members.compactMap { $0.setting("bcrypt-cost").flatMap { Int($0) } }
        if self.users != nil, let cost = costs.max(), cost > Self.bcryptCostMax {
            let message =
                "with bcrypt-cost \(cost) a login exceeds the lab's timeout for a member;"
                + " users: auto allows at most \(Self.bcryptCostMax)"
            return [self.problem("users", message)]
        }
        guard self.tls == nil else { return [] }
        let isIdle = self.client != nil && !cluster.members.contains { $0.isSecure(.client) }
        let idle = cluster.members.indices.filter {
            self.members[$0].client != nil && !cluster.members[$0].isSecure(.client)
        }
        return ((isIdle ? ["client"] : []) + idle.map { "members.\($0).client" }).map {
            self.problem($0, "the client's files are not used with http; set scheme: https")
        }
    }

    /// What the file says of the client of a member, with absolute paths; its own certificate or CA wins.
    func clientFiles(for member: MemberSpec) -> ClientFiles? {
        let pair = member.client?.cert == nil ? self.client : member.client
        let paths = [member.client?.cacert ?? self.client?.cacert, pair?.cert, pair?.key]
            .map { $0.map { StoreBinary.absolute($0, in: self.directory) } }
        let files = ClientFiles(cacert: paths[0], cert: paths[1], key: paths[2])
        return files.named.isEmpty ? nil : files
    }
}
