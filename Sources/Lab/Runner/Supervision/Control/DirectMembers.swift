package import ClusterModel
import Clusters
package import EtcdAPI
import EtcdClient
import Launchers
import NIOPosix

/// Questions that a command asks the members itself, before a supervisor may know of them.
package struct DirectMembers: Sendable {
    private let access: ClusterAccess

    package init(of cluster: ResolvedCluster) throws {
        self.access = try ClusterAccess(cluster)
    }

    /// The voters that serve a linearizable read now.
    package func serving() async -> [String] {
        let tasks = self.access.cluster.voters.map { member in
            Task { await self.serves(member) ? member.name : nil }
        }
        var names: [String?] = []
        for task in tasks { names.append(await task.value) }
        return names.compactMap(\.self)
    }

    package func serves(_ member: ResolvedMember) async -> Bool {
        (try? await self.read(through: member)) != nil
    }

    package func read(through member: ResolvedMember) async throws {
        _ = try await self.ask(member) { try await ClusterAdmin.read(through: $0) }
    }

    package func leads(_ member: ResolvedMember) async -> Bool {
        guard let status = try? await self.ask(member, { try await $0.status() }) else {
            return false
        }
        return status.leader == status.header?.memberID
    }

    package func list(at member: ResolvedMember) async throws -> [Member] {
        try await self.ask(member) { try await $0.memberList().members }
    }

    /// Saves a snapshot with every write that was acknowledged before the call, and verifies it.
    package func saveSnapshot(of member: ResolvedMember, to path: String) async throws {
        try await self.ask(member) { client in
            try await ClusterAdmin.read(through: client)
            try await client.saveSnapshot(to: path, within: BackupSchedule.timeout)
        }
        _ = try await LocalFiles().run(Ternctl.path(), ["util", "snapshot", "status", path])
    }

    /// The end of a sentence that says what a member's snapshot lacks; empty if it is complete.
    package func omission(inSnapshotOf member: ResolvedMember) async -> String {
        let omitsV2Data = await self.access.omitsV2Data(member, in: self.access.cluster)
        return omitsV2Data ? ClusterAccess.v2Omission : ""
    }

    private func ask<Value>(
        _ member: ResolvedMember,
        _ question: (EtcdClient) async throws -> Value
    ) async throws -> Value {
        let client = self.access.client(of: member, group: .singletonMultiThreadedEventLoopGroup)
        defer { Task { await client.shutdown() } }
        return try await question(client)
    }
}
