package import EtcdAPI

/// The wait queue of a lock or an election: the keys under its name, oldest first.
///
/// The keys are those of etcd's package `concurrency`, so that its clients wait in the same queue.
package struct WaitQueue: Sendable {
    package let prefix: [UInt8]

    package init(name: [UInt8]) {
        self.prefix = name + [UInt8(ascii: "/")]
    }

    package var end: [UInt8] { KeyRange.end(ofPrefix: self.prefix) }

    package func key(of lease: Int64) -> [UInt8] { self.prefix + String(lease, radix: 16).utf8 }

    /// Reads the head of the queue.
    package var first: RangeRequest {
        RangeRequest(
            key: self.prefix,
            rangeEnd: self.end,
            limit: 1,
            sortOrder: .ascend,
            sortTarget: .create
        )
    }

    /// Reads who stands right before the key that a revision created.
    package func last(before revision: Int64) -> RangeRequest {
        var request = self.first
        request.sortOrder = .descend
        request.maxCreateRevision = revision - 1
        return request
    }
}

extension TxnRequest {
    /// Does something if a key is the one that a revision created; 0 for no key at all.
    package init(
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
}

extension TxnResponse {
    /// The first key that the operation at a place has read.
    package func key(at place: Int) -> KeyValue? {
        guard case .responseRange(let range)? = self.responses.dropFirst(place).first?.response
        else {
            return nil
        }
        return range.kvs.first
    }
}
