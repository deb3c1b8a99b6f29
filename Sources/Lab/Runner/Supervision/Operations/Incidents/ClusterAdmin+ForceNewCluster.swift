import Clusters
import Launchers
import Chaos
import ClusterModel
import EtcdAPI
import EtcdClient
import Faults
import Platform

extension ClusterAdmin {
    /// Makes one member a cluster of its own; the others become learners that have yet to join it.
    ///
    /// Its first start is hidden from clients, so that the revision at which the epoch begins is known.
    func forceNewCluster(
        from survivor: ResolvedMember,
        _ pending: PendingOperation
    ) async throws -> ProbeResult {
        let cluster = await self.roster.cluster
        // A resumed operation may find that only the record of a promotion is missing.
        guard pending.members.count == cluster.members.count else {
            _ = try await self.startAndCatchUp(survivor)
            return .result(survivor.name, "has joined again")
        }
        let others = pending.members.dropFirst()
        for name in pending.members { await self.injector.claim(name, for: self.faultID) }
        for name in others { try await self.destroy(name) }
        let served = try? await self.clients.status(of: survivor).header?.revision
        await self.roster.show("starting \(survivor.name) with --force-new-cluster")
        try await self.host.stop(survivor.name)
        let time = MonotonicClock.now()
        let directories = zip(["--data-dir", "--wal-dir"], cluster.storage(of: survivor)).map {
            "\($0)=\($1)"
        }
        let store = StandaloneStore(
            member: survivor,
            cluster: cluster,
            arguments: directories + ["--force-new-cluster"],
            credentials: self.clients.access.root
        )
        let (revision, count) = try await store.run {
            ($1, try await $0.memberList().members.count)
        }
        guard count == 1 else {
            throw ControlError(
                "\(survivor.name) still lists \(count) members after --force-new-cluster; no data was deleted"
            )
        }
        try await self.roster.update { cluster in
            for name in others {
                cluster.change(name) {
                    ($0.isUnlisted, $0.isLearner, $0.joins) = (true, true, true)
                }
            }
        }
        await self.clients.reconnect()
        self.roster.observer.reset()
        self.roster.announce(
            .restore(
                .init(time: time, file: nil, revision: revision, bump: 0, survivor: survivor.name)
            )
        )
        _ = try await self.startAndCatchUp(survivor)
        let isWhole = revision >= served ?? 0
        return .result(
            survivor.name,
            "formed a new cluster at revision \(revision)"
                + (isWhole ? "" : ", although it had served revision \(served ?? 0)"),
            passed: isWhole
        )
    }

    func rejoin(_ member: ResolvedMember) async throws -> ProbeResult {
        if member.isUnlisted == true { _ = try await self.wipe(member) }
        _ = try await self.register(member)
        _ = try await self.startAndCatchUp(member)
        _ = try await self.promote(member)
        return .result(member.name, "joined again without its data, and caught up")
    }
}
