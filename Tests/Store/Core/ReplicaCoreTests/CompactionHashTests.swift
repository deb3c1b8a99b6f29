import Basics
import EtcdAPI
import MVCC
import ReplicaCore
import Testing

/// HashKV at the revision of a compaction.
///
/// The expected values are etcd 3.5.16's for the same requests.
@Suite struct CompactionHashTests {
    private let simulation: Simulation

    /// Revisions 14 and 15 are deletions; the last one is 25.
    init() throws {
        self.simulation = try Simulation(1, seed: 1, Simulation.Settings(sliceRows: 3))
        _ = try self.simulation.waitForQuiet()
        func put(_ key: Int, _ value: String) -> ReplicaRequest {
            .put(PutRequest(key: Array("key/\(key)".utf8), value: Array(value.utf8)))
        }
        func delete(_ key: String, _ end: String) -> ReplicaRequest {
            .deleteRange(DeleteRangeRequest(key: Array(key.utf8), rangeEnd: Array(end.utf8)))
        }
        var requests = (0..<12).map { put($0 % 5, "value-\($0)") }
        requests += [delete("key/1", ""), delete("key/0", "key/3")]
        requests += (0..<10).map { put($0 % 2, "later-\($0)") }
        for request in requests { _ = try self.simulation.call(1, request) }
    }

    private func compact(_ revisions: [Int64]) throws {
        for revision in revisions {
            _ = try self.simulation.call(1, .compact(.init(revision: revision, physical: true)))
        }
    }

    /// The hash and the compact revision; nil when the revision is refused as compacted.
    private func hash(_ revision: Int64) throws -> [Int64]? {
        let outcome = try self.simulation.call(1, .hashKV(HashKVRequest(revision: revision)))
        if outcome == .failed(.compacted) { return nil }
        guard case .message(let bytes) = outcome else { throw Simulation.Refusal(outcome: outcome) }
        let answer = try HashKVResponse(decoding: bytes)
        return [Int64(answer.hash), answer.compactRevision]
    }

    @Test func `the last ten compactions answer with the hash that they stored`() throws {
        try self.compact([9, 14, 15, 17])
        #expect(try self.hash(9) == [2_525_138_793, -1])
        #expect(try self.hash(14) == [695_119_494, 9])
        #expect(try self.hash(15) == [2_725_015_460, 14])
        #expect(try self.hash(16) == nil)
        #expect(try self.hash(17) == [2_344_978_226, 15])
        #expect(try self.hash(18) == [2_660_459_071, 17])
        try self.compact(Array(19...25))
        #expect(try self.hash(9) == nil)
        #expect(try self.hash(14) == [695_119_494, 9])
        #expect(try self.hash(25) == [3_112_493_390, 24])
        #expect(try self.hash(0) == [3_112_493_390, 25])
    }

    @Test func `of two overlapping compactions only the first stores its hash`() throws {
        self.simulation.ask(1, .compact(CompactionRequest(revision: 9))) { _ in }
        try self.compact([14])
        #expect(try self.hash(9) == [2_525_138_793, -1])
        #expect(try self.hash(14)?.last == 14)
        try self.compact([15])
        #expect(try self.hash(15) == [2_725_015_460, 14])
    }
}
