import EtcdAPI
import ReplicaCore

/// One kind of request, which must succeed among distant members.
struct RequiredRequest {
    enum Receivers {
        case everyVoter
        /// One voter that does not lead, if there is any.
        case follower
        case leader
    }

    struct Context {
        /// The receiver's ID and revision.
        let id: UInt64
        let revision: Int64
        /// The ID of the voter that `Receivers.follower` stands for.
        let follower: UInt64
    }

    let shape: RPCShape
    let receivers: Receivers
    /// The errors that the cluster's state may call for, however close its members are.
    let refusals: [EtcdError]
    /// Whether it names the learner that was to be added, and so may not find it if that was refused.
    let needsLearner: Bool
    let make: (Context) -> ReplicaRequest

    init(
        _ shape: RPCShape,
        to receivers: Receivers = .everyVoter,
        allowing refusals: [EtcdError] = [],
        needsLearner: Bool = false,
        _ make: @escaping (Context) -> ReplicaRequest
    ) {
        self.shape = shape
        self.receivers = receivers
        self.refusals = refusals
        self.needsLearner = needsLearner
        self.make = make
    }
}

extension RequiredRequest {
    /// The kinds, in an order in which each finds what it needs.
    ///
    /// Left out are `RangeStream`, `Watch`, `Snapshot`, the lock, election and health services, and
    /// all of the auth service but `UserAdd`, `UserList` and `Authenticate`. Of `Defragment`, only
    /// the commit that precedes it is sent.
    static var all: [Self] { self.keys + self.accounts + self.maintenance + self.membership }

    private static var keys: [Self] {
        let key = Array("required".utf8)
        let (put, range) = (PutRequest(key: key, value: key), RangeRequest(key: key))
        // Above those that clients and the operator choose.
        let lease = { (context: Context) in 1 << 41 | Int64(context.id) }
        return [
            Self(.leaseGrant) { .leaseGrant(.init(ttl: 600, id: lease($0))) },
            Self(.put) { _ in .put(put) },
            Self(.range) { _ in .range(range) },
            Self(.txn) { _ in .txn(.init(success: [.init(request: .requestPut(put))])) },
            Self(.txn) { _ in .txn(.init(success: [.init(request: .requestRange(range))])) },
            Self(.deleteRange) { _ in .deleteRange(.init(key: key)) },
            Self(.leaseKeepAlive) { .leaseKeepAlive(.init(id: lease($0))) },
            Self(.leaseTimeToLive) { .leaseTimeToLive(.init(id: lease($0))) },
            Self(.leaseLeases) { _ in .leaseLeases(.init()) },
            Self(.leaseRevoke) { .leaseRevoke(.init(id: lease($0))) },
            Self(.compact, to: .follower) {
                .compact(.init(revision: $0.revision, physical: true))
            },
        ]
    }

    private static var accounts: [Self] {
        [
            Self(.userAdd) { .accounts(.authUserAdd(.init(name: "required\($0.id)"))) },
            Self(.userList) { _ in .accounts(.authUserList(.init())) },
            Self(.authenticate, allowing: [.authNotEnabled]) {
                .login(.init(name: "required\($0.id)", simpleToken: "required\($0.id)"))
            },
        ]
    }

    private static var maintenance: [Self] {
        [
            Self(.status) { _ in .status(.init()) },
            Self(.alarm) { _ in .alarm(.init()) },
            Self(.hash) { _ in .hash(.init()) },
            Self(.hashKV) { _ in .hashKV(.init()) },
            Self(.defragment) { _ in .commitBarrier },
            Self(.downgrade, allowing: [.noInflightDowngrade]) { _ in
                .downgrade(.init(action: .cancel))
            },
        ]
    }

    /// The new learner never starts, and a run may end with a learner or a dead member of its own.
    private static var membership: [Self] {
        let number = Network.nodesMax + 1
        let (id, urls) = (UInt64(number), [World.peerURL(number)])
        let unhealthy: [EtcdError] = [.unhealthy, .memberNotEnoughStarted]
        return [
            Self(.memberAdd, to: .follower, allowing: unhealthy + [.tooManyLearners]) { _ in
                .memberAdd(.init(peerURLs: urls, isLearner: true), id: id)
            },
            Self(.memberUpdate, to: .follower, needsLearner: true) { _ in
                .memberUpdate(.init(id: id, peerURLs: [World.peerURL(number + 1)]))
            },
            Self(
                .memberPromote,
                to: .follower,
                allowing: unhealthy + [.learnerNotReady],
                needsLearner: true
            ) { _ in .memberPromote(.init(id: id)) },
            Self(.memberRemove, to: .follower, allowing: unhealthy, needsLearner: true) { _ in
                .memberRemove(.init(id: id))
            },
            Self(.memberList) { _ in .memberList(.init(linearizable: true)) },
            Self(.moveLeader, to: .leader) { .moveLeader(.init(targetID: $0.follower)) },
        ]
    }
}
