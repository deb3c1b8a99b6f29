import Platform
import Launchers
import Experiments
import ClusterCommands
package import ClusterModel
import Clusters
import Faults
import YAMLFiles

/// The experiments of a search, one for each seed.
package struct SearchSpace: Sendable {
    /// The number of draws for one seed, since `tern run` refuses some combinations.
    private static let attemptsMax = 50

    let cluster: String?
    private(set) var storeName = ""
    /// The assignment of the variable that selected etcd, with a space after it.
    private(set) var environment: String?
    private let store: StoreChoice?
    private let upgradeTargets: [String]
    private var stores = SwarmDrawing.Stores()

    /// Without `cluster`, each seed chooses a shipped one.
    ///
    /// `upgradeTargets` are releases or executables to which the members can move.
    package init(cluster: String?, store: StoreChoice?, upgradeTargets: [String] = []) throws {
        self.cluster = cluster
        self.store = store
        self.upgradeTargets = upgradeTargets
        let resolved = try self.resolve(cluster ?? "one").cluster
        guard resolved.storeKind.has(.likeEtcd), resolved.system == nil, !resolved.usesSystemd
        else {
            throw UnfitExperiment(
                description: "a search needs a cluster of etcd or ternd with the launcher process"
            )
        }
        try resolved.checkIsLaunchable()
        let targets = try upgradeTargets.map { try MemberStore.find(upgradeTarget: $0) }
        self.storeName = ClusterText.stores(resolved.stores + targets)
        if let path = Environment.get("TERN_ETCD"),
            resolved.stores.contains(where: { $0.kind.has(.etcdRelease) })
        {
            self.environment = "TERN_ETCD=\(ShellWord.quoted(path)) "
        }
        // The plan of versions assumes that all members start on one release.
        if resolved.stores.count == 1 {
            self.stores.releases = (resolved.stores + targets).map(PlannedRelease.init)
            if let index = self.stores.releases.firstUnreachable {
                throw UnfitExperiment(
                    description:
                        "no run could go from \(ClusterText.stores(resolved.stores)) to \(ClusterText.stores([targets[index - 1]])): an upgrade needs an --upgrade-to for each minor release on the way, and a downgrade starts from 3.6 or later"
                )
            }
        } else if !targets.isEmpty {
            throw UnfitExperiment(
                description: "--upgrade-to needs a cluster whose members all run the same store"
            )
        }
        func flags(acceptedBy stores: [MemberStore]) throws -> Set<String> {
            try Set(
                SwarmDrawing.flags.filter { name, values in
                    var member = resolved.members[0]
                    member.extraFlags = [ServerFlag(name, values[0])]
                    return try stores.allSatisfy { try $0.objection(to: member) == nil }
                }.map(\.key)
            )
        }
        self.stores.flags = try flags(acceptedBy: resolved.stores)
        self.stores.commonFlags = try flags(acceptedBy: targets).intersection(self.stores.flags)
    }

    /// Writes the first draw of a seed that `tern run` accepts, and returns the file's path.
    package func writeExperiment(seed: UInt64, to path: String) throws -> String {
        var refusal: any Error = UnfitExperiment(description: "the cluster allows no fault")
        for attempt in 0..<Self.attemptsMax {
            var drawing = SwarmDrawing(seed: seed, attempt: attempt, self.stores)
            let drawn = drawing.cluster()
            let (file, cluster) = try self.resolve(self.cluster ?? drawn)
            var experiment = drawing.experiment(
                on: cluster,
                file: file,
                cluster.capabilities(.planned)
            )
            experiment.store = self.store ?? experiment.store
            guard !experiment.steps.isEmpty else { continue }
            do {
                let file = try experiment.writeMovable(to: path)
                try RunPlan.Options(argument: file).checkFiles()
                return file
            } catch { refusal = error }
        }
        throw refusal
    }

    /// The options that select it.
    var arguments: [String] {
        (self.cluster.map { ["--cluster", $0] } ?? [])
            + (self.store.map { ["--store", "\($0)"] } ?? [])
            + self.upgradeTargets.flatMap { ["--upgrade-to", $0] }
    }

    private func resolve(_ name: String) throws -> (file: String, cluster: ResolvedCluster) {
        let file = try RunPlan.clusterFile(name)
        let written = try ClusterSpec.load(file)
        return (
            file,
            try (self.store.map(written.running) ?? written.onStoreAtHand()).withoutData().resolve()
        )
    }
}

extension PlannedRelease {
    fileprivate init(_ store: MemberStore) {
        self.init(
            store: store.kind.rawValue,
            binary: store.kind.has(.etcdRelease) ? store.binary : nil,
            minor: MinorVersion(store.version)?.minor ?? 0,
            emulatesVersions: store.kind.has(.emulatesOlderVersions)
        )
    }
}
