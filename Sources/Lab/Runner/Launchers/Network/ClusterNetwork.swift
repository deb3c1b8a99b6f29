import Clusters
package import ClusterModel

/// The network of a cluster with `links: netns`: a bridge in the hub, and a namespace for each member.
///
///     127.1.0.N       client cN of a run, in the hub
///     127.2.0.N       member N, for its peers and clients
///     127.2.240.N     an instance of a program that is to be cut off from a system
///     127.3.0.N       member N, for the supervisor; no fault matches this address
///     127.3.255.254   the bridge, and so all other clients
///
/// They are loopback addresses, so a client outside the hub cannot reach another machine by mistake.
package actor ClusterNetwork {
    package static let hubAddress = "127.3.255.254"
    package static let clientAddresses = "127.1.0.0/16"
    private static let firstInstanceNumber = 240 * 256 + 1

    package private(set) var cluster: ResolvedCluster
    private let hub: NetworkNamespace
    private var hostNames: HostNames?
    /// By member number.
    ///
    /// A removed member keeps its namespace, since active faults have rules there.
    private var namespaces: [Int: NetworkNamespace] = [:]

    /// The instances with namespaces of their own, each described like a member.
    package private(set) var instances: [ResolvedMember] = []

    init(_ cluster: ResolvedCluster, runtimeDirectory: String) async throws {
        guard NetworkHub.isInside else {
            throw ClustersError(
                "links: netns",
                "the supervisor has no network namespace of its own"
            )
        }
        self.cluster = cluster
        self.hostNames = cluster.needsHostNames ? try HostNames(directory: runtimeDirectory) : nil
        self.hub = try NetworkNamespace()
        let goal = "creating the members' bridge"
        try await self.hub.shell.run(Self.hubSetup, for: goal)
        try await self.hub.shell.run(PacketRedirect.preparing("hub"), for: goal)
        try self.hub.routeLoopbackAddresses(through: "hub")
    }

    /// Adopts a changed roster, and connects its new members.
    func follow(_ cluster: ResolvedCluster) async throws {
        try self.hostNames?.follow(cluster.members)
        for member in cluster.members {
            guard let number = member.networkNumber, self.namespaces[number] == nil else {
                continue
            }
            let host = self.hostNames == nil ? nil : try HostNamespace(name: member.name)
            try await self.connect(member.name, as: number, host: host)
        }
        self.cluster = cluster
    }

    /// Gives an instance of a program a namespace, and so an address that faults can match.
    package func connect(instance name: String) async throws -> NetworkNamespace {
        let number = Self.firstInstanceNumber + self.instances.count
        var instance = self.cluster.replicas[0]
        instance.name = name
        instance.place(inNamespace: number)
        self.instances.append(instance)
        try await self.connect(name, as: number, host: nil)
        return try self.namespace(of: instance)
    }

    private func connect(_ name: String, as number: Int, host: HostNamespace?) async throws {
        let namespace = try NetworkNamespace.create(host: host)
        let goal = "connecting \(name) to the bridge"
        try await self.hub.shell.run(
            "ip link add member\(number) master hub up type veth"
                + " peer name eth0 \(Self.singlePackets) netns \(namespace.path)",
            for: goal
        )
        try await self.hub.shell.run(PacketRedirect.preparing("member\(number)"), for: goal)
        try namespace.routeLoopbackAddresses(through: "eth0")
        try await namespace.shell.run(Self.memberSetup(number), for: goal)
        self.namespaces[number] = namespace
    }

    /// A member's namespace, or with nil the hub.
    package func namespace(of member: ResolvedMember?) throws -> NetworkNamespace {
        guard let member else { return self.hub }
        guard let namespace = member.networkNumber.flatMap({ self.namespaces[$0] }) else {
            throw ClustersError("links: netns", "\(member.name) has no network namespace")
        }
        return namespace
    }

    package func packetFilter(of member: ResolvedMember?) throws -> PacketFilter {
        PacketFilter(shell: try self.namespace(of: member).shell, token: "fault")
    }

    /// A number for a new member, whose addresses no rule of an active fault can match.
    package var unusedNumber: Int {
        (self.namespaces.keys.filter { $0 < Self.firstInstanceNumber }.max() ?? 0) + 1
    }

    /// With segmentation offload, a rule would drop up to 64 KiB as one packet.
    private static let singlePackets = "gso_max_segs 1"

    /// Without a MAC address of its own, a bridge changes it as ports are added.
    static var hubSetup: String {
        self.setup([
            "address add 127.0.0.1/15 dev lo",
            "link add hub address 02:00:00:00:00:01 \(self.singlePackets) up type bridge",
            "address add \(self.hubAddress)/15 dev hub scope global",
        ])
    }

    private static func memberSetup(_ number: Int) -> String {
        self.setup([
            "address add 127.0.0.1/16 dev lo",
            "link set eth0 up",
            "address add \(NamespaceAddress.member(number))/15 dev eth0 scope global",
            "address add \(NamespaceAddress.management(number))/32 dev eth0 scope global",
            "route add \(self.clientAddresses) via \(self.hubAddress)",
        ])
    }

    /// A script that frees 127.0.0.0/8 for other interfaces, and then runs commands of `ip`.
    private static func setup(_ commands: [String]) -> String {
        let all = ["link set lo up", "address delete 127.0.0.1/8 dev lo"] + commands
        return all.map { "ip \($0)" }.joined(separator: "\n")
    }
}
