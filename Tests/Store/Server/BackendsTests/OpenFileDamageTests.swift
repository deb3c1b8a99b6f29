import Backends
import Basics
import EtcdAPI
import Glibc
import MVCC
import Platform
import TestSupport
import Testing

/// Damage that occurs after the checks of a start must stop the member, and not make rows absent.
@Suite struct OpenFileDamageTests {
    enum Use: Codable {
        case read, readMany, scan, index, delete, defragment, snapshot, watch, range
    }

    /// Each block has eight rows, so the blocks' keys are the revisions 9, 17, 25 and so on.
    ///
    /// The offsets are those of the bucket's mark and of the revision; nil damages the page's count of blocks.
    @Test(
        arguments: [
            (9, 0, .defragment), (25, 0, .scan), (25, 0, .index), (17, 0, .read), (17, 0, .delete),
            (17, 8, .read), (17, nil, .defragment), (17, nil, .scan),
        ] as [(Int64, Int?, Use)]
    )
    func `a damaged leaf stops the member`(revision: Int64, offset: Int?, use: Use) async throws {
        let bytes = try self.file(lastRevision: 41)
        let key = try #require(
            bytes.firstRange(of: [UInt8(ascii: "k")] + RevisionKey.encode(Revision(revision)))
        ).lowerBound
        let place = offset.map { key + $0 } ?? key / 4_096 * 4_096 + 12
        let byte = offset == nil ? bytes[place] - 2 : bytes[place] ^ 1
        try await self.expectStop(bytes, place, byte, use, RevisionKey.encode(Revision(17)))
    }

    /// The offsets are those of the block's count of rows, of the first row's end, its key and its value.
    @Test(arguments: [0, 2, 27, 100], [Use.read, .scan, .delete])
    func `a damaged block stops the member`(offset: Int, use: Use) async throws {
        let bytes = try self.file(lastRevision: 41)
        let key = RevisionKey.encode(Revision(10))
        let place = try #require(bytes.firstRange(of: key)).lowerBound / 4_096 * 4_096 + 16 + offset
        try await self.expectStop(bytes, place, bytes[place] ^ 1, use, key)
    }

    @Test(arguments: [Use.read, .readMany, .delete, .snapshot])
    func `a damaged branch stops the member`(use: Use) async throws {
        let bytes = try self.file(lastRevision: 4_000)
        let page = try self.branch(of: bytes)
        // The separator of the third leaf grows, so a search for that leaf's second key ends in the second leaf.
        let key = page + Int(bytes[page + 20]) + Int(bytes[page + 21]) << 8 + 9
        let separator = Array(bytes[key...key + 16])
        let first = RevisionKey.decode(separator.span).revision.main
        let second = RevisionKey.encode(Revision(first + 8))
        try await self.expectStop(bytes, key + 7, UInt8(truncatingIfNeeded: first + 9), use, second)
    }

    @Test(arguments: [Use.watch, .range])
    func `a branch that has lost a child stops the member`(use: Use) async throws {
        let bytes = try self.file(lastRevision: 4_000)
        let count = try self.branch(of: bytes) + 12
        try await self.expectStop(bytes, count, bytes[count] - 2, use, [])
    }

    @Test func `a damaged page count stops the member before it counts against the quota`()
        async throws
    {
        let bytes = try self.file(lastRevision: 41)
        let place = self.newestMetaPage(of: bytes) + 137
        let key = RevisionKey.encode(Revision(17))
        try await self.expectStop(bytes, place, bytes[place] ^ 128, .delete, key)
    }

    @Test func `a damaged page count is refused although the file has grown to match it`() throws {
        var bytes = try self.file(lastRevision: 41)
        bytes[self.newestMetaPage(of: bytes) + 137] += 1
        bytes += [UInt8](repeating: 0, count: 256 * 4_096)
        let directory = try TemporaryDirectory()
        try Files.writeAtomically(bytes, to: "\(directory.path)/db")
        let error = #expect(throws: LMDBError.self) {
            try LMDBDatabase.open("\(directory.path)/db")
        }
        #expect(error?.kind == .damaged)
    }

    private func newestMetaPage(of file: [UInt8]) -> Int {
        file[144] >= file[4_096 + 144] ? 0 : 4_096
    }

    private func branch(of file: [UInt8]) throws -> Int {
        try #require(stride(from: 8_192, to: file.count, by: 4_096).first { file[$0 + 10] == 1 })
    }

    private func file(lastRevision: Int64) throws -> [UInt8] {
        var store = try LMDBStore()
        for revision in 2...lastRevision { store.put(revision: revision, bytes: 450) }
        store.seal()
        try store.commit()
        return try withExtendedLifetime(store) { try Files.read(store.path) }
    }

    private func expectStop(
        _ file: [UInt8],
        _ place: Int,
        _ byte: UInt8,
        _ use: Use,
        _ key: [UInt8]
    ) async throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/db"
        try Files.writeAtomically(file, to: path)
        let result = await #expect(
            processExitsWith: .exitCode(1),
            observing: [\.standardErrorContent]
        ) {
            [
                path = path as String, place = place as Int, byte = byte as UInt8,
                use = use as OpenFileDamageTests.Use, key = key as [UInt8]
            ] in
            let database = try LMDBDatabase.open(path)
            var rows = try LMDBBackend(database)
            let keyspace = try Keyspace(checking: rows)
            pwrite(open(path, O_WRONLY), [byte], 1, place)
            let empty: [UInt8] = []
            switch use {
            case .read: _ = rows.get(.key, key)
            case .readMany: _ = rows.read(.key, keys: key.span, keyBytes: key.count) { _ in }
            case .scan: rows.scan(.key, from: empty.span) { _, _ in true }
            case .index:
                rows.scanRevisions(from: empty.span, releasesPages: true) { _, _, _ in true }
            case .delete:
                rows.delete(.key, key)
                try database.commit(rows.seal())
            case .defragment: try database.defragment()
            case .snapshot: _ = try database.snapshot()
            case .watch:
                keyspace.watch(1, WatchCreateRequest(key: [0], rangeEnd: [0], startRevision: 1))
                while keyspace.watchStep() {}
            case .range:
                var writer = WireWriter()
                try keyspace.range(
                    RangeRequest(key: [0], rangeEnd: [0]),
                    header: ResponseHeader(),
                    into: &writer
                )
            }
        }
        let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
        #expect(errors.contains("is damaged"))
        withExtendedLifetime(directory) {}
    }
}
