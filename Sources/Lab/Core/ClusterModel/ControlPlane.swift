/// The kube-apiservers and the controller-manager on top of a cluster.
package struct ControlPlane: Codable, Hashable, Sendable {
    package enum Topology: String, Codable, Sendable, CaseIterable {
        /// Every apiserver has the endpoints of all members.
        case external
        /// Every member has an apiserver of its own.
        case stacked
    }

    package static let controllerManager = "controller-manager"

    package var topology = Topology.external
    /// The number of apiservers, if the file gives one.
    package var count: Int?
    /// The directory of the executables.
    package var binaries: String?
    package var apiserverFlags: [ServerFlag] = []
    package var controllerManagerFlags: [ServerFlag] = []
    /// The port of each apiserver, once it is resolved.
    package var ports: [Int] = []

    package init() {}

    package func apiservers(members: Int) -> [String] {
        (0..<(self.topology == .stacked ? members : self.count ?? 2)).map { "api\($0 + 1)" }
    }

    package func components(members: Int) -> [String] {
        self.apiservers(members: members) + [Self.controllerManager]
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

    /// The components on each member's node in the stacked topology; the first has the controller-manager.
    package var nodeComponents: [String: [String]] {
        guard self.kubernetes?.topology == .stacked else { return [:] }
        var nodes = Dictionary(
            uniqueKeysWithValues: zip(self.original.members, self.apiserverNames).map {
                ($0.name, [$1])
            }
        )
        nodes[self.original.members[0].name]?.append(ControlPlane.controllerManager)
        return nodes
    }
}
