import EtcdAPI
import MVCC

extension ReplicaCore {
    /// About how many bytes of values a write would return if it were applied now.
    ///
    /// It looks at a bounded number of keys. Of a transaction's branches, the larger counts. A range of
    /// keys alone counts with its values, which is an upper limit.
    public func returnedBytes(of request: ReplicaRequest) -> Int {
        var keysLeft = self.options.sliceRows
        switch request {
        case .put(let put) where put.prevKV: return self.returnedBytes(.requestPut(put), &keysLeft)
        case .deleteRange(let deletion):
            return self.returnedBytes(.requestDeleteRange(deletion), &keysLeft)
        case .txn(let txn): return self.returnedBytes(.requestTxn(txn), &keysLeft)
        default: return 0
        }
    }

    private func returnedBytes(_ operation: RequestOp.Request?, _ keysLeft: inout Int) -> Int {
        switch operation {
        case .requestPut(let put)? where put.prevKV:
            return self.keyspace.estimateBytes(put.key, [], limit: 0, keysLeft: &keysLeft)
        case .requestDeleteRange(let deletion)? where deletion.prevKV:
            let (key, end) = (deletion.key, deletion.rangeEnd)
            return self.keyspace.estimateBytes(key, end, limit: 0, keysLeft: &keysLeft)
        case .requestRange(let range)? where !range.countOnly:
            let (key, end) = (range.key, range.rangeEnd)
            return self.keyspace.estimateBytes(key, end, limit: range.limit, keysLeft: &keysLeft)
        case .requestTxn(let txn)?:
            var (success, failure) = (0, 0)
            for inner in txn.success { success += self.returnedBytes(inner.request, &keysLeft) }
            for inner in txn.failure { failure += self.returnedBytes(inner.request, &keysLeft) }
            return max(success, failure)
        default: return 0
        }
    }
}
