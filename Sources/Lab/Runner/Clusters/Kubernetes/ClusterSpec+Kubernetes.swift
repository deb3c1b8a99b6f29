package import YAMLFiles
import Basics
package import ClusterModel
import Faults
import Platform

extension ControlPlane {
    package static let keys = FileKeys<ControlPlane, ControlPlane>(
        "kubernetes",
        "kube-apiservers and controller-managers."
    ) { keys in
        keys.add(
            "topology",
            .choice(Topology.allCases.map(\.rawValue)),
            "With external, every apiserver uses all members; with stacked, each member has its own. Default: external.",
            read: { $0.topology = $1.word() ?? .external },
            write: { .word($0.topology) }
        )
        keys.add(
            "apiservers",
            .integer(1...9),
            "The number of apiservers in the external topology. Default: 2.",
            read: { $0.count = $1.integer },
            write: { $0.count.map(JSONText.integer) }
        )
        keys.add(
            "controllerManagers",
            .integer(1...9),
            "The number of controller-managers, at most one for each apiserver. Default: 1.",
            read: { $0.managerCount = $1.integer },
            write: { $0.managerCount.map(JSONText.integer) }
        )
        keys.add(
            "endpoint",
            ControlPlaneEndpoint.keys.shape,
            "A load balancer through which clients reach the apiservers. Default: none.",
            check: {
                $0.endpoint = ControlPlaneEndpoint.keys.read($1, over: ControlPlaneEndpoint(), &$2)
            },
            write: { $0.endpoint.map(ControlPlaneEndpoint.keys.document) }
        )
        keys.add(
            "binaries",
            .text(ClusterDescription.pathForm),
            "The directory of kube-apiserver and kube-controller-manager, relative to this file. Default: PATH, then tern/kubernetes/bin under $XDG_CACHE_HOME or ~/.cache.",
            read: { $0.binaries = $1.string },
            write: { $0.binaries.map(JSONText.string) }
        )
        keys.add(
            "apiserverFlags",
            ClusterDescription.flags,
            "Additional flags of the apiservers.",
            read: { $0.apiserverFlags = $1.settings(ServerFlag.init) },
            write: { JSONText.settings($0.apiserverFlags.map { ($0.name, $0.value) }) }
        )
        keys.add(
            "apiserverGracePeriod",
            .duration,
            "The time between SIGTERM and SIGKILL for an apiserver. Default: 10s more than the delays in its shutdown flags.",
            read: { $0.apiserverGracePeriod = $1.duration },
            write: { $0.apiserverGracePeriod.map { .string(SpanText.whole($0)) } }
        )
        keys.add(
            "controllerManagerFlags",
            ClusterDescription.flags,
            "Additional flags of the controller-managers.",
            read: { $0.controllerManagerFlags = $1.settings(ServerFlag.init) },
            write: { JSONText.settings($0.controllerManagerFlags.map { ($0.name, $0.value) }) }
        )
    }
}

extension ClusterSpec {
    /// The flags that could lead a component to another cluster, or open it to other machines.
    private static let reservedFlags = [
        "bind-address", "secure-port", "etcd-servers", "etcd-servers-overrides", "etcd-prefix",
        "kubeconfig", "master",
    ]

    var apiserverCount: Int { self.kubernetes?.apiservers(members: self.members.count).count ?? 0 }

    package var serviceNames: [String] {
        self.dependencies.map(\.name)
            + (self.kubernetes?.components(members: self.members.count) ?? [])
    }

    /// Missing executables are reported only at the start, so that the file can be checked without them.
    func controlPlane(ports: PortPlan, _ options: ResolutionOptions) -> ControlPlane? {
        guard var plane = self.kubernetes else { return nil }
        let environment = options.environment
        let cache = environment["XDG_CACHE_HOME"] ?? "\(environment["HOME"] ?? "")/.cache"
        let previous = options.previous?.kubernetes
        let path = (environment["PATH"] ?? "").split(separator: ":").map { String($0) }
        let candidates: [String?] = [previous?.binaries] + path + ["\(cache)/tern/kubernetes/bin"]
        plane.ports = ports.apiserverPorts
        plane.binaries =
            plane.binaries.map { StoreBinary.absolute($0, in: self.directory) }
            ?? candidates.compactMap(\.self).first { Files.isFile("\($0)/kube-apiserver") }.map {
                StoreBinary.absolute($0)
            }
        guard var endpoint = plane.endpoint else { return plane }
        let directories = path + ["/usr/sbin", "\(cache)/tern/haproxy/bin"]
        let files: [String?] = [previous?.endpoint?.binary] + directories.map { "\($0)/haproxy" }
        endpoint.binary =
            endpoint.binary.map { StoreBinary.absolute($0, in: self.directory) }
            ?? files.compactMap(\.self).first { Files.isFile($0) }.map { StoreBinary.absolute($0) }
        ports.assignPorts(to: &endpoint)
        plane.endpoint = endpoint
        return plane
    }

    func controlPlaneProblems(in cluster: ResolvedCluster) -> [YAMLProblem] {
        guard let plane = cluster.kubernetes else { return [] }
        let taken = (cluster.members.map(\.name) + cluster.dependencyNames).first(
            where: cluster.componentNames.contains
        )
        let reserved = (plane.apiserverFlags + plane.controllerManagerFlags).first {
            Self.reservedFlags.contains($0.name)
        }
        let isCheckAnonymous =
            plane.endpoint.map { $0.check != .tcp && $0.hasClientCertificate != true } ?? false
        let rules: [(isBroken: Bool, message: String)] = [
            (
                cluster.usesSystemd || cluster.members.contains { !$0.isLocal },
                "kubernetes needs the launcher process, and all members on this machine"
            ),
            (cluster.members.count > 9, "kubernetes allows at most 9 members"),
            (cluster.users != nil, "kube-apiserver cannot log in with a password; remove users"),
            (
                cluster.members.contains { $0.isSecure(.client) && $0.signsItself(.client) },
                "kube-apiserver does not accept auto-tls; use tls: auto"
            ),
            (
                plane.topology == .stacked && plane.count ?? plane.ports.count != plane.ports.count,
                "the stacked topology has one apiserver for each member; remove apiservers"
            ),
            (
                plane.managers.count > plane.ports.count,
                "each controller-manager needs an apiserver of its own; lower controllerManagers"
            ),
            (
                plane.refusesAnonymous && isCheckAnonymous,
                "with anonymous-auth=false, the endpoint's check gets 401 and takes every apiserver out; give the endpoint clientCertificate: true or check: tcp"
            ),
            (taken != nil, "\(taken ?? "") is the name of a Kubernetes component; choose another"),
            (reserved != nil, "--\(reserved?.name ?? "") is derived by Tern; remove it"),
        ]
        return rules.filter(\.isBroken).map { self.problem("kubernetes", $0.message) }
    }
}
