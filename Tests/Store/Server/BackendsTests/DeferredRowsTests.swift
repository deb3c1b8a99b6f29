import Backends
import Basics
import EtcdAPI
import MVCC
import Testing

/// Rows that a response leaves out, and that are fetched after the database has changed.
@Suite struct DeferredRowsTests {
    typealias Chunk = (written: [UInt8], rows: DeferredRows?)

    private static let all = RangeRequest(key: [0], rangeEnd: [0])

    private var subject: LMDBStore
    private let keyspace: Keyspace<LMDBBackend>
    private var random = SeededRandom(seed: 1)

    init() throws {
        var options = LMDBOptions()
        options.mapBytes = 16 << 20
        self.subject = try LMDBStore(options)
        self.keyspace = Keyspace(self.subject.store)
        try self.put(400)
        try self.commit()
    }

    /// Values in revision blocks and in the value log, in an order that is not that of their keys.
    private mutating func put(_ count: Int, bytes: Int? = nil) throws {
        var response = WireWriter()
        for _ in 0..<count {
            let length = bytes ?? self.random.below(self.random.chance(0.5) ? 300 : 9_000)
            let value = [UInt8](repeating: UInt8(self.random.below(256)), count: length)
            let request = PutRequest(key: [1, UInt8(self.random.below(200))], value: value)
            try self.keyspace.put(request, header: ResponseHeader(), into: &response)
        }
    }

    private mutating func commit() throws {
        self.subject.seal()
        try self.subject.commit()
    }

    private func whole(_ request: RangeRequest) throws -> [UInt8] {
        var writer = WireWriter()
        try self.keyspace.range(request, header: ResponseHeader(), into: &writer)
        return writer.bytes
    }

    private func chunks(_ request: RangeRequest, bytesMax: Int = .max) throws -> [Chunk] {
        let limit = RangeLimit(keys: 1_000, bytes: bytesMax)
        var writer = WireWriter()
        let (long, rows) = try self.keyspace.deferringRows(of: &writer) {
            try self.keyspace.range(request, header: ResponseHeader(), limit: limit, into: &$0)
        }
        var chunks: [Chunk] = [(writer.bytes, rows)]
        guard var range = long else { return chunks }
        while true {
            let start = writer.bytes.count
            let (isLast, rows) = self.keyspace.deferringRows(of: &writer) {
                self.keyspace.rangeStep(&range, limit: limit, into: &$0)
            }
            chunks.append((Array(writer.bytes[start...]), rows))
            if isLast { return chunks }
        }
    }

    static func fetch(_ chunk: Chunk) -> [UInt8] {
        guard let rows = chunk.rows else { return chunk.written }
        var response = [UInt8](repeating: 0, count: chunk.written.count + rows.byteCount)
        chunk.written.withUnsafeBytes { written in
            response.withUnsafeMutableBytes { rows.complete(written, into: $0) }
        }
        return response
    }

    @Test(
        arguments: [
            Self.all, RangeRequest(key: [0], rangeEnd: [0], limit: 100, revision: 390),
            RangeRequest(key: [0], rangeEnd: [0], sortOrder: .descend, sortTarget: .mod),
        ],
        [60_000, Int.max]
    )
    mutating func `outlast a compaction, a defragmentation and a snapshot`(
        request: RangeRequest,
        bytesMax: Int
    ) throws {
        try self.put(10)
        self.subject.seal()
        try self.put(10)
        let expected = try self.whole(request)
        let chunks = try self.chunks(request, bytesMax: bytesMax)
        #expect(chunks.compactMap(\.rows?.byteCount).reduce(0, +) > expected.count / 4)

        try self.subject.commit()
        try self.put(1_000, bytes: 1)
        try self.keyspace.compact(self.keyspace.currentRevision)
        while !self.keyspace.compactStep(limit: 200) { try self.commit() }
        try self.commit()
        try self.subject.database.defragment()
        let build = try LMDBBuild(beside: self.subject.path, self.subject.options)
        try build.finish()
        try self.subject.install(build)

        let fetched = chunks.map(Self.fetch)
        let isSame = fetched.flatMap(\.self) == expected
        #expect(isSame)
        #expect(fetched.allSatisfy { $0.count - 10_000 < bytesMax })
    }

    @Test mutating func `are read at once while the map waits to grow`() throws {
        let expected = try self.whole(Self.all)
        var held = try self.chunks(Self.all)
        try self.put(20, bytes: 1_000_000)
        #expect(throws: LMDBError.self) { try self.commit() }
        #expect(try self.chunks(Self.all)[0].rows == nil)
        let isSame = Self.fetch(held.removeLast()) == expected
        #expect(isSame)
        try self.subject.commit()
        #expect(try self.chunks(Self.all)[0].rows != nil)
    }

    @Test func `leave reader slots to a snapshot`() throws {
        let page = RangeRequest(key: [0], rangeEnd: [0], limit: 20)
        let chunks = try (0..<600).flatMap { _ in try self.chunks(page) }
        try self.subject.database.snapshot().end()
        #expect(chunks.first?.rows != nil && chunks.last?.rows == nil)
    }
}
