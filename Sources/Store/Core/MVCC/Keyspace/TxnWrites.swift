import EtcdAPI

/// The keys that a branch of a transaction may write, and the ranges that it may delete.
struct TxnWrites {
    private var puts: Set<[UInt8]> = []
    private var deletions: [DeleteRangeRequest] = []
    private var deleted = RangeTree()

    /// Refuses a key that is written twice, or written and deleted, by operations that may all run.
    ///
    /// The branches of a nested transaction exclude each other, so that both may write a key.
    init(_ operations: [RequestOp]) throws(EtcdError) {
        for operation in operations {
            if case .requestDeleteRange(let deletion)? = operation.request { self.add(deletion) }
        }
        for operation in operations {
            guard case .requestTxn(let nested)? = operation.request else { continue }
            let (success, failure) = (try Self(nested.success), try Self(nested.failure))
            for key in success.puts.union(failure.puts) { try self.add(put: key) }
            for deletion in success.deletions + failure.deletions { self.add(deletion) }
        }
        for operation in operations {
            if case .requestPut(let put)? = operation.request { try self.add(put: put.key) }
        }
    }

    /// etcd does not take an end of one zero byte for every key here, nor do we: a put beside
    /// a deletion of everything is let through, and the later one wins.
    private mutating func add(_ deletion: DeleteRangeRequest) {
        self.deletions.append(deletion)
        let end = deletion.rangeEnd.isEmpty ? deletion.key + [0] : deletion.rangeEnd
        self.deleted.insert(deletion.key, end)
    }

    private mutating func add(put key: [UInt8]) throws(EtcdError) {
        guard self.puts.insert(key).inserted, !self.deleted.contains(key.span) else {
            throw .duplicateKey
        }
    }
}
