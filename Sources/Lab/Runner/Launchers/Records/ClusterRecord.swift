package import ClusterModel
package import Clusters
import FoundationEssentials
import Platform

/// One numbered state of an installed cluster, as each of its hosts keeps it.
///
/// Only its owner may read it, because it has the members' variables. It has no keys or passwords of the
/// lab, and none of the paths with which an operator's machine logs in to the members.
///
///     /etc/tern-lab/NAME/record.json
///     {"cluster": {…}, "format": 2, "hasServed": true, "id": "…", "machine": "…", "number": 7, "time": …, "writer": "…"}
package struct ClusterRecord: Codable, Hashable, Sendable {
    private struct Header: Decodable {
        var format: Int
    }

    private static let currentFormat = 2

    private var format = Self.currentFormat
    /// The same in all records from a first installation to `tern down -v`.
    package let id: String
    /// It rises with each change.
    package let number: Int
    /// Seconds since the epoch.
    let time: Int
    /// The operator who made the change.
    package let writer: String
    /// The host name of the machine of the members that have no host.
    package let machine: String
    /// Whether a member was known to have served clients, so that the cluster has data to lose.
    package let hasServed: Bool
    /// The highest revision with which a restore has started the cluster; nil without one.
    package let restoredRevision: Int64?
    package let cluster: ResolvedCluster
    /// The cluster before a change of flags or variables, until all members have those.
    package let former: ResolvedCluster?

    /// The record that follows another, or the first.
    package init(
        _ cluster: ResolvedCluster,
        hasServed: Bool,
        restoredRevision: Int64? = nil,
        former: ResolvedCluster? = nil,
        after previous: ClusterRecord?,
        by writer: String
    ) {
        self.id = previous?.id ?? String(UInt64.random(in: .min ... .max), radix: 16)
        self.number = (previous?.number ?? 0) + 1
        self.time = Int(MonotonicClock.wallSeconds())
        self.writer = writer
        self.machine = Machine.current().hostName
        self.hasServed = hasServed
        self.restoredRevision = [restoredRevision, previous?.restoredRevision].compactMap(\.self)
            .max()
        self.cluster = cluster.withClients { _ in nil }
        // Flags may have changed together with the store that understands them.
        let isWayBack = former.map {
            $0.stores == cluster.stores && cluster.withFlags(of: $0) != cluster
        }
        self.former = isWayBack == true ? former?.withClients { _ in nil } : nil
    }

    /// Reads a host's record; nil if it is missing or damaged, which the next change repairs.
    ///
    /// - Throws: `ClustersError` for a later format, which must not be overwritten.
    package init?(content: [UInt8], on host: String) throws(ClustersError) {
        let format = (try? JSONDecoder().decode(Header.self, from: Data(content)))?.format ?? 0
        guard format <= Self.currentFormat else {
            throw ClustersError(
                "reading the cluster's record on \(host)",
                "it has format \(format) of a later release; upgrade tern on this machine"
            )
        }
        guard let record = try? JSONDecoder().decode(Self.self, from: Data(content)) else {
            return nil
        }
        self = record
    }

    /// Whether it is that of a second cluster with the same name, and not of a later installation.
    package func isOfOtherCluster(than other: ClusterRecord) -> Bool {
        self.id != other.id && !self.cluster.sharesHost(with: other.cluster)
    }

    /// The record that counts, of those on the reachable hosts and the one that this machine remembers.
    ///
    /// The highest number wins, and of equal ones that which more hosts have. If the cluster was deleted
    /// and installed again, only the records of the installation on most hosts count.
    package static func newest(on hosts: [ClusterRecord], cached: ClusterRecord?) -> ClusterRecord?
    {
        func installationRank(_ record: ClusterRecord) -> (Int, Int) {
            (hosts.count { $0.id == record.id }, record.time)
        }
        func rank(_ record: ClusterRecord) -> (Int, Int, Int) {
            (record.number, hosts.count { $0 == record }, record.time)
        }
        let all = hosts + [cached].compactMap(\.self)
        let id = all.max { installationRank($0) < installationRank($1) }?.id
        return all.filter { $0.id == id }.max { rank($0) < rank($1) }
    }
}

extension ResolvedCluster {
    package func sharesHost(with other: ResolvedCluster) -> Bool {
        self.members.map(\.remoteHost).contains(where: other.members.map(\.remoteHost).contains)
    }

    /// The same cluster, whose members and entries have the flags and variables that they had in another.
    package func withFlags(of former: ResolvedCluster) -> ResolvedCluster {
        func reverted(_ members: [ResolvedMember], to former: ResolvedCluster) -> [ResolvedMember] {
            members.map { member in
                guard let old = former[member.name] else { return member }
                var member = member
                (member.extraFlags, member.environment) = (old.extraFlags, old.environment)
                return member
            }
        }
        var cluster = self
        cluster.members = reverted(self.members, to: former)
        cluster.originalMembers = self.originalMembers.map { reverted($0, to: former.original) }
        return cluster
    }
}
