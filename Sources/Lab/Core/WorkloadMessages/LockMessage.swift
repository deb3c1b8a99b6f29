public import EtcdAPI
public import Histories

/// A request to the Lock or Election service, ready to be sent.
public enum LockMessage: Sendable {
    case lock(LockRequest)
    case unlock(UnlockRequest)
    case campaign(CampaignRequest)
    case proclaim(ProclaimRequest)
    case resign(ResignRequest)
    case leader(LeaderRequest)

    public init(_ call: LockCall, symbols: SymbolTable) {
        let name = symbols.bytes(of: call.name)
        let key = call.key.map { symbols.bytes(of: $0) } ?? []
        let value = call.value.map { symbols.bytes(of: $0) } ?? []
        let leader = LeaderKey(name: name, key: key, rev: call.createRevision, lease: call.lease)
        self =
            switch call.action {
            case .lock: .lock(LockRequest(name: name, lease: call.lease))
            case .unlock: .unlock(UnlockRequest(key: key))
            case .campaign: .campaign(CampaignRequest(name: name, lease: call.lease, value: value))
            case .proclaim: .proclaim(ProclaimRequest(leader: leader, value: value))
            case .resign: .resign(ResignRequest(leader: leader))
            case .leader: .leader(LeaderRequest(name: name))
            }
    }
}

/// The parts of a Lock or Election response that a history records.
public struct LockReply: Sendable {
    private let header: ResponseHeader?
    var key: [UInt8]?
    private let createRevision: Int64

    public init(_ header: ResponseHeader?, key: [UInt8]? = nil, createRevision: Int64? = nil) {
        self.header = header
        self.key = key
        self.createRevision = createRevision ?? 0
    }

    public func answer(symbols: inout SymbolTable) -> LockAnswer {
        LockAnswer(
            revision: self.header?.revision ?? 0,
            term: Int64(clamping: self.header?.raftTerm ?? 0),
            key: self.key.map { symbols.intern($0) },
            createRevision: self.createRevision
        )
    }
}
