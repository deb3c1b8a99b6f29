import Clusters
import LabPlatform
package import ClusterModel
import Faults
import Platform

extension Observer {
    /// An observer that polls the roles of a system's members.
    package static func system(_ cluster: ResolvedCluster, on launcher: ProcessLauncher) -> Observer
    {
        Observer(
            members: cluster.members,
            interval: .nanoseconds(RoleTracker.pollInterval),
            tracksRoles: true,
            mainService: cluster.serviceGroups.first?.service.name,
            shardedServices: Set(
                cluster.serviceGroups.filter { $0.leaders == .several }.map(\.service.name)
            )
        ) {
            await launcher.observe($0, of: cluster)
        }
    }
}

extension ProcessLauncher {
    private static let roleLimit = Duration.seconds(2)

    fileprivate func observe(
        _ member: ResolvedMember,
        of cluster: ResolvedCluster
    ) async -> MemberObservation {
        guard let managed = self.members[member.name], let child = managed.child else {
            return .unreachable(member.name, "it has no process", isRefused: true)
        }
        guard managed.state != .paused else {
            return .unreachable(member.name, "it is paused", isRefused: false)
        }
        guard let group = cluster.group(of: member), group.hasRoles else {
            return MemberObservation(member: member.name, isReachable: true)
        }
        let deadline = ContinuousClock.now + Self.roleLimit
        let output: RoleAnswer?
        do { output = try await self.role(of: member, in: group, within: Self.roleLimit) } catch {
            return MemberObservation(member: member.name, clientError: error)
        }
        guard self.members[member.name]?.child === child else {
            return .unreachable(member.name, "its process has ended", isRefused: true)
        }
        guard output != nil || .now < deadline else {
            return .unreachable(
                member.name,
                "it does not report its role in time",
                isRefused: false
            )
        }
        var observation = MemberObservation(member: member.name, isReachable: true)
        observation.process = child.pid
        observation.role = output?.role
        if group.reportsTerms ?? false { observation.systemTerm = output?.term }
        observation.digest = output?.applied.map {
            StateDigest(
                member: member.name,
                service: member.service ?? "",
                position: $0.position,
                digest: $0.digest
            )
        }
        return observation
    }
}
