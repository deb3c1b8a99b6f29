import CLMDB
import MVCC

/// Looks up committed rows of one bucket, within one use of a read transaction.
struct RowFinder: ~Copyable {
    private let cursor: OpaquePointer
    private let bucket: Bucket
    private let format: RowFormat
    private var log: ValueLogReader
    /// The next revision is often in the same block as the last one.
    private var lastBlock: RevisionBlock?

    init(_ cursor: OpaquePointer, _ bucket: Bucket, in environment: LMDBEnvironment) {
        self.cursor = cursor
        self.bucket = bucket
        self.format = environment.format
        self.log = ValueLogReader(beside: cursor)
    }

    /// Calls `body` with the verified value of a row; false if there is no such row.
    mutating func read(_ key: Span<UInt8>, _ body: (Span<UInt8>) -> Void) -> Bool {
        guard self.format.hasBlocks(in: self.bucket) else {
            guard let value = self.record(of: key) else { return false }
            body(value.span)
            return true
        }
        guard let record = self.lastBlock?.record(of: key) ?? self.revisionRecord(of: key) else {
            return false
        }
        let value = ValuePointer(record).map { self.log.row(at: $0) } ?? record
        body(value.span)
        return true
    }

    /// Copies a verified row from a block; false unless there is one of the buffer's length.
    mutating func copyRevision(_ key: Span<UInt8>, into row: UnsafeMutableRawBufferPointer) -> Bool
    {
        guard let record = self.lastBlock?.record(of: key) ?? self.revisionRecord(of: key) else {
            return false
        }
        let pointer = ValuePointer(record)
        guard row.count == pointer?.rowBytes ?? record.count else { return false }
        if let pointer {
            self.log.copyRow(at: pointer, into: row)
        } else {
            row.copyMemory(from: UnsafeRawBufferPointer(record))
        }
        return true
    }

    private func record(of name: Span<UInt8>) -> UnsafeBufferPointer<UInt8>? {
        RowKey.with(self.bucket, name) { sought in
            var (key, record) = (sought, MDB_val())
            let code = mdb_cursor_get(self.cursor, &key, &record, MDB_SET_KEY)
            guard code == 0 || code == MDB_NOTFOUND else { ReadTransaction.fail(code) }
            if code == 0 { return self.format.value(of: record, key: key) }
            self.format.verifyAbsence(of: sought, self.cursor)
            return nil
        }
    }

    private mutating func revisionRecord(of name: Span<UInt8>) -> UnsafeBufferPointer<UInt8>? {
        RowKey.with(.key, name) { sought in
            var (key, block) = (sought, MDB_val())
            let code = mdb_cursor_get(self.cursor, &key, &block, MDB_SET_RANGE)
            guard code == 0 || code == MDB_NOTFOUND else { ReadTransaction.fail(code) }
            if code == 0 {
                self.lastBlock = RevisionBlock(self.format.unverifiedValue(of: block))
                if let record = self.lastBlock?.record(of: name) { return record }
            }
            // The row is absent, unless damage has hidden it.
            key = sought
            guard self.format.seek(self.cursor, &key, &block) == 0 else { return nil }
            var verified = RevisionBlock(self.format.value(of: block, key: key))
            // A damaged branch has led the first search to another leaf.
            if verified.record(of: name) != nil { stopMember(RowFormat.disorder) }
            return nil
        }
    }
}
