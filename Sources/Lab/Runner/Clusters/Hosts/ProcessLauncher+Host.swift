import Disks
package import Platform

extension ProcessLauncher: Host {
    package func invocation(of member: String) throws -> UnitInvocation? {
        try self.managed(member).child.map { UnitInvocation(local: $0.identity) }
    }

    package nonisolated func condition(of invocation: UnitInvocation) -> UnitInvocation.Condition {
        invocation.localCondition
    }

    package func absence(of member: String) throws -> String? {
        let state = try self.managed(member).state
        return state == .stopped || state == .failed ? state.rawValue : nil
    }

    package func install(_ cluster: ResolvedCluster, from unitDirectory: String) async throws {
        if cluster.links == .netns, self.network == nil {
            self.network = try await ClusterNetwork(cluster)
        }
        try await self.network?.follow(cluster)
        for member in cluster.localMembers {
            let namespace = try await self.network?.namespace(of: member)
            let unit = cluster.unitName(of: member)
            let text = try Files.readText(
                "\(unitDirectory)/\(unit)",
                bytesMax: Files.smallFileBytesMax
            )
            try self.install(MemberService(member: member.name, unitName: unit, text: text))
            self.members[member.name]?.namespace = namespace
            guard let interception = cluster.diskInterception else { continue }
            let disk = self.disk(of: member.name) ?? MemberDisk(interception)
            self.members[member.name]?.storage = (disk, cluster.storage(of: member))
        }
    }

    package nonisolated func files(of member: ResolvedMember) -> any HostFiles { LocalFiles() }

    /// Kills the members that outlived their launcher, and returns their names.
    package static func killSurvivors(among processes: [String: ProcessIdentity]) -> [String] {
        let survivors = processes.filter(\.value.isAlive)
        for process in survivors.values { ProcessTable.killGroup(of: process) }
        return survivors.keys.sorted()
    }
}
