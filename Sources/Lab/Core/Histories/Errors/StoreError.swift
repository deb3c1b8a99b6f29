/// The errors of etcd's API that describe the store's state.
///
/// Their texts are part of the API: etcd's own client recognizes errors by them.
package enum StoreError: String, CaseIterable, Sendable {
    case compacted = "required revision has been compacted"
    case futureRevision = "required revision is a future revision"
    case leaseNotFound = "requested lease not found"
    case leaseExists = "lease already exists"
    case notLeader = "election: not leader"
    case noLeader = "election: no leader"
}
