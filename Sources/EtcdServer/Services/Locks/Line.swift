import EtcdAPI

/// Those who want a lock or the lead of an election: the keys below its name, oldest first.
///
/// The keys are those of etcd's package `concurrency`, so that its clients stand in the same line.
struct Line {
    let prefix: [UInt8]

    init(name: [UInt8]) {
        self.prefix = name + [UInt8(ascii: "/")]
    }

    var end: [UInt8] { KeyRange.end(ofPrefix: self.prefix) }

    func key(of lease: Int64) -> [UInt8] { self.prefix + String(lease, radix: 16).utf8 }

    /// Reads who is first.
    var first: RangeRequest {
        RangeRequest(
            key: self.prefix,
            rangeEnd: self.end,
            limit: 1,
            sortOrder: .ascend,
            sortTarget: .create
        )
    }

    /// Reads who stands right before the key that a revision created.
    func last(before revision: Int64) -> RangeRequest {
        var request = self.first
        request.sortOrder = .descend
        request.maxCreateRevision = revision - 1
        return request
    }

    /// Takes a key out of the line unless it is first: a client that has asked twice with one lease may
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
    /// Does something if a key is the one that a revision created; 0 for no key at all.
    init(
        if key: [UInt8],
        createdAt revision: Int64,
        then success: [RequestOp.Request],
        else failure: [RequestOp.Request] = []
    ) {
        let condition = Compare(
            result: .equal,
            target: .create,
            key: key,
            targetUnion: .createRevision(revision)
        )
        self.init(
            compare: [condition],
            success: success.map { RequestOp(request: $0) },
            failure: failure.map { RequestOp(request: $0) }
        )
    }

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

extension TxnResponse {
    /// The first key that the operation at a place has read.
    func key(at place: Int) -> KeyValue? {
        guard case .responseRange(let range)? = self.responses.dropFirst(place).first?.response
        else {
            return nil
        }
        return range.kvs.first
    }
}
