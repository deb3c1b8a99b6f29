import ClusterModel
import Clusters
import EtcdClient
import HTTP
import Launchers
import NIOCore
import NIOPosix

/// Finds out whose snapshots have the data of API v2.
extension ClusterAccess {
    /// Ends the sentence about a snapshot that may lack some.
    static let v2Omission =
        ", without any API v2 keys or users, which only a current ternd backs up"

    /// Whether a member's snapshot lacks data of API v2 that its clients could have stored.
    func omitsV2Data(_ member: ResolvedMember, in cluster: ResolvedCluster) async -> Bool {
        guard await self.backsUpV2Data(member) == nil else { return false }
        // Hidden keys and authentication keep a listing from showing that there is none.
        if let listing = await self.get("/v2/keys/", from: member), listing.status != 404 {
            return true
        }
        for other in cluster.terndVoters {
            if await self.backsUpV2Data(other) == true { return true }
        }
        return false
    }

    /// Nil for a member whose snapshots never have such data, or that does not answer.
    func backsUpV2Data(_ member: ResolvedMember) async -> Bool? {
        let response = await self.get("/version", from: member)
        return V2BackupHeader.hasData(response?.header(V2BackupHeader.name))
    }

    func get(_ path: String, from member: ResolvedMember) async -> HTTPResponse? {
        try? await HTTPClient.get(
            member.directClientURL,
            path: path,
            tls: self.tls(of: member, at: .client),
            timeout: .seconds(2),
            on: MultiThreadedEventLoopGroup.singleton.any()
        ).get()
    }
}

extension ResolvedCluster {
    var terndVoters: [ResolvedMember] { self.voters.filter { self.store(of: $0).kind == .tern } }
}
