public import EtcdAPI
public import Histories

/// A workload's request about a lease in the store's own words, ready to be sent.
public enum LeaseMessage: Sendable {
    case grant(LeaseGrantRequest)
    case revoke(LeaseRevokeRequest)
    /// One message of `Lease.LeaseKeepAlive`.
    case keepAlive(LeaseKeepAliveRequest)
    case timeToLive(LeaseTimeToLiveRequest)
    /// `Lease.LeaseLeases`.
    case list

    public init(_ request: LeaseRequest) {
        switch request.action {
        case .grant: self = .grant(LeaseGrantRequest(ttl: request.ttl, id: request.id))
        case .revoke: self = .revoke(LeaseRevokeRequest(id: request.id))
        case .keepAlive: self = .keepAlive(LeaseKeepAliveRequest(id: request.id))
        case .timeToLive:
            self = .timeToLive(LeaseTimeToLiveRequest(id: request.id, keys: request.wantsKeys))
        case .list: self = .list
        }
    }
}

public enum LeaseReply: Sendable {
    case grant(LeaseGrantResponse)
    case revoke(LeaseRevokeResponse)
    case keepAlive(LeaseKeepAliveResponse)
    case timeToLive(LeaseTimeToLiveResponse)
    case list(LeaseLeasesResponse)

    /// The answer in the history's words.
    ///
    /// - Parameters:
    ///   - request: What it answers; not every answer names its lease.
    ///   - symbols: The history's symbols.
    /// - Returns: The answer, with keys as symbols.
    public func answer(to request: LeaseRequest, symbols: inout SymbolTable) -> LeaseAnswer {
        var answer = LeaseAnswer(
            revision: self.header?.revision ?? 0,
            term: Int64(clamping: self.header?.raftTerm ?? 0),
            id: request.id
        )
        switch self {
        case .grant(let response): (answer.id, answer.ttl) = (response.id, response.ttl)
        case .revoke: break
        case .keepAlive(let response): answer.ttl = response.ttl
        case .timeToLive(let response):
            answer.ttl = response.ttl
            answer.grantedTTL = response.grantedTTL
            answer.keys = response.keys.map { symbols.intern($0) }
        case .list(let response): answer.leases = response.leases.map(\.id)
        }
        return answer
    }

    private var header: ResponseHeader? {
        switch self {
        case .grant(let response): response.header
        case .revoke(let response): response.header
        case .keepAlive(let response): response.header
        case .timeToLive(let response): response.header
        case .list(let response): response.header
        }
    }
}
