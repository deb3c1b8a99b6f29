import Launchers
import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import LabPlatform

extension ClusterAdmin {
    /// The way to an older minor version from one before 3.6.
    static let restoreAdvice =
        "restore a backup on the older release instead, which loses the writes since it was saved"

    /// The version that a downgrade to this store leads to; throws if it is not possible.
    func downgradeTarget(on store: MemberStore) async throws -> MinorVersion {
        // The members' own versions are still the old one if an earlier attempt has enabled the downgrade.
        let versions = self.roster.observer.observations.map(\.version)
        guard let target = MinorVersion(downgrading: versions) else {
            let advice = await self.adviceWithoutDowngrade()
            throw ControlError(
                "cannot downgrade: etcd's procedure starts from version 3.6; \(advice)",
                exitCode: 64
            )
        }
        guard store.kind == .tern || MinorVersion(store.version) == target else {
            throw ControlError(
                "cannot downgrade to \(store.recordedName): give --binary with the path of etcd \(target)",
                exitCode: 64
            )
        }
        return target
    }

    /// Members that run `ternd` or a newer etcd can go back to the cluster's version without a loss.
    private func adviceWithoutDowngrade() async -> String {
        let stores = await self.roster.cluster.stores
        guard let current = try? await self.clusterVersion(),
            stores.contains(where: { $0.kind == .tern || MinorVersion($0.version) != current })
        else { return Self.restoreAdvice }
        return
            "to return to etcd \(current), use upgrade with its binary; to go further back, \(Self.restoreAdvice)"
    }

    /// Validates and enables a downgrade, and waits until every member is ready for the older release.
    func enableDowngrade(to target: MinorVersion) async throws {
        await self.roster.show("enabling the downgrade to \(target)")
        try await self.retry("enable the downgrade") { () -> Void? in
            guard try await self.clusterVersion() > target else { return () }
            let client = try await self.leader().client
            for action in [DowngradeRequest.DowngradeAction.validate, .enable] {
                _ = try await client.downgrade(
                    DowngradeRequest(action: action, version: "\(target)"),
                    timeout: .seconds(5)
                )
            }
            return nil
        }
        for member in await self.roster.cluster.members {
            try await self.retry("lower the storage version of \(member.name)") { () -> Void? in
                // A member snapshots away the newer entries only when it applies another one.
                await self.proposeFiller()
                return MinorVersion(try await self.clients.status(of: member).storageVersion)
                    ?? target <= target ? () : nil
            }
        }
    }

    func confirmDowngrade(to target: String) async throws -> ProbeResult {
        await self.awaitEndOfDowngrade()
        var versions: [MinorVersion?] = [try await self.clusterVersion()]
        for member in await self.roster.cluster.members {
            versions.append(
                MinorVersion(
                    try await self.retry("ask \(member.name)") {
                        try await self.clients.status(of: member).version
                    }
                )
            )
        }
        let isDone = versions.allSatisfy { $0 == MinorVersion(target) }
        return .result(
            "cluster",
            "is \(isDone ? "" : "not ")at version \(target) on every member",
            passed: isDone
        )
    }

    /// Waits for the timer on which the leader ends a downgrade, before which no upgrade raises the cluster version.
    private func awaitEndOfDowngrade() async {
        await pollUntil(within: .seconds(15), every: .milliseconds(250)) {
            do {
                let lower = "3.\(try await self.clusterVersion().minor - 1)"
                _ = try await self.leader().client.downgrade(
                    DowngradeRequest(action: .validate, version: lower),
                    timeout: .seconds(5)
                )
                return true
            } catch { return (error as? EtcdClientError)?.etcdError != .downgradeInProcess }
        }
    }
}
