import Basics
package import Faults

/// How the lab runs a store, and what it may ask of it.
package struct StoreProfile: Codable, Hashable, Sendable {
    package var name = ""
    /// The arguments of a member, with placeholders such as `{name}`.
    package var arguments: [String] = []
    /// The arguments with which the program prints its version; empty if it has none.
    package var versionArguments: [String] = []
    /// Whether a member reports readiness with sd_notify.
    package var notifies = false
    package var lacks: [StoreFeature] = [.etcdFiles]

    package init() {}

    fileprivate init(builtIn name: String) {
        self.name = name
        self.arguments = [
            "--name={name}", "--data-dir={dataDirectory}", "--listen-client-urls={listenClient}",
            "--advertise-client-urls={advertiseClient}", "--listen-peer-urls={listenPeer}",
            "--initial-advertise-peer-urls={advertisePeer}", "--initial-cluster={initialCluster}",
            "--initial-cluster-token={token}", "--initial-cluster-state={initialState}",
        ]
        self.versionArguments = ["--version"]
        self.notifies = true
        self.lacks = []
    }

    /// The subdirectory for files that the lab does not know, and so deletes as a whole.
    package static let ownDirectory = "tern-store"

    package var hasPeers: Bool { self.arguments.contains { $0.contains("{listenPeer") } }

    /// The placeholders in its arguments; a shell's `${NAME}` is none.
    package var placeholders: [String] {
        self.arguments.flatMap { $0.matches(of: /\$?\{([A-Za-z.]+)\}/) }.filter {
            $0.0.first != "$"
        }.map { String($0.1) }
    }
}

extension StoreKind {
    /// The profile of etcd or of `ternd`.
    package var profile: StoreProfile { StoreProfile(builtIn: self == .tern ? "ternd" : "etcd") }
}

extension ResolvedCluster {
    package var lacks: [StoreFeature] { self.profile?.lacks ?? [] }

    package func profile(of member: ResolvedMember) -> StoreProfile {
        self.profile ?? self.store(of: member).kind.profile
    }

    /// The directory that the lab creates for a store without etcd's files.
    package func ownDirectory(of member: ResolvedMember) -> String? {
        self.lacks.contains(.etcdFiles)
            ? "\(member.dataDirectory)/\(StoreProfile.ownDirectory)" : nil
    }

    /// The value of each placeholder of a profile.
    package func placeholders(of member: ResolvedMember) -> [String: String] {
        var values = [
            "name": member.name,
            "dataDirectory": self.ownDirectory(of: member) ?? member.dataDirectory,
            "initialCluster": self.initialCluster, "token": self.token,
            "initialState": (member.joins == true ? .existing : self.initialState).rawValue,
        ]
        let urls: KeyValuePairs = [
            "listenClient": member.listenClientURL, "advertiseClient": member.advertiseClientURL,
            "listenPeer": member.listenPeerURL, "advertisePeer": member.advertisePeerURL,
        ]
        for (name, url) in urls {
            values[name] = "\(url)"
            values["\(name).host"] = url.host
            values["\(name).port"] = "\(url.port)"
        }
        return values
    }

    package func arguments(of member: ResolvedMember) -> [String] {
        let values = self.placeholders(of: member)
        return self.profile(of: member).arguments.map { word in
            word.replacing(/\$?\{([A-Za-z.]+)\}/) { match in
                (match.0.first == "$" ? nil : values[String(match.1)]) ?? String(match.0)
            }
        }
    }
}
