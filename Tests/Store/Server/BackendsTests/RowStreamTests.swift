import Backends
import EtcdAPI
import MVCC
import Testing

@Suite struct RowStreamTests {
    private func stream(of store: inout LMDBStore, pieceBytes: Int) throws -> [UInt8] {
        store.seal()
        try store.commit()
        let stream = RowStream(try store.database.snapshot())
        var bytes: [UInt8] = []
        while let piece = try stream.next(pieceBytes) { bytes += piece }
        return bytes
    }

    private func build(
        _ bytes: [UInt8],
        pieceBytes: Int,
        beside store: LMDBStore
    ) throws -> LMDBBuild {
        var rows = RowStreamImport(into: try LMDBBuild(beside: store.path, store.options))
        for start in stride(from: 0, to: bytes.count, by: pieceBytes) {
            try rows.take(bytes.span.extracting(start..<min(bytes.count, start + pieceBytes)))
        }
        return try rows.finish()
    }

    @Test(arguments: [1, 1_000, 1 << 20])
    func `all rows arrive, however the stream is cut`(pieceBytes: Int) throws {
        var store = try LMDBStore()
        for revision in 2...9 { store.put(revision: Int64(revision), bytes: 500 * revision) }
        store.store.put(.authUsers, [1], [])
        let bytes = try self.stream(of: &store, pieceBytes: pieceBytes)
        let received = try LMDBBackend(try self.build(bytes, pieceBytes: pieceBytes, beside: store))
        for bucket in Bucket.allCases { #expect(received.rows(bucket) == store.store.rows(bucket)) }
    }

    @Test func `the format is stable, and any change to a stream is refused`() throws {
        var store = try LMDBStore()
        store.store.put(.alarm, [1], [2, 3, 4])
        let bytes = try self.stream(of: &store, pieceBytes: 100)
        let row: [UInt8] = [3, 1, 1, 0, 3, 0, 0, 0, 1, 2, 3, 4]
        let end: [UInt8] = [255, 255, 0, 0, 243, 241, 98, 109]
        #expect(bytes == Array("ternrow2".utf8) + row + end)
        var (rows, tooLong) = (
            RowStreamImport(into: try LMDBBuild(beside: store.path, store.options)), bytes
        )
        tooLong[15] ^= 0x40
        #expect(throws: SnapshotImportError.self) { try rows.take(tooLong.span) }
        var variants = [bytes + [0]]
        for place in bytes.indices {
            var flipped = bytes
            flipped[place] ^= 1
            variants += [flipped, Array(bytes[..<place])]
        }
        for variant in variants {
            #expect(throws: SnapshotImportError.self) {
                try self.build(variant, pieceBytes: 5, beside: store)
            }
        }
    }
}
