import EtcdAPI
import Histories
import WorkloadMessages

extension LoadConnection {
    /// The transaction with which kube-apiserver deletes an object.
    static func deletion(of key: [UInt8], ifModifiedAt revision: Int64) -> LoadRequest {
        var compare = Compare()
        (compare.key, compare.target, compare.targetUnion) = (key, .mod, .modRevision(revision))
        return .txn(
            TxnRequest(
                compare: [compare],
                success: [RequestOp(request: .requestDeleteRange(DeleteRangeRequest(key: key)))],
                failure: [RequestOp(request: .requestRange(RangeRequest(key: key)))]
            )
        )
    }

    /// Deletes all keys of its namespace; `keyByKey` uses only the calls of kube-apiserver.
    package func deleteKeys(keyByKey: Bool) async throws(Failure) {
        guard keyByKey else {
            _ = try await self.perform(.deleteRange(DeleteRangeRequest(key: [], rangeEnd: [0])))
            return
        }
        var list = RangeRequest(key: [], rangeEnd: [0])
        list.keysOnly = true
        for _ in 0..<10 {
            guard case .range(let response) = try await self.perform(.range(list)),
                !response.kvs.isEmpty
            else { return }
            for object in response.kvs {
                _ = try await self.perform(
                    Self.deletion(of: object.key, ifModifiedAt: object.modRevision)
                )
            }
        }
        throw Failure(outcome: .fail, label: "deleted keys are still listed")
    }
}
