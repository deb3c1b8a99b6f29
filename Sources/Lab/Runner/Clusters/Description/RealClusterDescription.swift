package import ClusterModel
package import YAMLFiles
import Basics

/// The key `realCluster` of a cluster file.
package enum RealClusterDescription {
    package static let keys = FileKeys<RealCluster, RealCluster>(
        "realCluster",
        "Facts of the real cluster that only an assessment reads."
    ) { keys in
        keys.add(
            "servesKubernetes",
            .boolean,
            "Whether it is the store of Kubernetes, which compacts its history. Default: false.",
            read: { $0.servesKubernetes = $1.boolean ?? false },
            write: { .boolean($0.servesKubernetes) }
        )
        keys.add(
            "otherFlags",
            .list(.text(ClusterDescription.flagNameForm), count: 0...100_000),
            "The names of its flags whose values the copy drops or replaces.",
            read: { $0.otherFlags = $1.words },
            write: { $0.otherFlags.isEmpty ? nil : .strings($0.otherFlags) }
        )
        keys.add(
            "indirectFlags",
            .list(.text(ClusterDescription.flagNameForm), count: 0...100_000),
            "The outdated flags that come from a variable, a configuration file or an assumed default.",
            read: { $0.indirectFlags = $1.words },
            write: { $0.indirectFlags.isEmpty ? nil : .strings($0.indirectFlags) }
        )
        keys.add(
            "droppedProbes",
            .list(.choice(Container.Probe.Role.allCases.map(\.rawValue)), count: 0...2),
            "The probes that it may have, and that the copy lacks.",
            read: { $0.droppedProbes = $1.words.compactMap(Container.Probe.Role.init) },
            write: { $0.droppedProbes.isEmpty ? nil : .strings($0.droppedProbes.map(\.rawValue)) }
        )
    }
}
