import EtcdAPI
import EtcdClient
import TestSupport
import Testing

@Suite struct BackendSizeTests {
    /// The deletions touch every block, so one commit for all of them would double the file.
    @Test func `a compaction of scattered revisions hardly makes the backend grow`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        func write(every step: Int, bytes: Int) async throws {
            for first in stride(from: 0, to: 4_000, by: 100) {
                let puts = stride(from: first, to: first + 100, by: step).map {
                    PutRequest(key: Array("\($0)".utf8), value: .init(repeating: 1, count: bytes))
                }
                let operations = puts.map { RequestOp(request: .requestPut($0)) }
                _ = try await member.asking { try await $0.txn(TxnRequest(success: operations)) }
            }
        }
        try await write(every: 1, bytes: 5_000)
        try await write(every: 4, bytes: 1)
        let revision = try #require(try await member.status().header?.revision)
        try await member.lines("compact \(revision) --physical")
        let status = try await member.status()
        #expect(status.dbSize < 22_000_000 && status.dbSizeInUse < 16_000_000, "\(status)")
        withExtendedLifetime(fixture) {}
    }
}
