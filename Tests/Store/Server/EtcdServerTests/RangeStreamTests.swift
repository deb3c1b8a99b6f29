import EtcdAPI
import EtcdClient
import TestSupport
import Testing

@Suite(.serialized) struct RangeStreamTests {
    private static let all = RangeRequest(key: [0], rangeEnd: [0])

    private static func fill(_ client: EtcdClient, count: Int, bytes: Int) async throws {
        let value = [UInt8](repeating: 7, count: bytes)
        let batch = min(100, 1_000_000 / bytes)
        for first in stride(from: 0, to: count, by: batch) {
            let puts = (first..<first + batch).map {
                RequestOp(request: .requestPut(PutRequest(key: Array("k\($0)".utf8), value: value)))
            }
            _ = try await client.txn(TxnRequest(success: puts))
        }
    }

    private static func pieces(
        _ client: EtcdClient,
        _ request: RangeRequest
    ) async throws -> [RangeResponse] {
        var pieces: [RangeResponse] = []
        for try await piece in try await client.rangeStream(request) {
            pieces.append(try #require(piece.rangeResponse))
        }
        return pieces
    }

    @Test func `the pieces merged are the answer of Range`() async throws {
        let fixture = try await ternd()
        try await fixture.members[0].asking { client in
            try await Self.fill(client, count: 2_500, bytes: 10)
            _ = try await client.deleteRange(DeleteRangeRequest(key: Array("k1".utf8)))
            let changes: [(inout RangeRequest) -> Void] = [
                { _ in }, { $0.limit = 1 }, { $0.limit = 1_500 }, { $0.limit = 2_499 },
                { $0.keysOnly = true }, { $0.countOnly = true }, { $0.revision = 13 },
                { $0.serializable = true }, { ($0.sortOrder, $0.limit) = (.ascend, 5) },
                { ($0.key, $0.rangeEnd) = (Array("k10".utf8), []) },
                { ($0.key, $0.rangeEnd) = (Array("k1".utf8), []) },
                { ($0.key, $0.rangeEnd) = (Array("k2".utf8), Array("k1".utf8)) },
            ]
            for change in changes {
                var request = Self.all
                change(&request)
                let pieces = try await Self.pieces(client, request)
                var merged = try #require(pieces.last)
                merged.kvs = pieces.flatMap(\.kvs)
                #expect(merged == (try await client.range(request)), "\(request)")
                #expect(pieces.dropLast().allSatisfy { $0 == RangeResponse(kvs: $0.kvs) })
            }
            #expect(try await Self.pieces(client, Self.all).count == 3)
        }
    }

    @Test func `what cannot be streamed is refused in etcd's words`() async throws {
        let fixture = try await ternd()
        try await fixture.members[0].asking { client in
            let refusals: [(String, (inout RangeRequest) -> Void)] = [
                ("key is not provided", { $0.key = [] }),
                ("future revision", { $0.revision = 9 }),
                ("does not support custom sort orders", { $0.sortOrder = .descend }),
                ("does not support custom sort orders", { $0.sortTarget = .value }),
                ("does not support revision filters", { $0.minModRevision = 1 }),
            ]
            for (words, change) in refusals {
                var request = Self.all
                change(&request)
                let error = await #expect(throws: (any Error).self) {
                    try await Self.pieces(client, request)
                }
                #expect("\(error as Any)".contains(words))
            }
        }
    }

    @Test func `a reader that waits sees its revision, and holds up no compaction`() async throws {
        let fixture = try await ternd()
        try await fixture.members[0].asking { client in
            // More than the windows and buffers between the two take.
            try await Self.fill(client, count: 64, bytes: 1_000_000)
            var whole = try await client.rangeStream(Self.all).makeAsyncIterator()
            var count = try await whole.next()?.rangeResponse?.kvs.count ?? 0
            _ = try await client.deleteRange(DeleteRangeRequest(key: Array("k9".utf8)))
            while let piece = try await whole.next() {
                count += piece.rangeResponse?.kvs.count ?? 0
            }
            #expect(count == 64)

            var late = try await client.rangeStream(Self.all).makeAsyncIterator()
            _ = try await late.next()
            let revision = try await client.put(PutRequest(key: [1])).header?.revision ?? 0
            _ = try await client.compact(CompactionRequest(revision: revision, physical: true))
            let error = await #expect(throws: (any Error).self) {
                while try await late.next() != nil {}
            }
            #expect("\(error as Any)".contains("compacted"))
        }
    }
}
