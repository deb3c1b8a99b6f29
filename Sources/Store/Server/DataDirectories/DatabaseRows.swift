import Backends
import Basics
import Bolt
import MVCC
import Platform
import StoreBasics

/// The rows in a database file of either store, which no member uses meanwhile.
///
/// Changes are few and stay in memory; the file is never written. A backend's calls cannot fail, so that
/// rows simply end where the file is damaged: `confirm` tells.
final class DatabaseRows: Backend {
    typealias Change = (key: [UInt8], value: [UInt8]?)

    private enum Source {
        case etcd(BoltReader<DatabaseFileSource>)
        case ternd(LMDBDatabase, LMDBBackend)
    }

    /// Where a scan of etcd's file was stopped: its reader cannot seek, and long walks come in pieces.
    private struct Bookmark {
        let name: [UInt8]
        var key: [UInt8] = []
        var value: [UInt8] = []
        var rest: BoltRows<DatabaseFileSource>
    }

    let path: String
    private let source: Source
    /// LMDB's file of readers, where it was made for this look alone.
    private let litter: String?
    private var bookmark: Bookmark?
    private var failure: BoltError?
    /// By the name of their bucket, in ascending order; nil deletes.
    private(set) var changes: [[UInt8]: [Change]] = [:]

    /// Opens a file; with `isShared` others that only read may have it, too.
    init(_ path: String, isShared: Bool = true) throws {
        self.path = path
        guard Files.exists(path) else { throw DataError("stat \(path): no such file or directory") }
        guard Files.isFile(path) else { throw DataError("\(path) is not a regular file") }
        let inUse = DataError("\(path) is in use by another process; stop that process first")
        do {
            if try BackendKind(ofDatabase: path) == .ternd {
                let hadReaders = Files.exists("\(path)-lock")
                let database = try LMDBDatabase.open(inspected: path)
                self.source = .ternd(database, try LMDBBackend(database))
                self.litter = hadReaders ? nil : "\(path)-lock"
                return
            }
        } catch let error as LMDBError where error.kind == .inUse {
            throw inUse
        } catch let error as LMDBError where error.kind == .damaged {
            throw DataError(damage: "\(error)", in: path)
        } catch let error as LMDBError where error.kind == .notADatabase {
            // Its first page may be damaged, and etcd's reader knows of the second.
        }
        self.litter = nil
        do {
            let file = try DatabaseFileSource(path)
            guard file.lock(isShared: isShared) else { throw inUse }
            self.source = .etcd(try BoltReader(file))
        } catch let error as BoltError {
            throw DataError(error, in: path)
        }
    }

    deinit {
        if let litter = self.litter { try? Files.remove(litter) }
    }

    /// The database, if it is `ternd`'s.
    var database: LMDBDatabase? {
        if case .ternd(let database, _) = self.source { database } else { nil }
    }

    /// The file, if it is in etcd's format and etcd has never written to it.
    var untouchedFile: DatabaseFileSource? {
        if case .etcd(let reader) = self.source, !reader.hasCommits { reader.source } else { nil }
    }

    /// The size of the database, without what its file has behind it.
    var bytes: Int {
        switch self.source {
        case .etcd(let reader): reader.fileBytes
        case .ternd(let database, _): database.sizeOnDisk
        }
    }

    /// The buckets that the file has, in ascending order.
    var names: [[UInt8]] {
        guard case .etcd(let reader) = self.source else {
            return Bucket.allCases.map(\.bytes).sorted(by: ByteOrder.precedes)
        }
        return reader.buckets.map(\.name)
    }

    /// Throws when rows that were read so far were not all.
    func confirm() throws(DataError) {
        if let failure = self.failure { throw DataError(failure, in: self.path) }
    }

    /// Calls `body` with every row of a bucket.
    func walk(_ name: [UInt8], _ body: (Span<UInt8>, Span<UInt8>) throws -> Void) throws {
        var thrown: (any Error)?
        self.scan(name, from: [UInt8]().span) { key, value in
            do { try body(key, value) } catch { thrown = error }
            return thrown == nil
        }
        if let thrown { throw thrown }
        try self.confirm()
    }

