import Basics
import StoreBasics

/// What makes a row one that no keyspace has written.
public struct RowFault: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
}

/// A row of the bucket `key`, read where it lies.
///
/// Whatever later goes through the rows, or counts on from them, trusts what is checked here.
struct StoredRow {
    let revision: Revision
    let isDeletion: Bool
    /// Where the key is that the row is about.
    private(set) var key = 0..<0
    private(set) var created: Int64 = 0
    private(set) var version: Int64 = 0
    private(set) var lease: Int64 = 0

    /// Further no store counts; from here on it could not.
    static let revisionMax = Int64(1) << 62

    init(_ key: Span<UInt8>, _ value: Span<UInt8>) throws(RowFault) {
        guard let (revision, isDeletion) = RevisionKey.parse(key) else {
            throw RowFault("a key of \(key.count) bytes is not a valid revision")
        }
        guard revision.main > 0, revision.main <= Self.revisionMax,
            (0...Int64(Int32.max)).contains(revision.sub)
        else { throw RowFault("revision \(revision.main).\(revision.sub) is out of range") }
        self.revision = revision
        self.isDeletion = isDeletion
        // By such a row etcd raises the revision of a backup that it restores (`--bump-revision`).
        if value.isEmpty { return }
        let modified: Int64
        do throws(WireError) {
            modified = try self.read(value)
        } catch {
            throw RowFault(
                "the record of revision \(revision.main) is not a valid KeyValue: \(error)"
            )
        }
        guard !isDeletion else { return }
        // Both say the same in every database; a difference means damage to one of them.
        guard modified == revision.main else {
            throw RowFault(
                "the record of revision \(revision.main) has modification revision \(modified)"
            )
        }
        // The index counts on from both.
        guard self.created > 0, self.created <= modified, self.version > 0, self.version <= modified
        else {
            throw RowFault(
                "the record of revision \(revision.main) has inconsistent version "
                    + "\(self.version) and creation revision \(self.created)"
            )
        }
    }

    /// Takes in a KeyValue, and returns the revision that it says it is of.
    private mutating func read(_ value: Span<UInt8>) throws(WireError) -> Int64 {
        var modified: Int64 = 0
        var cursor = WireCursor(value)
        while let tag = try cursor.nextTag(value) {
            switch tag.number {
            case 1: self.key = try cursor.lengthDelimited(value, tag)
            case 2: self.created = try cursor.int64(value, tag)
            case 3: modified = try cursor.int64(value, tag)
            case 4: self.version = try cursor.int64(value, tag)
            case 5: _ = try cursor.lengthDelimited(value, tag)
            case 6: self.lease = try cursor.int64(value, tag)
            default: try cursor.skip(value, tag)
            }
        }
        return modified
    }
}

extension Bucket {
    /// Looks at a row that comes from outside, and refuses one that a keyspace would stop at.
    public func check(_ key: Span<UInt8>, _ value: Span<UInt8>) throws(RowFault) {
        switch self {
        case .key: _ = try StoredRow(key, value)
        case .lease: _ = try LeaseRow(stored: value)
        case .meta:
            let isOfCompaction =
                ByteOrder.compare(key, CompactionRows.scheduledKey.span) == 0
                || ByteOrder.compare(key, CompactionRows.finishedKey.span) == 0
            if isOfCompaction { _ = try CompactionRows.revision(value) }
        default: break
        }
    }
}
