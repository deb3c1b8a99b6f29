import EtcdAPI
import EtcdClient

extension WaitQueue {
    /// Removes a key from the queue unless it is first: a client that has asked twice with one lease may
    /// have been told by the other call that it has won.
    func leaving(_ place: LeaderKey) -> TxnRequest {
        let isFirst = Compare(
            result: .greater,
            target: .create,
            key: self.prefix,
            targetUnion: .createRevision(place.rev - 1),
            rangeEnd: self.end
        )
        return TxnRequest(
            compare: [isFirst],
            failure: [RequestOp(request: .requestTxn(.resigning(place)))]
        )
    }
}

extension TxnRequest {
    static func proclaiming(_ value: [UInt8], by leader: LeaderKey) -> TxnRequest {
        // Whoever names no lease does not mean to lead for ever.
        let put = PutRequest(
            key: leader.key,
            value: value,
            lease: leader.lease,
            ignoreLease: leader.lease == 0
        )
        return TxnRequest(if: leader.key, createdAt: leader.rev, then: [.requestPut(put)])
    }

    static func resigning(_ leader: LeaderKey) -> TxnRequest {
        let deletion = DeleteRangeRequest(key: leader.key)
        return TxnRequest(
            if: leader.key,
            createdAt: leader.rev,
            then: [.requestDeleteRange(deletion)]
        )
    }
}