    func put(_ bucket: Bucket, _ key: Span<UInt8>, _ value: Span<UInt8>) {
        self.change(bucket, (key.array, value.array))
    }

    func delete(_ bucket: Bucket, _ key: Span<UInt8>) {
        self.change(bucket, (key.array, nil))
    }

    func read(_ bucket: Bucket, _ key: Span<UInt8>, _ body: (Span<UInt8>) -> Void) -> Bool {
        var isThere = false
        self.scan(bucket, from: key) { found, value in
            isThere = ByteOrder.compare(found, key) == 0
            if isThere { body(value) }
            return false
        }
        return isThere
    }

    func scan(
        _ bucket: Bucket,
        from start: Span<UInt8>,
        _ body: (_ key: Span<UInt8>, _ value: Span<UInt8>) -> Bool
    ) {
        self.scan(bucket.bytes, from: start, body)
    }

    private func change(_ bucket: Bucket, _ change: Change) {
        var changes = self.changes[bucket.bytes, default: []].filter { $0.key != change.key }
        changes.append(change)
        self.changes[bucket.bytes] = changes.sorted { ByteOrder.precedes($0.key, $1.key) }
    }

    private func scan(
        _ name: [UInt8],
        from start: Span<UInt8>,
        _ body: (Span<UInt8>, Span<UInt8>) -> Bool
    ) {
        let first = start.array
        var due = self.changes[name, default: []].drop { ByteOrder.precedes($0.key, first) }
        var goesOn = true
        self.scanFile(name, from: start) { key, value in
            while let change = due.first {
                let order = ByteOrder.compare(change.key.span, key)
                guard order <= 0 else { break }
                due.removeFirst()
                if let changed = change.value { goesOn = body(change.key.span, changed.span) }
                if order == 0 || !goesOn { return goesOn }
            }
            goesOn = body(key, value)
            return goesOn
        }
        for change in due where goesOn {
            if let changed = change.value { goesOn = body(change.key.span, changed.span) }
        }
    }

    private func scanFile(
        _ name: [UInt8],
        from start: Span<UInt8>,
        _ body: (Span<UInt8>, Span<UInt8>) -> Bool
    ) {
        switch self.source {
        case .ternd(_, let backend):
            if let bucket = Bucket(bytes: name) { backend.scan(bucket, from: start, body) }
        case .etcd(let reader):
            guard let bucket = reader.bucket(name) else { return }
            var place = Bookmark(name: name, rest: reader.rows(of: bucket))
            if let left = self.bookmark, left.name == name, left.key == start.array {
                guard body(left.key.span, left.value.span) else { return }
                place.rest = left.rest
            }
            self.scan(on: place, from: start, body)
        }
    }

    private func scan(
        on place: Bookmark,
        from start: Span<UInt8>,
        _ body: (Span<UInt8>, Span<UInt8>) -> Bool
    ) {
        var rest = place.rest
        var last: (key: [UInt8], value: [UInt8])?
        do throws(BoltError) {
            while last == nil {
                let isRow = try rest.next { key, value in
                    guard ByteOrder.compare(key, start) >= 0, !body(key, value) else { return }
                    last = (key.array, value.array)
                }
                guard isRow else { return }
            }
        } catch {
            self.failure = self.failure ?? error
        }
        self.bookmark = last.map {
            Bookmark(name: place.name, key: $0.key, value: $0.value, rest: rest)
        }
    }
}

extension Bucket {
    /// Its name as etcd's file has it.
    var bytes: [UInt8] { Array(self.name.utf8) }

    init?(bytes: [UInt8]) {
        guard let bucket = Self.allCases.first(where: { $0.bytes == bytes }) else { return nil }
        self = bucket
    }
}

extension Span<UInt8> {
    var array: [UInt8] { self.withUnsafeBufferPointer { Array($0) } }
}
