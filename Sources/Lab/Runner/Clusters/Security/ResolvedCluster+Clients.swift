package import ClusterModel

/// The files of the key `client`, which belong to an operator's machine and not to the cluster.
extension ResolvedCluster {
    /// The same cluster with other files for each present, described and former member.
    package func withClients(_ files: (ResolvedMember) -> ClientFiles?) -> ResolvedCluster {
        func changed(_ members: [ResolvedMember]) -> [ResolvedMember] {
            members.map { member in
                var changed = member
                changed.client = member.isSecure(.client) ? files(member) : nil
                return changed
            }
        }
        var cluster = self
        cluster.members = changed(self.members)
        cluster.originalMembers = self.originalMembers.map(changed)
        cluster.removedMembers = self.removedMembers.map(changed)
        cluster.formerUnits?.members = changed(self.formerUnits?.members ?? [])
        return cluster
    }

    /// The same cluster with the files that the first of these clusters has for each member.
    ///
    /// A member that none of them knows gets the files of another.
    package func withClients(of sources: [ResolvedCluster]) -> ResolvedCluster {
        let known = sources.flatMap { $0.members + $0.absentMembers }
        return self.withClients { member in
            let own = known.filter { $0.name == member.name }
            return (own.isEmpty ? known : own).compactMap(\.client).first
        }
    }
}
