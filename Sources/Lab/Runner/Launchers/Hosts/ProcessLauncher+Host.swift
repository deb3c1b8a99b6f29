import Clusters
package import ClusterModel
import Disks
package import Platform

extension ProcessLauncher: Host {
    package func invocation(of member: String) throws -> UnitInvocation? {
        try self.managed(member).tree.map(UnitInvocation.init)
    }

    package func launcher(of member: String) async -> ProcessLauncher? {
        self.members[member] == nil ? nil : self
    }

    package nonisolated func condition(of invocation: UnitInvocation) -> UnitInvocation.Condition {
        invocation.localCondition
    }

    package func absence(of member: String) async throws -> String? {
        try await self.settle(member)
        return try self.expectedAbsence(of: member)
    }

    /// Like `absence`, but predicts the state after a start or an exit in progress, instead of waiting.
    package func expectedAbsence(of member: String) throws -> String? {
        let managed = try self.managed(member)
        let state =
            managed.pendingExit.map { self.state(of: managed, after: $0) } ?? managed.state
        return state == .stopped || state == .failed ? state.rawValue : nil
    }

    package func install(_ cluster: ResolvedCluster, from unitDirectory: String) async throws {
        if cluster.links == .netns, self.network == nil {
            self.network = try await ClusterNetwork(
                cluster,
                runtimeDirectory: self.runtimeDirectory
            )
        }
        try await self.network?.follow(cluster)
        for member in cluster.localMembers {
            let namespace = try await self.network?.namespace(of: member)
            let unit = cluster.unitName(of: member)
            let text = try Files.readText(
                "\(unitDirectory)/\(unit)",
                bytesMax: Files.smallFileBytesMax
            )
            var service = try MemberService(member: member.name, unitName: unit, text: text)
            // The program of a profile is often a script that calls the user's tools.
            if cluster.store(of: member).kind.has(.userProgram), let path = Environment.get("PATH")
            {
                service.unit.environment.insert(EnvironmentVariable("PATH", path), at: 0)
            }
            try self.install(service)
            self.members[member.name]?.namespace = namespace
            self.members[member.name]?.isMember = true
            self.members[member.name]?.readiness = cluster.group(of: member)?.service.readiness
            self.members[member.name]?.ownDirectory = cluster.ownDirectory(of: member)
            guard let interception = cluster.diskInterception else { continue }
            let initial = cluster.defersWriteInterception == true ? .syncs : interception
            let outsideSyncs = OutsideSyncs(of: cluster, runtimeDirectory: self.runtimeDirectory)
            let clock = cluster.interceptsClocks == true ? MemberClock() : nil
            let disk =
                self.disk(of: member.name)
                ?? MemberDisk(
                    initial,
                    outsideSyncs: outsideSyncs,
                    clock: clock,
                    notesInterruptions: cluster.ownDirectory(of: member) != nil
                )
            // Faults are numbered from 1.
            disk.set(cluster.syncTime.map { .slow($0) }, for: 0)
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
