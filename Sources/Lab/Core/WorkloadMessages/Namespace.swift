public import EtcdAPI
import Workloads

/// Confines a workload to a key prefix and a range of lease IDs, in a store that has other clients.
///
/// Every key of a request gets the prefix, so no request can name another key. Responses lose it
/// again, so the workload and the history see a store of their own.
public struct Namespace: Sendable {
    /// A request that could affect the store's other clients.
    public struct Refusal: Error, Hashable, Sendable {
        public let reason: String

        public static let compaction = Refusal(reason: "a compaction affects all keys")
        public static let access = Refusal(reason: "users and roles belong to the whole cluster")
        public static let lease = Refusal(reason: "the lease is not one of the run's")
        /// Issue 18667 of etcd: if such a read fails, only some members apply the writes.
        public static let writeWithPastRead = Refusal(
            reason:
                "a transaction that writes and reads at a given revision can make etcd's members diverge"
        )
    }

    /// The lease IDs that a workload may use.
    static let leases: Range<Int64> = 1..<1 << 48

    public let prefix: [UInt8]
    /// What is added to a workload's lease IDs.
    let leaseOffset: Int64
    /// Whether keys and values from outside it are masked, should a faulty store return any.
    public var masksOthers = false

    /// - Parameters:
    ///   - prefix: Not empty, and no prefix of an existing key.
    ///   - random: A random number, which places the lease IDs.
    public init(prefix: [UInt8], random: UInt64) {
        precondition(!prefix.isEmpty, "a namespace needs a prefix")
        self.prefix = prefix
        self.leaseOffset = 1 << 61 + Int64(random >> 3)
    }

    /// The end of the range of all its keys.
    public var end: [UInt8] { KeyRange.end(of: self.prefix) }

    public func confined(_ request: LoadRequest) throws(Refusal) -> LoadRequest {
        switch request {
        case .range(let request): return .range(self.confined(request))
        case .put(let request): return .put(try self.confined(request))
        case .deleteRange(let request): return .deleteRange(self.confined(request))
        case .txn(let request):
            let steps = Self.steps(of: request)
            let reads = steps.compactMap {
                if case .requestRange(let read)? = $0.request { read } else { nil }
            }
            if reads.count < steps.count, reads.contains(where: { $0.revision > 0 }) {
                throw .writeWithPastRead
            }
            return .txn(try self.confined(request))
        case .compact: throw .compaction
        }
    }

    public func confined(_ message: LeaseMessage) throws(Refusal) -> LeaseMessage {
        switch message {
        case .grant(let request): .grant(.init(ttl: request.ttl, id: try self.lease(request.id)))
        case .revoke(let request): .revoke(.init(id: try self.lease(request.id)))
        case .keepAlive(let request): .keepAlive(.init(id: try self.lease(request.id)))
        case .timeToLive(let request):
            .timeToLive(.init(id: try self.lease(request.id), keys: request.keys))
        case .list: .list
        }
    }

    public func confined(_ message: LockMessage) throws(Refusal) -> LockMessage {
        switch message {
        case .lock(let request):
            .lock(.init(name: self.prefix + request.name, lease: try self.lease(request.lease)))
        case .unlock(let request): .unlock(.init(key: self.prefix + request.key))
        case .campaign(let request):
            .campaign(
                .init(
                    name: self.prefix + request.name,
                    lease: try self.lease(request.lease),
                    value: request.value
                )
            )
        case .proclaim(let request):
            .proclaim(.init(leader: try self.confined(request.leader), value: request.value))
        case .resign(let request): .resign(.init(leader: try self.confined(request.leader)))
        case .leader(let request): .leader(.init(name: self.prefix + request.name))
        }
    }

    public func confined(_ request: WatchCreateRequest) -> WatchCreateRequest {
        var request = request
        (request.key, request.rangeEnd) = self.range(request.key, request.rangeEnd)
        return request
    }

    private func range(_ key: [UInt8], _ end: [UInt8]) -> (key: [UInt8], end: [UInt8]) {
        (self.prefix + key, end.isEmpty ? [] : end == [0] ? self.end : self.prefix + end)
    }

    private func lease(_ id: Int64) throws(Refusal) -> Int64 {
        guard Self.leases.contains(id) else { throw .lease }
        return id + self.leaseOffset
    }

    private func confined(_ leader: LeaderKey?) throws(Refusal) -> LeaderKey {
        let leader = leader ?? LeaderKey()
        return LeaderKey(
            name: self.prefix + leader.name,
            key: self.prefix + leader.key,
            rev: leader.rev,
            lease: try self.lease(leader.lease)
        )
    }

    private func confined(_ request: RangeRequest) -> RangeRequest {
        var request = request
        (request.key, request.rangeEnd) = self.range(request.key, request.rangeEnd)
        return request
    }

    private func confined(_ request: PutRequest) throws(Refusal) -> PutRequest {
        var request = request
        request.key = self.prefix + request.key
        if request.lease != 0 { request.lease = try self.lease(request.lease) }
        return request
    }

    private func confined(_ request: DeleteRangeRequest) -> DeleteRangeRequest {
        var request = request
        (request.key, request.rangeEnd) = self.range(request.key, request.rangeEnd)
        return request
    }

    private func confined(_ request: TxnRequest) throws(Refusal) -> TxnRequest {
        var compares = request.compare
        for (index, compare) in compares.enumerated() {
            (compares[index].key, compares[index].rangeEnd) = self.range(
                compare.key,
                compare.rangeEnd
            )
            guard case .lease(let id)? = compare.targetUnion, id != 0 else { continue }
            compares[index].targetUnion = .lease(try self.lease(id))
        }
        return TxnRequest(
            compare: compares,
            success: try request.success.map(self.confined(step:)),
            failure: try request.failure.map(self.confined(step:))
        )
    }

    private func confined(step: RequestOp) throws(Refusal) -> RequestOp {
        switch step.request {
        case .requestRange(let request)?: RequestOp(request: .requestRange(self.confined(request)))
        case .requestPut(let request)?: RequestOp(request: .requestPut(try self.confined(request)))
        case .requestDeleteRange(let request)?:
            RequestOp(request: .requestDeleteRange(self.confined(request)))
        case .requestTxn(let request)?: RequestOp(request: .requestTxn(try self.confined(request)))
        case nil: step
        }
    }

    /// The reads and writes of all branches.
    private static func steps(of request: TxnRequest) -> [RequestOp] {
        (request.success + request.failure).flatMap { step in
            if case .requestTxn(let inner)? = step.request { Self.steps(of: inner) } else { [step] }
        }
    }
}
