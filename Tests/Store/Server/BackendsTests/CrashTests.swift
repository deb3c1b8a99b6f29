import Backends
import EtcdAPI
import Basics
import Dispatch
import Glibc
import MVCC
import Platform
import TestSupport
import Testing

private func revision(_ main: Int) -> [UInt8] { RevisionKey.encode(Revision(Int64(main))) }

private let index = Array("consistent_index".utf8)

/// One batch of the writer below: rows of its own, and its number in `meta`.
private func write(_ number: Int, into store: inout LMDBBackend) {
    for row in 0..<50 {
        store.put(
            .key,
            revision(number * 50 + row),
            [UInt8](repeating: UInt8(number & 255), count: 200)
        )
    }
    if number > 10 {
        for row in 0..<40 { store.delete(.key, revision((number - 10) * 50 + row)) }
    }
    store.put(.meta, index, Array("\(number)".utf8))
}

/// The number of the last batch, when the rows are exactly what batches up to that one leave.
private func lastBatch(_ store: LMDBBackend) -> Int? {
    guard let text = store.get(.meta, index) else { return store.rows(.key).isEmpty ? 0 : nil }
    guard let last = Int(String(decoding: text, as: UTF8.self)) else { return nil }
    var expected: [Row] = []
    for number in 1...last {
        let first = number <= last - 10 ? 40 : 0
        for row in first..<50 {
            expected.append(
                Row(
                    key: revision(number * 50 + row),
                    value: [UInt8](repeating: UInt8(number & 255), count: 200)
                )
            )
        }
    }
    return store.rows(.key) == expected ? last : nil
}

@Suite struct `A process that is killed while it writes` {
    @Test(arguments: 1...8)
    func `leaves the rows of whole batches, every acknowledged one among them`(
        seed: Int
    ) async throws {
        let root = try TemporaryDirectory()
        let path = root.path
        await #expect(processExitsWith: .signal(SIGKILL)) {
            [path = path as String, seed = seed as Int] in
            let database = try LMDBDatabase.open("\(path)/db")
            var store = try LMDBBackend(database)
            let acknowledged = open("\(path)/acknowledged", O_WRONLY | O_CREAT, 0o600)
            var random = SeededRandom(seed: UInt64(seed))
            let delay = UInt32(20_000 + random.below(150_000))
            let me = getpid()
            for number in 1...1_000_000 {
                write(number, into: &store)
                try database.commit(store.seal())
                store.committed(UInt64(number))
                if number % 7 == 0 {
                    try database.defragment()
                    store.committed(database.committedNumber)
                }
                var value = number
                _ = pwrite(acknowledged, &value, 8, 0)
                guard number == 1 else { continue }
                DispatchQueue.global().async {
                    usleep(delay)
                    kill(me, SIGKILL)
                }
            }
        }
        let bytes = try Files.read("\(path)/acknowledged")
        let acknowledged = bytes.reversed().reduce(0) { $0 << 8 | Int($1) }
        let database = try LMDBDatabase.open("\(path)/db")
        let store = try LMDBBackend(database)
        let last = try #require(lastBatch(store))
        #expect(acknowledged > 0)
        #expect(last == acknowledged || last == acknowledged + 1)
        #expect(!(try Files.list(path)).contains { $0.contains(".tmp.") })
    }
}

