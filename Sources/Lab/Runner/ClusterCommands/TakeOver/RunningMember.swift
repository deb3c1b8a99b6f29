import Basics
import ClusterModel
import Clusters
import Launchers
import Supervision

/// A member as another unit runs it, described so that a rendered unit runs it in the same way.
struct RunningMember: Sendable {
    /// The variables that are no flags, and that etcd or Go's runtime reads.
    private static let keptVariables = [
        "ETCD_UNSUPPORTED_ARCH", "ETCD_VERIFY", "GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT",
        "GOTRACEBACK",
    ]

    /// It has the former `unit`, and always a `store`.
    private(set) var member: ResolvedMember
    let process: FormerUnit.Process
    let settings: StoreSettings
    /// The names of its variables `ETCD_…` that the store does not read, and that may be secrets of other programs.
    private let unusedVariables: [String]

    init(_ described: ResolvedMember, on shell: HostShell) async throws {
        let unit = FormerUnit(of: described, on: shell)
        let process = try await unit.process()
        let (settings, variables) = Self.settings(of: process)
        (self.member, self.process, self.settings) = (described, process, settings)
        self.member.environment = variables.filter { Self.keptVariables.contains($0.name) }
        self.unusedVariables = variables.map(\.name).filter {
            $0.hasPrefix("ETCD_") && !Self.keptVariables.contains($0)
        }
        self.member.store = try? MemberStore(
            binary: process.program,
            kind: nil,
            versionOutput: process.version
        )
        try self.check()
        try self.readURLs()
        let data = settings.flags["data-dir"] ?? "\(described.name).etcd"
        self.member.dataDirectory = StoreBinary.absolute(data, in: process.directory)
        let derived = ClusterSpec.derivedFlags.map(\.flag)
        self.member.extraFlags = settings.flags.sorted { $0.key < $1.key }
            .filter { !derived.contains($0.key) && !Self.isOnlyForStart($0.key) }
            .map { name, value in
                // The rendered unit has another working directory.
                let isPath = (name.hasSuffix("-file") || name.hasSuffix("-dir")) && !value.isEmpty
                return ServerFlag(
                    name,
                    isPath ? StoreBinary.absolute(value, in: process.directory) : value
                )
            }
        try await self.checkStorage(of: unit)
    }

    /// Whether a flag is not for a member with data; those of the discovery include a password.
    private static func isOnlyForStart(_ flag: String) -> Bool {
        flag.hasPrefix("discovery") || flag == "force-new-cluster"
    }

    /// The sentences about settings that the rendered unit lacks.
    var notes: [String] {
        var notes = self.settings.flags.keys.filter(Self.isOnlyForStart).sorted().map {
            "note: \(self.member.name) loses the setting \($0), which is not for a member with data"
        }
        notes += self.unusedVariables.map {
            "note: \(self.member.name) loses the variable \($0), which the store does not read"
        }
        if !self.process.dropIns.isEmpty {
            notes.append(
                "note: \(self.member.name) keeps only the flags and variables of these drop-ins, which the difference omits: \(self.process.dropIns)"
            )
        }
        return notes
    }

    /// The variables that stand for flags become flags, which upgrades can check and rename; also returns the others.
    private static func settings(
        of process: FormerUnit.Process
    ) -> (StoreSettings, [EnvironmentVariable]) {
        var settings = StoreSettings(arguments: process.arguments)
        var variables: [EnvironmentVariable] = []
        for entry in process.environment.sorted() {
            let parts = entry.split(separator: "=", maxSplits: 1).map(String.init)
            guard parts.count == 2 else { continue }
            if let flag = process.variableFlags.first(where: {
                ResolvedMember.variable(for: $0) == parts[0]
            }) {
                settings.add(ServerFlag(flag, parts[1]))
            } else {
                variables.append(EnvironmentVariable(parts[0], parts[1]))
            }
        }
        return (settings, variables)
    }

    private func refusal(_ reason: String) -> ControlError {
        let unit = "\(self.member.unit ?? "") on \(self.member.remoteHost ?? "this machine")"
        return ControlError(
            "cannot take over \(self.member.name) from \(unit): \(reason)",
            exitCode: 64
        )
    }

    private func check() throws {
        guard self.member.store != nil else {
            throw self.refusal("its main process is \(self.process.program), and not etcd or ternd")
        }
        guard self.settings.flags["config-file"]?.isEmpty != false else {
            throw self.refusal(
                "it has a config-file; give it those settings as flags or variables first"
            )
        }
        let name = self.settings.flags["name"] ?? "default"
        guard name == self.member.name else {
            throw self.refusal("it runs the member \(name); use that name in the cluster file")
        }
        let forced = self.settings.flags["force-new-cluster"].map {
            ServerFlag("force-new-cluster", $0)
        }
        guard forced?.isOn != true else {
            throw self.refusal(
                "it has force-new-cluster, with which its next start would split it off; remove that setting, and restart it"
            )
        }
        for account in [self.process.user, self.process.group]
        where account.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_-]*/) == nil {
            throw self.refusal("a cluster file cannot name its account \"\(account)\"")
        }
        if let dependent = self.process.dependents.first {
            throw self.refusal("\(dependent) would stop with it; change that dependency to Wants=")
        }
    }

    /// The rendered unit must find the same files under the same paths.
    private func checkStorage(of unit: FormerUnit) async throws {
        let wal = self.member.setting("wal-dir")
        for directory in [self.member.dataDirectory, wal].compactMap(\.self)
        where !directory.isEmpty {
            if try await unit.usesFiles(in: directory) { continue }
            throw self.refusal(
                "its process does not use the files that the host has in \(directory), as happens with"
                    + " BindPaths= or RootDirectory=; give it the host's own path, and restart it"
            )
        }
    }

    private func urls(_ flag: String, port: Int) throws -> [MemberURL] {
        do {
            let urls = try self.settings.urls(flag)
            return urls.isEmpty ? [MemberURL(.http, "localhost", port)] : urls
        } catch {
            throw self.refusal("a cluster file cannot have its \(flag): \(error)")
        }
    }

    /// The lab goes on using the client URL of the file, if the member advertises it.
    private mutating func readURLs() throws {
        let listenPeer = try self.urls("listen-peer-urls", port: 2380)
        let advertisePeer = try self.urls("initial-advertise-peer-urls", port: 2380)
        guard listenPeer.count == 1, advertisePeer.count == 1 else {
            throw self.refusal("it has several peer URLs, and a cluster file has one")
        }
        (self.member.listenPeerURL, self.member.advertisePeerURL) = (
            listenPeer[0], advertisePeer[0]
        )
        var advertised = try self.urls("advertise-client-urls", port: 2379)
        let first =
            advertised.firstIndex(of: self.member.advertiseClientURL)
            ?? advertised.firstIndex { !MemberURL.isLoopback($0.host) }
        let used = advertised.remove(at: first ?? 0)
        var listening = try self.urls("listen-client-urls", port: 2379)
        let match = listening.firstIndex {
            $0.scheme == used.scheme && ($0.isWildcard || $0.host == used.host)
        }
        self.member.advertiseClientURL = used
        self.member.listenClientURL = listening.remove(at: match ?? 0)
        self.member.moreAdvertiseClientURLs = advertised.isEmpty ? nil : advertised
        self.member.moreListenClientURLs = listening.isEmpty ? nil : listening
    }
}
