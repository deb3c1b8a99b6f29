import Launchers
import Basics
import ClusterModel
import Clusters
import FoundationEssentials
import HTTP

/// The questions that an upgrade asks members over HTTP.
extension ClusterAdmin {
    private struct Versions: Decodable {
        var etcdserver: String
        var etcdcluster: String
    }

    /// The cluster version, as the leader reports it.
    func clusterVersion() async throws -> MinorVersion {
        try await self.retry("get the cluster version", within: .seconds(5)) {
            let versions: Versions? = await self.get(
                "/version",
                from: try await self.leader().member
            )
            // A new cluster starts at 3.0, until its leader has collected the members' versions.
            return MinorVersion(versions?.etcdcluster).flatMap { $0.minor > 0 ? $0 : nil }
        }
    }

    /// Waits until all members report the lowest of their versions as the cluster's.
    ///
    /// - Returns: False if the rise is overdue, as during a partition or a downgrade.
    func awaitClusterVersion() async throws -> Bool {
        // The leader checks every four seconds.
        let deadline = ContinuousClock.now + .seconds(20)
        repeat {
            var answers: [Versions?] = []
            for member in await self.roster.cluster.members {
                // No rise is due while a member is down.
                guard let process = try? await self.host.invocation(of: member.name),
                    await self.host.condition(of: process) == .running
                else { return true }
                answers.append(await self.get("/version", from: member))
            }
            let lowest = answers.compactMap { MinorVersion($0?.etcdserver)?.minor }.min() ?? 0
            if answers.allSatisfy({ MinorVersion($0?.etcdcluster)?.minor ?? -1 >= lowest }) {
                return true
            }
            try await Task.sleep(for: .milliseconds(100))
        } while ContinuousClock.now < deadline
        return false
    }

    /// Whether a member has API v2 keys or users.
    func hasV2Keys(_ member: ResolvedMember) async -> Bool {
        struct Node: Decodable { var nodes: [Node]? }
        struct Listing: Decodable { var node: Node }
        let listing: Listing? = await self.get("/v2/keys/", from: member)
        struct Auth: Decodable {
            var enabled: Bool?
            var users: [Node]?
        }
        let (state, users): (Auth?, Auth?) = (
            await self.get("/v2/auth/enable", from: member),
            await self.get("/v2/auth/users", from: member)
        )
        return listing?.node.nodes?.isEmpty == false || state?.enabled == true
            || users?.users?.isEmpty == false
    }

    private func get<Body: Decodable>(_ path: String, from member: ResolvedMember) async -> Body? {
        let response = await self.clients.access.get(path, from: member)
        return try? JSONDecoder().decode(Body.self, from: Data(response?.body ?? []))
    }
}
