import Faults
import Launchers
import ClusterModel
import Clusters
import Platform

/// What a client needs to be let into a cluster, under the names of etcdctl's flags and variables.
///
/// Root's password is on no screen and in no list of processes: a shell reads it from its file.
package struct ClientSettings {
    private let cluster: String
    private var flags: [(name: String, value: String)]
    private var passwordFile: String?
    private var kubeconfig: String?
    private var systemVariables: [EnvironmentVariable] = []
    /// The arguments of a request that the store serves.
    private var example = "put greeting hello"
    /// The `kubectl` beside the cluster's apiserver, if there is one.
    package private(set) var kubectl: String?
    /// The words that run a client in the members' network; none if this process reaches them.
    package let entry: [String]

    /// All that may be set; what another cluster left in the environment would be in the way.
    private static let names = [
        "endpoints", "cacert", "cert", "key", "insecure-transport", "insecure-skip-tls-verify",
        "discovery-srv",
    ]
    private static let user = "ETCDCTL_USER"

    package init(of status: ClusterStatus) {
        var (flags, members) = ([(name: String, value: String)](), status.members)
        members.removeAll(where: \.isLearner)
        if let cluster = try? ClusterDirectory(path: status.directory).cluster(),
            let first = cluster.launchedMembers.first
        {
            // One command has one set of files.
            let files = cluster.clientFiles(for: first)
            members.removeAll { cluster[$0.process.member].flatMap(cluster.clientFiles) != files }
            members.removeAll { cluster[$0.process.member]?.service != nil }
            self.systemVariables = cluster.systemVariables
            if cluster.lacks.contains(.put) { self.example = "get greeting" }
            flags = (files?.named ?? []).map { ($0.name, $0.path) }
            if let files, files.cacert == nil, first.signsItself(.client) {
                flags += [("insecure-transport", "false"), ("insecure-skip-tls-verify", "true")]
            }
            self.kubeconfig = KubernetesSecrets(cluster)?.kubeconfig
            self.kubectl = cluster.kubernetes?.binaries.flatMap {
                Executables.find("\($0)/kubectl")
            }
            if cluster.users != nil { self.passwordFile = ClusterSecrets(cluster).passwordFile }
        }
        self.cluster = status.name
        self.entry =
            status.links == .netns
            ? NetworkHub.entry(
                toSupervisor: status.supervisor.pid,
                hasHostNames: status.hasHostNames ?? false
            ) : []
        self.flags = [("endpoints", members.map(\.clientURL).joined(separator: ","))] + flags
    }

    /// The environment of a client; nil for what is to be removed.
    ///
    /// A user who is named there stays.
    package func variables() throws -> [(name: String, value: String?)] {
        guard let file = self.passwordFile, Environment.get(Self.user) == nil else {
            return self.shown
        }
        let password = try Files.readText(file, bytesMax: Files.smallFileBytesMax).prefix {
            !$0.isNewline
        }
        return self.shown + [(Self.user, "root:\(password)")]
    }

    /// The same as lines for a POSIX shell, with root as the user.
    package var script: String {
        let gone =
            self.shown.filter { $0.value == nil }.map(\.name) + [Self.user, "ETCDCTL_PASSWORD"]
        let set = self.shown.compactMap { name, value in
            value.map { "\(name)=\(ShellWord.quoted($0))" }
        }
        return
            (["unset " + gone.joined(separator: " ")] + (set + self.login).map { "export " + $0 })
            .joined(separator: "\n")
    }

    package var hasKubernetes: Bool { self.kubeconfig != nil }

    /// A sentence for clients that cannot reach the members from here; nil if they can.
    package var networkNote: String? {
        self.entry.isEmpty
            ? nil : "the members are in network namespaces; run clients with \(self.exec) COMMAND"
    }

    private var exec: String { "tern exec --cluster \(self.cluster) --" }

    /// A put into the cluster that can be pasted.
    ///
    /// It has no options if the cluster needs no credentials and `ternctl` finds it.
    package var greeting: String {
        guard self.systemVariables.isEmpty else { return "\(self.exec) env" }
        guard self.kubeconfig == nil else { return "\(self.exec) kubectl get namespaces" }
        let beside = (try? Executables.current()).map { Files.parent(of: $0) + "/ternctl" }
        let client =
            Executables.find("ternctl") == nil
            ? beside.flatMap { Executables.find($0) }.map(ShellWord.quoted) ?? "etcdctl" : "ternctl"
        if self.flags.count == 1, self.passwordFile == nil, client != "etcdctl", self.isDefault {
            return "\(client) \(self.example)"
        }
        guard self.entry.isEmpty else { return "\(self.exec) \(client) \(self.example)" }
        let flags = self.flags.map { ShellWord.quoted("--\($0.name)=\($0.value)") }
        return (self.login + [client] + flags + [self.example]).joined(separator: " ")
    }

    /// Whether `ternctl` selects this cluster when it is given no endpoints.
    ///
    /// It needs a running supervisor for that, which an installed cluster has only for a while.
    private var isDefault: Bool {
        let variables = ["endpoints", "discovery-srv"].map(LabState.variable(for:))
        guard variables.allSatisfy({ Environment.get($0) == nil }),
            let only = try? ClusterCatalog().find(nil)
        else { return false }
        return only.name == self.cluster && !only.isInstalled
    }

    private var login: [String] {
        self.passwordFile.map { ["\(Self.user)=root:$(cat \(ShellWord.quoted($0)))"] } ?? []
    }

    private var shown: [(name: String, value: String?)] {
        var own: [(name: String, value: String?)] = [(LabState.clusterVariable, self.cluster)]
        if let kubeconfig = self.kubeconfig { own.append(("KUBECONFIG", kubeconfig)) }
        return Self.names.map { name in
            (LabState.variable(for: name), self.flags.first { $0.name == name }?.value)
        } + own + self.systemVariables.map { ($0.name, $0.value) }
    }
}
