import Basics
import EtcdAPI
import Faults
import Histories
import ReplicaCore
import WorkloadMessages

/// A request on its way, at its member, or on its way back.
struct Call {
    enum State: Hashable {
        case sent
        /// At the member, in this life of its process.
        case open(life: UInt32)
        case answered
    }

    enum Asker: Hashable {
        case client(Int)
        /// A client that takes a step of the setup, of which so many were left.
        case setup(Int, left: Int)
        case login(Int, user: String)
        case adminOperation(AdminOperationKind)
        case canary(process: Int32)
        /// The read of everything at the end, through one member.
        case final
        /// A `RequiredRequest`, with the messages of its refusals.
        case required(refusals: [String])
    }

    var asker: Asker
    /// Tells calls apart that had the same handle one after the other.
    var serial: UInt32
    var node: Int
    /// The life of the node's process when the request left.
    var life: UInt32
    /// When the request left.
    var sent: Int64
    var state = State.sent
    var message: CallMessage
    var operation: OperationID
    /// The encoded answer, or the refusal.
    var answer: [UInt8] = []
    var error: EtcdError?
    var isAbandoned = false
    var isForwarded = false
    /// The distance to the leader that it was forwarded to, which its answer travels too.
    var forwardDistance: Int64 = 0
}

/// A request as it is sent: encoded, with the RPC that says what it is.
enum CallMessage {
    case range([UInt8], onlyReads: Bool = true)
    case put([UInt8])
    case deleteRange([UInt8])
    case txn([UInt8], onlyReads: Bool)
    case compact([UInt8])
    case lease(LeaseAction, [UInt8])
    /// One that travels as it is, and of whose answer no history tells more than that it came.
    case other(ReplicaRequest, RPCShape)

    init(_ request: LoadRequest) {
        switch request {
        case .range(let range): self = .range(range.encode())
        case .put(let put): self = .put(put.encode())
        case .deleteRange(let deletion): self = .deleteRange(deletion.encode())
        case .txn(let txn): self = .txn(txn.encode(), onlyReads: txn.onlyReads)
        case .compact(let compaction): self = .compact(compaction.encode())
        }
    }

    init(_ request: LeaseRequest) {
        self =
            switch LeaseMessage(request) {
            case .grant(let grant): .lease(.grant, grant.encode())
            case .revoke(let revocation): .lease(.revoke, revocation.encode())
            case .keepAlive(let renewal): .lease(.keepAlive, renewal.encode())
            case .timeToLive(let query): .lease(.timeToLive, query.encode())
            case .list: .lease(.list, LeaseLeasesRequest().encode())
            }
    }

    func decoded() throws -> ReplicaRequest {
        switch self {
        case .range(let bytes, _): .range(try RangeRequest(decoding: bytes))
        case .put(let bytes): .put(try PutRequest(decoding: bytes))
        case .deleteRange(let bytes): .deleteRange(try DeleteRangeRequest(decoding: bytes))
        case .txn(let bytes, _): .txn(try TxnRequest(decoding: bytes))
        case .compact(let bytes): .compact(try CompactionRequest(decoding: bytes))
        case .lease(.grant, let bytes): .leaseGrant(try LeaseGrantRequest(decoding: bytes))
        case .lease(.revoke, let bytes): .leaseRevoke(try LeaseRevokeRequest(decoding: bytes))
        case .lease(.keepAlive, let bytes):
            .leaseKeepAlive(try LeaseKeepAliveRequest(decoding: bytes))
        case .lease(.timeToLive, let bytes):
            .leaseTimeToLive(try LeaseTimeToLiveRequest(decoding: bytes))
        case .lease(.list, let bytes): .leaseLeases(try LeaseLeasesRequest(decoding: bytes))
        case .other(let request, _): request
        }
    }

    func response(_ bytes: [UInt8]) throws -> LoadResponse? {
        switch self {
        case .range: .range(try RangeResponse(decoding: bytes))
        case .put: .put(try PutResponse(decoding: bytes))
        case .deleteRange: .deleteRange(try DeleteRangeResponse(decoding: bytes))
        case .txn: .txn(try TxnResponse(decoding: bytes))
        case .compact: .compact(try CompactionResponse(decoding: bytes))
        case .lease, .other: nil
        }
    }

    func leaseReply(_ bytes: [UInt8]) throws -> LeaseReply? {
        guard case .lease(let action, _) = self else { return nil }
        return switch action {
        case .grant: .grant(try LeaseGrantResponse(decoding: bytes))
        case .revoke: .revoke(try LeaseRevokeResponse(decoding: bytes))
        case .keepAlive: .keepAlive(try LeaseKeepAliveResponse(decoding: bytes))
        case .timeToLive: .timeToLive(try LeaseTimeToLiveResponse(decoding: bytes))
        case .list: .list(try LeaseLeasesResponse(decoding: bytes))
        }
    }

    var shape: RPCShape {
        switch self {
        case .range: .range
        case .put: .put
        case .deleteRange: .deleteRange
        case .txn: .txn
        case .compact: .compact
        case .lease(.grant, _): .leaseGrant
        case .lease(.revoke, _): .leaseRevoke
        case .lease(.keepAlive, _): .leaseKeepAlive
        case .lease(.timeToLive, _): .leaseTimeToLive
        case .lease(.list, _): .leaseLeases
        case .other(_, let shape): shape
        }
    }

    var onlyReads: Bool {
        switch self {
        case .range(_, let onlyReads), .txn(_, let onlyReads): onlyReads
        case .put, .deleteRange, .compact, .lease, .other: false
        }
    }
}

/// The calls that are not over.
struct CallTable {
    /// The token of a node's own wish to hand over.
    static let ending = UInt64.max

    private(set) var calls: [Call?] = []
    private var free: [Int32] = []
    private var serial: UInt32 = 0

    mutating func add(_ call: Call) -> (handle: Int32, serial: UInt32) {
        var call = call
        self.serial &+= 1
        call.serial = self.serial
        if let handle = self.free.popLast() {
            self.calls[Int(handle)] = call
            return (handle, self.serial)
        }
        self.calls.append(call)
        return (Int32(self.calls.count - 1), self.serial)
    }

    /// A call, if it is not over.
    subscript(_ handle: Int32, _ serial: UInt32) -> Call? {
        guard let call = self.calls[Int(handle)], call.serial == serial else { return nil }
        return call
    }

    mutating func update(_ handle: Int32, _ change: (inout Call) -> Void) {
        guard var call = self.calls[Int(handle)] else { return }
        self.calls[Int(handle)] = nil
        change(&call)
        self.calls[Int(handle)] = call
    }

    mutating func remove(_ handle: Int32, _ serial: UInt32) -> Call? {
        guard let call = self[handle, serial] else { return nil }
        self.calls[Int(handle)] = nil
        self.free.append(handle)
        return call
    }

    static func token(_ handle: Int32, _ serial: UInt32) -> UInt64 {
        UInt64(serial) << 32 | UInt64(UInt32(bitPattern: handle))
    }

    static func handle(_ token: UInt64) -> (handle: Int32, serial: UInt32) {
        (Int32(truncatingIfNeeded: token), UInt32(token >> 32))
    }
}