@Suite struct `A database on a full disk` {
    @Test(.enabled(if: geteuid() == 0, "needs root"))
    func `commits nothing by halves and goes on when there is room again`() async throws {
        let root = try TemporaryDirectory()
        await #expect(processExitsWith: .success) { [path = root.path as String] in
            try SmallDisk.mount(at: path, bytes: 6 << 20)
            let database = try LMDBDatabase.open("\(path)/db")
            var store = try LMDBBackend(database)
            try Files.writeAtomically([UInt8](repeating: 1, count: 4 << 20), to: "\(path)/ballast")
            var refused: SealedBatch?
            var number = 0
            while refused == nil, number < 1_000 {
                number += 1
                write(number, into: &store)
                let batch = store.seal()
                do throws(LMDBError) {
                    try database.commit(batch)
                    store.committed(UInt64(number))
                } catch {
                    #expect(error.isRetriable && error.kind == .noSpace)
                    refused = batch
                }
            }
            let batch = try #require(refused)
            #expect(throws: LMDBError.self) { try database.commit(batch) }
            #expect(throws: LMDBError.self) { try database.defragment() }
            #expect(!(try Files.list(path)).contains { $0.contains(".tmp.") })
            // Reads of the owner go on, and those of others see nothing of the batch.
            #expect(lastBatch(store) == number)
            let snapshot = try database.snapshot()
            #expect(snapshot.value(.meta, index) == Array("\(number - 1)".utf8))
            snapshot.end()

            try Files.remove("\(path)/ballast")
            try database.commit(batch)
            store.committed(UInt64(number))
            write(number + 1, into: &store)
            try database.commit(store.seal())
            store.committed(UInt64(number + 1))
            #expect(lastBatch(store) == number + 1)
        }
    }

    /// LMDB takes no more transactions after that, of readers either.
    @Test func `is opened again when the room ends at a meta page`() async throws {
        let root = try TemporaryDirectory()
        await #expect(processExitsWith: .success) { [path = root.path as String] in
            let database = try LMDBDatabase.open("\(path)/db")
            var store = try LMDBBackend(database)
            for number in 1...3 {
                write(2 * number - 1, into: &store)
                try database.commit(store.seal())
                store.committed(UInt64(2 * number - 1))
                try fillMetaPages(of: "\(path)/db")
                write(2 * number, into: &store)
                let batch = store.seal()
                let error = #expect(throws: LMDBError.self) { try database.commit(batch) }
                #expect(error?.kind == .noSpace)
                // The owner reads what the file has and what it has not; others see only the former.
                #expect(lastBatch(store) == 2 * number)
                let snapshot = try database.snapshot()
                #expect(snapshot.value(.meta, index) == Array("\(2 * number - 1)".utf8))
                snapshot.end()
                try database.commit(batch)
                store.committed(UInt64(2 * number))
                #expect(lastBatch(store) == 2 * number)
            }
        }
    }

    @Test func `is opened again although a response has rows to fetch`() async throws {
        let root = try TemporaryDirectory()
        await #expect(processExitsWith: .success) { [path = root.path as String] in
            let database = try LMDBDatabase.open("\(path)/db")
            let keyspace = Keyspace(try LMDBBackend(database))
            var (ignored, whole, written) = (WireWriter(), WireWriter(), WireWriter())
            for key in UInt8(1)...4 {
                let put = PutRequest(key: [key], value: Array(repeating: key, count: 20_000))
                try keyspace.put(put, header: ResponseHeader(), into: &ignored)
                if key < 4 { try database.commit(keyspace.store.seal()) }
            }
            keyspace.store.committed(3)
            let all = RangeRequest(key: [0], rangeEnd: [0])
            try keyspace.range(all, header: ResponseHeader(), into: &whole)
            let (_, rows) = try keyspace.deferringRows(of: &written) {
                try keyspace.range(all, header: ResponseHeader(), into: &$0)
            }
            try fillMetaPages(of: "\(path)/db")
            let error = #expect(throws: LMDBError.self) {
                try database.commit(keyspace.store.seal())
            }
            #expect(error?.kind == .noSpace)
            #expect(rows != nil && DeferredRowsTests.fetch((written.bytes, rows)) == whole.bytes)
        }
    }

    /// Whoever reads one slowly, as a peer does that is behind, would hold up the owner.
    @Test func `takes snapshots away when it has to be opened again`() async throws {
        let root = try TemporaryDirectory()
        await #expect(processExitsWith: .success) { [path = root.path as String] in
            let database = try LMDBDatabase.open("\(path)/db")
            var store = try LMDBBackend(database)
            write(1, into: &store)
            try database.commit(store.seal())
            store.committed(1)
            let export = try SnapshotExport(try database.snapshot())
            #expect(try export.next(100) != nil)
            try fillMetaPages(of: "\(path)/db")
            write(2, into: &store)
            let batch = store.seal()
            let error = #expect(throws: LMDBError.self) { try database.commit(batch) }
            #expect(error?.kind == .noSpace)
            #expect(lastBatch(store) == 2)
            let lost = #expect(throws: LMDBError.self) { while try export.next(100) != nil {} }
            #expect(lost?.kind == .noSpace)
            try database.commit(batch)
            store.committed(2)
            let another = try SnapshotExport(try database.snapshot())
            while try another.next(100_000) != nil {}
        }
    }

    @Test func `ends the member when it cannot be opened again`() async throws {
        let root = try TemporaryDirectory()
        await #expect(processExitsWith: .exitCode(1)) { [path = root.path as String] in
            let database = try LMDBDatabase.open("\(path)/db")
            var store = try LMDBBackend(database)
            write(1, into: &store)
            try database.commit(store.seal())
            try fillMetaPages(of: "\(path)/db")
            write(2, into: &store)
            // Files that are open stay so, and no other can be opened.
            var limit = rlimit(rlim_cur: 0, rlim_max: 0)
            setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
            try database.commit(store.seal())
        }
    }
}

/// Has the meta pages of an open database go to a device that is always full, until it is opened again.
private func fillMetaPages(of path: String) throws {
    var database = stat()
    try #require(stat(path, &database) == 0)
    var count = 0
    for descriptor in try Files.list("/proc/self/fd").compactMap({ Int32($0) }) {
        var opened = stat()
        guard fstat(descriptor, &opened) == 0, opened.st_ino == database.st_ino,
            fcntl(descriptor, F_GETFL) & O_DSYNC != 0
        else { continue }
        let full = open("/dev/full", O_RDWR | O_CLOEXEC)
        try #require(full >= 0 && dup2(full, descriptor) == descriptor)
        close(full)
        count += 1
    }
    try #require(count == 1, "LMDB writes meta pages otherwise")
}
