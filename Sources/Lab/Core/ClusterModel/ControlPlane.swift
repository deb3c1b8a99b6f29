import Faults

/// The kube-apiservers and the controller-managers on top of a cluster.
package struct ControlPlane: Codable, Hashable, Sendable {
    package enum Topology: String, Codable, Sendable, CaseIterable {
        /// Every apiserver has the endpoints of all members.
        case external
        /// Every member has an apiserver of its own.
        case stacked
    }

    package var topology = Topology.external
    /// The number of apiservers, if the file gives one.
    package var count: Int?
    /// The number of controller-managers, if the file gives one.
    package var managerCount: Int?
    /// The directory of the executables.
    package var binaries: String?
    package var apiserverFlags: [ServerFlag] = []
    package var controllerManagerFlags: [ServerFlag] = []
    /// The time between SIGTERM and SIGKILL for an apiserver, if the file gives one.
    package var apiserverGracePeriod: Duration?
    /// The port of each apiserver, once it is resolved.
    package var ports: [Int] = []
    package var endpoint: ControlPlaneEndpoint?

    package init() {}

    package func apiservers(members: Int) -> [String] {
        (0..<(self.topology == .stacked ? members : self.count ?? 2)).map { "api\($0 + 1)" }
    }

    /// The controller-managers, each of which uses the apiserver at its position.
    package var managers: [String] {
        (1...(self.managerCount ?? 1)).map { "controller-manager\($0 == 1 ? "" : "\($0)")" }
    }

    package var electsLeader: Bool {
        self.controllerManagerFlags.last { $0.name == "leader-elect" }?.isOn ?? true
    }

    /// Whether the apiservers are known to answer 401 to a request without credentials.
    package var refusesAnonymous: Bool { self.apiserverFlag("anonymous-auth")?.isOn == false }

    /// Whether the apiservers compact the store's history.
    package var compacts: Bool { self.apiserverTime("etcd-compaction-interval") != .zero }

    /// The time that an apiserver's flags add to its shutdown.
    package var shutdownDelay: Duration {
        ["shutdown-delay-duration", "shutdown-watch-termination-grace-period"]
            .compactMap(self.apiserverTime).reduce(.zero, +)
    }

    private func apiserverFlag(_ name: String) -> ServerFlag? {
        self.apiserverFlags.last { $0.name == name }
    }

    private func apiserverTime(_ name: String) -> Duration? {
        guard let text = self.apiserverFlag(name)?.value else { return nil }
        // Go takes 0 without a unit.
        if text == "0" { return .zero }
        return (try? SpanText.parse(text)).map { .nanoseconds($0) }
    }

    package func components(members: Int) -> [String] {
        let balancers = self.endpoint == nil ? [] : [ControlPlaneEndpoint.name]
        return self.apiservers(members: members) + self.managers + balancers
    }
}

extension ResolvedCluster {
    package var apiserverNames: [String] {
        self.kubernetes?.apiservers(members: self.original.members.count) ?? []
    }

    package var componentNames: [String] {
        self.kubernetes?.components(members: self.original.members.count) ?? []
    }

    /// The services of the cluster file.
    package var serviceNames: [String] { self.dependencyNames + self.componentNames }

    /// The components on each member's node in the stacked topology.
    package var nodeComponents: [String: [String]] {
        guard let plane = self.kubernetes, plane.topology == .stacked else { return [:] }
        var nodes: [String: [String]] = [:]
        for names in [self.apiserverNames, plane.managers] {
            for (member, name) in zip(self.original.members, names) {
                nodes[member.name, default: []].append(name)
            }
        }
        return nodes
    }
}
