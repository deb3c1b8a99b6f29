import Basics
import EtcdAPI
import NIOCore

enum LoadKind: String, Sendable {
    case puts, linearizable, serializable, transactions, steady, lists, pages, renewals, events
    case churn

    /// The number of the first key with a large value, and the size of such a value.
    static let firstLargeKey = 900_000_000
    static let largeValueBytes = 2_048
    private static let pageKeys = 500

    var pacing: Load.Pacing {
        switch self {
        case .steady: .open(interval: .microseconds(400))
        case .churn: .open(interval: .milliseconds(25))
        default: .closed
        }
    }

    func workload(_ connections: Connections, clients: Int, keys: Int) async throws -> any Workload
    {
        switch self {
        case .puts:
            Calls(connections, RPC.put, check: Self.checkPut) { Self.put($0, bytes: valueBytes) }
        case .steady:
            Calls(connections, RPC.put, check: Self.checkPut) {
                Self.put(Self.firstLargeKey - keys + $0, bytes: Self.largeValueBytes)
            }
        case .linearizable, .serializable:
            Calls(connections, RPC.range, check: Self.checkRange(keys: 1, bytes: valueBytes)) {
                RangeRequest(key: keyName($0), serializable: self == .serializable)
            }
        case .transactions:
            Calls(connections, RPC.txn, check: Self.checkTransaction) { first in
                let puts = (0..<4).map { Self.put((first + $0) % keys, bytes: valueBytes) }
                return TxnRequest(success: puts.map { RequestOp(request: .requestPut($0)) })
            }
        case .lists, .pages:
            Self.ranges(
                connections,
                of: self == .lists ? keys : min(keys, Self.pageKeys),
                among: keys
            )
        case .churn: Self.churn(connections, keys: keys)
        case .renewals: try await Renewals(connections, leases: clients)
        case .events: try await Events(connections, watchers: clients)
        }
    }

    private static func put(_ key: Int, bytes: Int) -> PutRequest {
        PutRequest(key: keyName(key), value: [UInt8](repeating: 0x76, count: bytes))
    }

    /// Each transaction creates ten keys with new names, and deletes the ten that are `keys` older.
    private static func churn(_ connections: Connections, keys: Int) -> any Workload {
        let next = NIOLoopBoundBox.makeBoxSendingValue(keys, eventLoop: connections.loop)
        return Calls(connections, RPC.txn, check: Self.checkTransaction) { _ in
            let numbers = next.value..<next.value + 10
            next.value = numbers.upperBound
            let operations = numbers.flatMap { number -> [RequestOp.Request] in
                [
                    .requestPut(Self.put(number, bytes: Self.largeValueBytes)),
                    .requestDeleteRange(DeleteRangeRequest(key: keyName(number - keys))),
                ]
            }
            return TxnRequest(success: operations.map { RequestOp(request: $0) })
        }
    }

    private static func ranges(
        _ connections: Connections,
        of count: Int,
        among keys: Int
    ) -> any Workload {
        Calls(
            connections,
            RPC.range,
            check: Self.checkRange(keys: count, bytes: Self.largeValueBytes)
        ) {
            RangeRequest(
                key: keyName(Self.firstLargeKey + $0 % (keys - count + 1)),
                rangeEnd: keyName(Self.firstLargeKey + keys),
                limit: count < keys ? Int64(count) : 0
            )
        }
    }

    @Sendable private static func checkPut(_: PutRequest, _ response: PutResponse) -> Bool {
        response.header?.revision ?? 0 > 1
    }

    @Sendable private static func checkTransaction(
        _ request: TxnRequest,
        _ response: TxnResponse
    ) -> Bool {
        response.succeeded && response.responses.count == request.success.count
    }

    private static func checkRange(
        keys: Int,
        bytes: Int
    ) -> @Sendable (RangeRequest, RangeResponse) -> Bool {
        { request, response in
            response.kvs.count == keys && response.kvs.first?.key == request.key
                && response.kvs.allSatisfy { $0.value.count == bytes }
        }
    }
}
