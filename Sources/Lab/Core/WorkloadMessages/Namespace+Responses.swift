public import EtcdAPI

/// Converts responses to the workload's keys and lease IDs.
///
/// A key or lease from outside the namespace stays as it is, for the checkers to report.
extension Namespace {
    public func stripped(_ response: LoadResponse) -> LoadResponse {
        switch response {
        case .range(let response): .range(self.stripped(response))
        case .put(let response): .put(self.stripped(response))
        case .deleteRange(let response): .deleteRange(self.stripped(response))
        case .txn(let response): .txn(self.stripped(response))
        case .compact: response
        }
    }

    /// A list of leases loses those of other clients.
    public func stripped(_ reply: LeaseReply) -> LeaseReply {
        switch reply {
        case .grant(var response):
            response.id = self.own(response.id) ?? response.id
            return .grant(response)
        case .timeToLive(var response):
            response.keys = response.keys.map(self.stripped(key:))
            return .timeToLive(response)
        case .list(var response):
            response.leases = response.leases.compactMap { self.own($0.id) }.map {
                LeaseStatus(id: $0)
            }
            return .list(response)
        // The history takes their lease IDs from the request.
        case .revoke, .keepAlive: return reply
        }
    }

    public func stripped(_ reply: LockReply) -> LockReply {
        var reply = reply
        reply.key = reply.key.map(self.stripped(key:))
        return reply
    }

    public func stripped(_ response: WatchResponse) -> WatchResponse {
        var response = response
        for (index, event) in response.events.enumerated() {
            response.events[index].kv = event.kv.map(self.stripped)
            response.events[index].prevKV = event.prevKV.map(self.stripped)
        }
        return response
    }

    private func stripped(key: [UInt8]) -> [UInt8] {
        key.starts(with: self.prefix)
            ? Array(key.dropFirst(self.prefix.count))
            : self.masksOthers ? Array("(another key)".utf8) : key
    }

    private func own(_ lease: Int64) -> Int64? {
        Self.leases.contains(lease &- self.leaseOffset) ? lease - self.leaseOffset : nil
    }

    private func stripped(_ keyValue: KeyValue) -> KeyValue {
        var keyValue = keyValue
        if self.masksOthers, !keyValue.key.starts(with: self.prefix) { keyValue.value = [] }
        keyValue.key = self.stripped(key: keyValue.key)
        keyValue.lease = self.own(keyValue.lease) ?? keyValue.lease
        return keyValue
    }

    private func stripped(_ response: RangeResponse) -> RangeResponse {
        var response = response
        response.kvs = response.kvs.map(self.stripped)
        return response
    }

    private func stripped(_ response: PutResponse) -> PutResponse {
        var response = response
        response.prevKV = response.prevKV.map(self.stripped)
        return response
    }

    private func stripped(_ response: DeleteRangeResponse) -> DeleteRangeResponse {
        var response = response
        response.prevKVs = response.prevKVs.map(self.stripped)
        return response
    }

    private func stripped(_ response: TxnResponse) -> TxnResponse {
        var response = response
        for (index, step) in response.responses.enumerated() {
            response.responses[index].response =
                switch step.response {
                case .responseRange(let inner)?: .responseRange(self.stripped(inner))
                case .responsePut(let inner)?: .responsePut(self.stripped(inner))
                case .responseDeleteRange(let inner)?: .responseDeleteRange(self.stripped(inner))
                case .responseTxn(let inner)?: .responseTxn(self.stripped(inner))
                case nil: nil
                }
        }
        return response
    }
}
