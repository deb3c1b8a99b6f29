import Backends
import Basics
import EtcdAPI
import MVCC
import Platform
import TestSupport
import Testing

extension LMDBStore {
    /// Puts a key whose value has so many bytes, and returns the row.
    @discardableResult
    mutating func put(revision: Int64, bytes: Int) -> KeyValue {
        let row = KeyValue(
            key: Array("key\(revision)".utf8),
            createRevision: revision,
            modRevision: revision,
            version: 1,
            value: [UInt8](repeating: 0x76, count: bytes),
            lease: 7
        )
        self.store.put(.key, RevisionKey.encode(Revision(revision)), row.encode())
        return row
    }
}

@Suite struct LargeRowTests {
    @Test func `summaries follow their rows through puts and deletions`() throws {
        var (store, random) = (try LMDBStore(), SeededRandom(seed: 1))
        var rows: [KeyValue] = []
        func delete(at place: Int) {
            store.store.delete(
                .key,
                RevisionKey.encode(Revision(rows.remove(at: place).modRevision))
            )
        }
        for revision in 2...3_000 as ClosedRange<Int64> {
            rows.append(
                store.put(revision: revision, bytes: [9, 1_500, 2_001, 9_000][random.below(4)])
            )
            if random.chance(0.4) { delete(at: random.below(rows.count)) }
            guard revision % 200 == 0 else { continue }
            store.seal()
            try store.commit()
        }
        var rest = rows[...]
        let start: [UInt8] = []
        store.store.scanRevisions(from: start.span) { _, row, bytes in
            var expected = rest.popFirst()
            #expect(expected?.encode().count == bytes)
            if bytes > 2_000 { expected?.value = [] }
            let found = try? KeyValue(decoding: row)
            #expect(found == expected)
            return true
        }
        #expect(rest.isEmpty)
        while !rows.isEmpty { delete(at: 0) }
        store.seal()
        try store.commit()
        #expect(store.database.sizeInUse < 50_000)
    }

    /// `a` and `b` were put with summaries; d7cf727 then deleted `b`, put `c` and compacted.
    @Test func `a stored file with a summary, an orphan and a row without one is read`()
        async throws
    {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/db"
        let sample = "\(BuiltTool.repository())/Tests/Store/Samples/format-2.db"
        try Files.writeAtomically(Files.read(sample), to: path)
        let store = try LMDBBackend(try LMDBDatabase.open(path, skipsLargeRows: true))
        var rows: [KeyValue] = []
        let start: [UInt8] = []
        store.scanRevisions(from: start.span) { _, row, _ in
            if let found = try? KeyValue(decoding: row) { rows.append(found) }
            return true
        }
        #expect(rows.flatMap(\.key) == Array("ac".utf8))
        // The row before the orphan is read too.
        #expect(rows.map(\.value.count) == [3_000, 3_000])

        // The key of `a` becomes that of the orphan.
        var bytes = try Files.read(sample)
        for range in bytes.ranges(of: [UInt8(ascii: "k")] + RevisionKey.encode(Revision(2))) {
            bytes[range.lowerBound + 8] ^= 1
        }
        try Files.writeAtomically(bytes, to: "\(path).damaged")
        await #expect(processExitsWith: .exitCode(1)) { [path = path as String] in
            _ = try Keyspace(
                checking: LMDBBackend(LMDBDatabase.open("\(path).damaged", skipsLargeRows: true))
            )
        }
        withExtendedLifetime(directory) {}
    }

    enum Use: String, CaseIterable, Codable {
        case read, scrub, scrubHead, index, delete
    }

    @Test(arguments: Use.allCases)
    func `damage that opening skips stops the member when it matters`(use: Use) async throws {
        var store = try LMDBStore()
        // The last row is beyond the first step of a scrub.
        for revision in 2...4 as ClosedRange<Int64> {
            store.put(revision: revision, bytes: 600_000)
        }
        let row = store.put(revision: 8, bytes: 5_000).encode()
        store.seal()
        try store.commit()
        var bytes = try Files.read(store.path)
        let key = [UInt8(ascii: "k")] + RevisionKey.encode(Revision(8))
        let pages = stride(from: 0, to: bytes.count, by: 4_096)
        let head = try #require(pages.first { bytes[($0 + 16)...].starts(with: row) })
        switch use {
        case .read, .scrub: bytes[head + 1_000] ^= 1
        case .index: bytes[try #require(bytes.firstRange(of: key)).upperBound - 1] ^= 1
        case .delete, .scrubHead: bytes[head + 12] ^= 1
        }
        let path = "\(store.path).damaged"
        try Files.writeAtomically(bytes, to: path)
        #expect(throws: LMDBError.self) { try LMDBDatabase.open(path) }
        let result = await #expect(
            processExitsWith: .exitCode(1),
            observing: [\.standardErrorContent]
        ) {
            [path = path as String, use = use as LargeRowTests.Use] in
            let database = try LMDBDatabase.open(path, skipsLargeRows: true)
            var store = try LMDBBackend(database)
            switch use {
            case .read: _ = store.get(.key, RevisionKey.encode(Revision(8)))
            case .scrub, .scrubHead: try database.scrub {}
            case .index: _ = try Keyspace(checking: store)
            case .delete:
                store.delete(.key, RevisionKey.encode(Revision(8)))
                try database.commit(store.seal())
            }
        }
        let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
        #expect(errors.contains("is damaged"))
        if use != .index {
            let rows = try LMDBBackend(try LMDBDatabase.open(path, skipsLargeRows: true))
            #expect(try Keyspace(checking: rows).keyCount == 4)
        }
        withExtendedLifetime(store) {}
    }
}
