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
    /// Nil for etcd's.
    package var exits: ExitDeclaration?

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

/// A difference between stores that general code depends on.
package enum StoreTrait: Sendable {
    /// It has etcd's flags and files, and reports its members and its version as etcd does.
    case likeEtcd
    /// It is the user's program, which may be a script, and may keep data outside its directory.
    case userProgram
    /// It creates its WAL directory under another name in the parent directory, and renames it.
    case renamesWALDirectory
    /// It refuses a setting that is both a flag and a variable.
    case refusesDuplicateSettings
    /// It has Go functions as crash points, and syncs its database file with each batch.
    case goBackend
    /// Its version names a release of etcd.
    case etcdRelease
    /// It feeds systemd's watchdog, and sends its log to the journal itself.
    case systemdServices
    /// It can report an older version, so a downgrade needs no other executable.
    case emulatesOlderVersions
    /// It detects damage to any of its files, and so never serves damaged data.
    case checksums
    /// It ignores `unsafe-no-fsync`.
    case alwaysSyncs
    /// It accepts a host name in a URL to listen on.
    case listensOnNames
}

extension StoreKind {
    package func has(_ trait: StoreTrait) -> Bool {
        let traits: [StoreTrait] =
            switch self {
            case .etcd:
                [
                    .likeEtcd, .renamesWALDirectory, .refusesDuplicateSettings, .goBackend,
                    .etcdRelease,
                ]
            case .tern:
                [
                    .likeEtcd, .systemdServices, .emulatesOlderVersions, .checksums, .alwaysSyncs,
                    .listensOnNames,
                ]
            case .custom: [.userProgram]
            }
        return traits.contains(trait)
    }

    /// The profile of etcd or of `ternd`.
    package var profile: StoreProfile { StoreProfile(builtIn: self == .tern ? "ternd" : "etcd") }
}

extension ResolvedCluster {
    package var lacks: [StoreFeature] {
        self.system.map { $0.hasOneLeader ? [] : [.leader] } ?? self.profile?.lacks ?? []
    }

    package func profile(of member: ResolvedMember) -> StoreProfile {
        member.service == nil ? self.profile ?? self.store(of: member).kind.profile : StoreProfile()
    }

    /// The directory that the lab creates for a store without etcd's files.
    package func ownDirectory(of member: ResolvedMember) -> String? {
        self.profile(of: member).lacks.contains(.etcdFiles)
            ? "\(member.dataDirectory)/\(StoreProfile.ownDirectory)" : nil
    }

    /// The value of each placeholder of a profile.
    package func placeholders(of member: ResolvedMember) -> [String: String] {
        var values = [
            "name": member.name,
            "dataDirectory": self.ownDirectory(of: member) ?? member.dataDirectory,
            "address": member.host,
        ]
        guard member.service == nil else { return values }
        (values["initialCluster"], values["token"]) = (self.initialCluster, self.token)
        values["initialState"] = (member.joins == true ? .existing : self.initialState).rawValue
        let urls: KeyValuePairs = [
            "listenClient": member.listenClientURL, "advertiseClient": member.advertiseClientURL,
            "listenPeer": member.listenPeerURL, "advertisePeer": member.advertisePeerURL,
        ]
        for (name, url) in urls {
            values[name] = "\(url)"
            values["\(name).host"] = url.host
            values["\(name).port"] = "\(url.port)"
        }
        for url in member.moreListenClientURLs ?? [] { values["listenClient"]? += ",\(url)" }
        for url in member.moreAdvertiseClientURLs ?? [] { values["advertiseClient"]? += ",\(url)" }
        return values
    }

    package func arguments(of member: ResolvedMember) -> [String] {
        self.group(of: member).map { Array($0.service.command.dropFirst()) }
            ?? self.expanding(self.profile(of: member).arguments, for: member)
    }

    package func expanding(
        _ words: [String],
        for member: ResolvedMember,
        adding more: [String: String] = [:]
    ) -> [String] {
        // Each poll of a member comes here, and a pattern is compiled at each use.
        func hasBrace(_ word: String) -> Bool { word.utf8.contains(UInt8(ascii: "{")) }
        guard words.contains(where: hasBrace) else { return words }
        let values = self.placeholders(of: member).merging(more) { $1 }
        return words.map { word in
            guard hasBrace(word) else { return word }
            return word.replacing(/\$?\{([A-Za-z.]+)\}/) { match in
                (match.0.first == "$" ? nil : values[String(match.1)]) ?? String(match.0)
            }
        }
    }
}
