/// What the member at an endpoint says about itself and its cluster.
package struct EndpointAnswer: Sendable {
    package let endpoint: String
    let clusterID: String
    let memberID: UInt64
    package let revision: Int64
    let memberIDs: Set<UInt64>
    /// The listed endpoints that are client URLs of its cluster's members.
    let memberEndpoints: Set<String>
    /// Whether it has served a linearizable read, which needs a quorum.
    let isCurrent: Bool
    /// Whether it has data of API v2, and includes that in its snapshots.
    package var backsUpV2Data = false

    package init(
        endpoint: String,
        clusterID: String,
        memberID: UInt64,
        revision: Int64,
        memberIDs: Set<UInt64>,
        memberEndpoints: Set<String>,
        isCurrent: Bool
    ) {
        self.endpoint = endpoint
        self.clusterID = clusterID
        self.memberID = memberID
        self.revision = revision
        self.memberIDs = memberIDs
        self.memberEndpoints = memberEndpoints
        self.isCurrent = isCurrent
    }

    /// A gRPC proxy lists itself instead of the members.
    private var isProxy: Bool { self.isCurrent && !self.memberIDs.contains(self.memberID) }

    /// IDs are not enough, because a member that starts empty with its old flags gets the old ones.
    func sharesCluster(with other: EndpointAnswer) -> Bool {
        guard self.clusterID == other.clusterID else { return false }
        if self.isProxy, other.isProxy { return true }
        if self.memberID == other.memberID {
            return self.memberIDs == other.memberIDs
                && self.memberEndpoints == other.memberEndpoints
        }
        return self.memberIDs.contains(other.memberID) && other.memberIDs.contains(self.memberID)
    }
}
