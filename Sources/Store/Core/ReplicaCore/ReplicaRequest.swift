public import EtcdAPI
public import V2

/// One of the cases of a log entry that begin with `auth`.
public typealias AccountsRequest = InternalRaftRequest.Request

/// What a client asks of a member.
///
/// Ids that come from a clock or a hash are given by the shell.
public enum ReplicaRequest: Sendable {
    /// `KV.Range`; linearizable unless it says otherwise.
    case range(RangeRequest)
    case put(PutRequest)
    case deleteRange(DeleteRangeRequest)
    /// `KV.Txn`; one that only reads makes no entry.
    case txn(TxnRequest)
    /// `KV.Compact`; a physical one is answered when the rows are gone and that is committed.
    case compact(CompactionRequest)
    /// `Lease.LeaseGrant`; id 0 asks for one.
    case leaseGrant(LeaseGrantRequest)
    case leaseRevoke(LeaseRevokeRequest)
    /// `Lease.LeaseKeepAlive`, one message of it, or of a peer's `/leases`; only the leader can.
    case leaseKeepAlive(LeaseKeepAliveRequest)
    /// `Lease.LeaseTimeToLive`, or a peer's `/leases/internal`; only the leader can.
    case leaseTimeToLive(LeaseTimeToLiveRequest)
    case leaseLeases(LeaseLeasesRequest)
    /// `Cluster.MemberAdd`, with the id that the new member is to have.
    case memberAdd(MemberAddRequest, id: UInt64)
    case memberRemove(MemberRemoveRequest)
    case memberUpdate(MemberUpdateRequest)
    /// `Cluster.MemberPromote`, or a peer's `/members/promote`; only the leader can.
    case memberPromote(MemberPromoteRequest)
    case memberList(MemberListRequest)
    case alarm(AlarmRequest)
    case status(StatusRequest)
    case hash(HashRequest)
    case hashKV(HashKVRequest)
    /// `Maintenance.MoveLeader`; only the leader can.
    case moveLeader(MoveLeaderRequest)
    case downgrade(DowngradeRequest)
    /// A question or a change of the service Auth; a password in it is a hash by now.
    case accounts(AccountsRequest)
    /// `Auth.Authenticate` with a password that was found right, and the secret of the token to be.
    case login(InternalAuthenticateRequest)
    /// A write of the v2 API, answered with the bytes of a `V2Answer`.
    indirect case v2(V2Command)
    /// `memberAdd`, `memberRemove` or `memberUpdate` through the v2 API, where v2's users count too.
    indirect case v2Membership(ReplicaRequest)
    /// Hands leadership to a voter that answers now, before the member stops; answered with an empty
    /// message, at once when there is nobody or this member does not lead.
    case handOver
    /// Nothing, answered with an empty message once a read would be linearizable.
    case readBarrier
    /// Nothing, answered with an empty message once all that was applied before is committed to the
    /// database: then it can be exported, hashed or defragmented, which is for root alone.
    case commitBarrier
}
