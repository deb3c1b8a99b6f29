import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import Launchers

/// The steps of operations that depend on the way in which a cluster is administered.
///
/// `ClusterAdmin` performs them through etcd's API, and `ServiceAdmin` with the commands of the cluster file.
protocol MemberProcedures: Sendable {
    /// Whether a member can join without a vote.
    var hasLearners: Bool { get }

    /// The members that serve, and are not about to be hit by a fault.
    func healthyMembers() async -> [String]
    /// Throws `FaultNotReady` if the cluster cannot perform any operation.
    func requireLeader() async throws
    /// The healthy members that count for a quorum now.
    func servingMembers() async -> [String]
    /// Throws `FaultNotReady` if this member may hold the last good copy of a write.
    func requireCopies(besides member: String) async throws

    /// Starts a member, waits for its recovery, and returns the observed state as a predicate.
    func recover(_ member: ResolvedMember) async throws -> String
    func moveLeader(to member: ResolvedMember) async throws -> ProbeResult
    func upgrade(_ member: ResolvedMember, _ pending: PendingOperation) async throws -> ProbeResult

    /// The members that the leader's member list is known to lack.
    func unlistedMembers(
        among members: [ResolvedMember],
        asking leader: ResolvedMember
    ) async -> [String]
    /// The ID that a replacement changes; nil if the member has none.
    func listedID(of member: ResolvedMember) async throws -> UInt64?
    func add(_ member: ResolvedMember) async throws -> ProbeResult
    func remove(_ member: ResolvedMember) async throws -> ProbeResult
    func replace(_ member: ResolvedMember, formerID: UInt64?) async throws -> ProbeResult

    /// Nil if the member's disk is intact, or the member is known to have repaired it.
    func diskDamage(of member: ResolvedMember) async -> DiskDamage?
    /// Chooses the damage to a stopped member, and prepares for it; nil if no such file holds data.
    func prepare(
        _ corruption: Corruption,
        of member: ResolvedMember,
        seed: UInt64
    ) async throws -> FileDamage?
    /// Copies a member's files, and lets it go on.
    func copyDisk(of member: ResolvedMember) async throws -> ProbeResult
    /// Kills a member, and moves the copy into place.
    func revertDisk(of member: ResolvedMember) async throws
    /// Starts a member on damaged, old or no files, and brings it back in another way if it refuses.
    func startAfterDamage(_ member: ResolvedMember, formerID: UInt64?) async throws -> [ProbeResult]
}

extension ClusterAdmin: MemberProcedures {
    var procedures: any MemberProcedures {
        if self.clients.access.cluster.hasEtcdAPI { self } else { ServiceAdmin(admin: self) }
    }

    var hasLearners: Bool { true }

    func servingMembers() async -> [String] { await self.healthyMembers() }

    /// A quorum has every committed entry, and each operation waits until its member has caught up.
    func requireCopies(besides _: String) {}

    func unlistedMembers(
        among members: [ResolvedMember],
        asking leader: ResolvedMember
    ) async -> [String] {
        guard let listed = try? await self.clients.client(of: leader).memberList().members
        else { return [] }
        return members.filter { member in !listed.contains { $0.describes(member) } }.map(\.name)
    }

    func recover(_ member: ResolvedMember) async throws -> String {
        "caught up to index \(try await self.startAndCatchUp(member).raftAppliedIndex)"
    }

    /// One step of a rolling restart.
    func restart(_ member: ResolvedMember) async throws -> ProbeResult {
        await self.injector.claim(member.name, for: self.faultID)
        let former = try await self.host.invocation(of: member.name)
        try await self.host.stop(member.name)
        let state = try await self.procedures.recover(member)
        guard try await self.host.invocation(of: member.name) != former else {
            return .result(member.name, "still has its former process", passed: false)
        }
        return .result(member.name, "has a new process and \(state)")
    }
}
