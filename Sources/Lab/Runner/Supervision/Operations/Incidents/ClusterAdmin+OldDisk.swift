import Clusters
import Launchers
import Chaos
import ClusterModel
import EtcdAPI
import Faults
import Platform

extension ClusterAdmin {
    /// Copies a member's directories to their staged paths while it is frozen, as a disk snapshot would.
    func stageCopy(of member: ResolvedMember) async throws {
        await self.injector.claim(member.name, for: self.faultID)
        await self.roster.show("copying the files of \(member.name)")
        try await self.host.pause(member.name)
        do {
            for path in await self.roster.cluster.storage(of: member) {
                try Files.remove(ResolvedCluster.staged(path))
                _ = try await LocalFiles().run(
                    "cp",
                    ["-a", "--", path, ResolvedCluster.staged(path)]
                )
            }
        } catch {
            try await self.host.unpause(member.name)
            throw error
        }
        try await self.host.unpause(member.name)
    }

    /// Copies a member's files, and lets it acknowledge more entries.
    func copyDisk(of member: ResolvedMember) async throws -> ProbeResult {
        try await self.stageCopy(of: member)
        let copied = try await self.startAndCatchUp(member).raftIndex
        // Only a leader that outlives the member knows which entries it had acknowledged.
        if try await self.retry("find the leader", { try await self.leader().member.name })
            == member.name,
            let other = await self.roster.cluster.voters.first(where: { $0.name != member.name })
        {
            _ = try await self.moveLeader(to: other)
        }
        let current = try await self.retry("advance the log of \(member.name)") { () -> UInt64? in
            await self.proposeFiller()
            let index = try await self.clients.status(of: member).raftAppliedIndex
            return index >= copied + 50 ? index : nil
        }
        return .result(
            member.name,
            "has applied index \(current); the copy of its disk is from index \(copied) or earlier"
        )
    }

    /// Kills a member, and moves the copy into place.
    ///
    /// All others must have its entries first. Otherwise the lab, and not the store, could lose a committed write.
    func revertDisk(of member: ResolvedMember) async throws {
        let cluster = await self.roster.cluster
        try await self.destroy(member.name)
        for other in cluster.voters where other.name != member.name {
            _ = try await self.retry("read through \(other.name)") {
                try await Self.read(through: self.clients.client(of: other))
            }
        }
        try MemberStorage(dataDirectory: ResolvedCluster.staged(member.dataDirectory)).markDamaged()
        await self.injector.noteRevert(by: self.faultID)
        for path in cluster.storage(of: member) {
            try await self.discard(path, of: member)
            try LocalFiles().move(ResolvedCluster.staged(path), to: path)
        }
    }
}
