import EtcdAPI
import EtcdClient
import Foundation
import NIOPosix
import Synchronization
import Testing
import TestSupport

/// What takes long, asked of real processes.
@Suite(.serialized) struct LongRequestTests {
    #if DEBUG
    private static let keys = 60_000
    #else
    private static let keys = 400_000
    #endif
    private static let perTransaction = 500

    private static func client(_ member: EtcdMember) throws -> EtcdClient {
        EtcdClient(
            endpoints: [try Endpoint(parsing: member.clientURL)],
            group: MultiThreadedEventLoopGroup.singleton,
            options: EtcdClientOptions(mode: .lab, timeout: .seconds(60))
        )
    }

    private static func fill(_ client: EtcdClient, keys: Int = Self.keys) async throws {
        for start in stride(from: 0, to: keys, by: Self.perTransaction) {
            let puts = (start..<(start + Self.perTransaction)).map { number in
                let put = PutRequest(key: Array("key/\(number)".utf8), value: [1, 2, 3, 4])
                return RequestOp(request: .requestPut(put))
            }
            _ = try await client.txn(TxnRequest(success: puts))
        }
    }

    /// The entry is a transaction of ranges, whose cost can be raised until it suits the machine.
    @Test func `heartbeats go on while one entry takes two election timeouts`() async throws {
        let fixture = try await ternd(3, flags: ["--max-txn-ops=10000", "--election-timeout=1000"])
        let client = try Self.client(try await EtcdMember.leader(of: fixture.members))
        try await Self.fill(client, keys: 5_000)
        let range = RangeRequest(
            key: [0],
            rangeEnd: [0],
            limit: 1,
            sortOrder: .descend,
            sortTarget: .value
        )
        let put = RequestOp(request: .requestPut(PutRequest(key: [1])))
        var term: UInt64 = 0
        var (count, took) = (1, Duration.zero)
        while took < .milliseconds(2_200) {
            // An election during the shorter entries says nothing about the long one.
            term = try await client.status(StatusRequest()).raftTerm
            let ranges = Array(repeating: RequestOp(request: .requestRange(range)), count: count)
            took = try await ContinuousClock().measure {
                _ = try await client.txn(TxnRequest(success: [put] + ranges))
            }
            for member in fixture.members { _ = try await member.read("key/0") }
            count = Int(Double(count) * min(20, .seconds(2.6) / took)) + 1
        }
        let logs = try fixture.members.map {
            try String(contentsOfFile: $0.logPath, encoding: .utf8).suffix(3_000)
        }
        #expect(try await client.status(StatusRequest()).raftTerm == term, "\(logs.joined())")
        await client.shutdown()
    }

    @Test func `a leader leads on and answers puts while it is asked for everything`() async throws
    {
        let fixture = try await ternd(
            3,
            flags: [
                "--max-txn-ops=\(Self.perTransaction)",
                // A busy machine stops a member for longer than a short one.
                "--election-timeout=20000",
            ]
        )
        let leader = try await EtcdMember.leader(of: fixture.members)
        let (asking, putting) = (try Self.client(leader), try Self.client(leader))
        try await Self.fill(asking)
        let before = try await putting.status(StatusRequest())

        let revision = before.header?.revision ?? 0
        let isAnswered = Mutex(false)
        let asked = Task {
            async let hash = asking.hashKV(HashKVRequest(revision: revision))
            async let whole = asking.hash(HashRequest())
            async let local = asking.range(
                RangeRequest(key: [0], rangeEnd: [0], serializable: true)
            )
            let sorted = try await asking.range(
                RangeRequest(key: [0], rangeEnd: [0], sortOrder: .descend, sortTarget: .value)
            )
            #expect(sorted.count >= Int64(Self.keys) && sorted.kvs.count >= Self.keys)
            #expect(try await local.kvs.count >= Self.keys)
            #expect(try await hash.hashRevision == revision)
            #expect(try await whole.hash != 0)
            isAnswered.withLock { $0 = true }
        }
        var putsBeside = 0
        while !isAnswered.withLock({ $0 }) {
            let put = PutRequest(key: Array("other".utf8), value: [5])
            _ = try await putting.put(put)
            putsBeside += 1
        }
        try await asked.value
        let after = try await putting.status(StatusRequest())
        #expect(after.leader == before.leader && after.raftTerm == before.raftTerm)
        // Whoever did each of the four at once would answer one put between two of them.
        #expect(putsBeside > 8, "\(putsBeside) puts were answered meanwhile")
        await asking.shutdown()
        await putting.shutdown()
    }
}
