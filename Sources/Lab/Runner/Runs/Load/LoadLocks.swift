import EtcdAPI
import EtcdClient
import WorkloadMessages

extension EtcdClient {
    /// Sends a request to the Lock or Election service, once.
    func perform(_ message: LockMessage) async throws(EtcdClientError) -> LockReply {
        switch message {
        case .lock(let request):
            let response = try await self.lock(request)
            return LockReply(response.header, key: response.key)
        case .campaign(let request):
            let response = try await self.campaign(request)
            let leader = response.leader
            return LockReply(response.header, key: leader?.key, createRevision: leader?.rev)
        case .leader(let request):
            let response = try await self.leader(request)
            let leader = response.kv
            return LockReply(
                response.header,
                key: leader?.key,
                createRevision: leader?.createRevision
            )
        case .unlock(let request): return LockReply(try await self.unlock(request).header)
        case .proclaim(let request): return LockReply(try await self.proclaim(request).header)
        case .resign(let request): return LockReply(try await self.resign(request).header)
        }
    }
}
