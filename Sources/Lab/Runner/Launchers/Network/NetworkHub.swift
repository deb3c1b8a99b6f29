import Clusters
import CNamespaces
import Glibc
import LabPlatform
import Platform

/// The network namespace of the bridge, the supervisor and the clients of a cluster with `links: netns`.
///
/// A process with threads cannot change its user namespace, so programs get there by an exec.
/// A hub serves one cluster, so a process can make only one run. Without root, members have
/// capabilities within the hub's user namespace.
///
/// A user-space switch would need `/dev/net/tun`, which many machines give only to root. Passing
/// sockets out of the hub would need support in every client.
package enum NetworkHub {
    /// Holds the identity of a namespace that the lab has created.
    ///
    /// No other is ever configured.
    private static let variable = "TERN_NETWORK_HUB"
    private static let packages: KeyValuePairs = [
        "unshare": "util-linux", "nsenter": "util-linux", "ip": "iproute2", "ss": "iproute2",
        "nft": "nftables",
    ]

    /// Whether this process is in a hub that it or its parent has created.
    package static var isInside: Bool {
        Environment.get(self.variable).map { $0 == self.identity(of: "self") } ?? false
    }

    /// The words that run a command in a new hub.
    package static var creation: [String] {
        let script = """
            \(ShellWord.quoted(NetworkTools.program("ip"))) link set lo up || exit 3
            export \(self.variable)="$(stat -c %i /proc/self/net/dev)"
            exec "$@"
            """
        return NetworkTools.unshare + ["/bin/sh", "-c", script, "sh"]
    }

    /// The words that run a command in a supervisor's hub; none if this process is there.
    package static func entry(toSupervisor pid: Int32, hasHostNames: Bool) -> [String] {
        guard self.identity(of: "\(pid)") != self.identity(of: "self") else { return [] }
        let user = NetworkTools.isPrivileged ? [] : ["--user", "--preserve-credentials"]
        let words = [NetworkTools.program("nsenter"), "--target", "\(pid)", "--net"] + user
        guard hasHostNames else { return words + ["--"] }
        // A process that enters a mount namespace loses its working directory.
        let directory = (try? Files.absolute(".")) ?? "/"
        return words + [
            "--mount", "--", "/bin/sh", "-c", #"cd "$1" && shift && exec "$@""#, "sh", directory,
        ]
    }

    /// Executes this process's command again in a new hub, unless it is in one.
    package static func enter(needsHostNames: Bool) throws {
        guard !self.isInside else { return }
        try self.check()
        let words =
            self.creation + (needsHostNames ? HostNames.creation : []) + [try Executables.current()]
        tern_keep_death_signal()
        throw OwnArguments.become(words.map { Array($0.utf8) } + OwnArguments.all.dropFirst())
    }

    static func check() throws(ClustersError) {
        guard !self.isInside, let (reason, remedy) = self.obstacle else { return }
        throw ClustersError("links: netns", "\(reason); \(remedy)")
    }

    /// The reason why this machine cannot provide the namespaces; nil if a trial succeeds.
    package static let obstacle: (reason: String, remedy: String)? = {
        for (name, source) in Self.packages where !NetworkTools.program(name).contains("/") {
            return ("the program \(name) is missing", "install \(source)")
        }
        let rule =
            "add table inet t; add chain inet t c; add rule inet t c numgen random mod 2 < 1 counter"
        let trial = [
            "set -e", "echo created", ClusterNetwork.hubSetup, "ip link add type veth",
            "nft '\(rule)'", "echo configured",
        ]
        let script = HostShell(host: nil, isUser: false).preamble + trial.joined(separator: "\n")
        let words = Self.creation + ["/bin/sh", "-c", script]
        let output: String
        do { output = try BriefCommand.output(of: words[0], Array(words.dropFirst())) } catch {
            return (
                "a network namespace could not be tried (\(error))",
                "retry when the machine is less busy"
            )
        }
        let lines = output.split(separator: "\n")
        if lines.last == "configured" { return nil }
        let cause = lines.first { $0 != "created" } ?? "no output"
        return lines.contains("created")
            ? (
                "a network namespace cannot be configured (\(cause))",
                "load the kernel modules bridge, veth, nf_tables and nft_numgen \(Confinement.asRoot)"
            )
            : (
                "a network namespace cannot be created (\(cause))",
                NamespaceRemedy.onThisMachine
            )
    }()

    /// Identifies a process's network namespace by the inode of one of its files.
    ///
    /// A client in the hub has fewer capabilities than the supervisor, and may not read its `ns/net`.
    private static func identity(of process: String) -> String? {
        var status = stat()
        return stat("/proc/\(process)/net/dev", &status) == 0 ? "\(status.st_ino)" : nil
    }
}
