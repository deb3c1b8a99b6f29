import Backends
import Bolt
package import V2

/// The part of a backup that holds the v2 store, written piece by piece.
///
///     | bbolt's pages | v2 section | SHA-256 of both |
///
///     0            8                     16
///     "\0tern-v2"  length (big endian)   the text of `V2Dump`   zeros to the end of a page
///
/// It lies behind the last page that bbolt counts, so etcd verifies it with the file but never reads
/// it, and etcd's own snapshots end before it. A bucket would instead outlive a restore by etcd, enter
/// the hash of its backend, and bring deleted keys back from its later backups.
///
/// The bytes can remain in a backend that etcd has restored, so they count only until bbolt commits.
package struct V2Section: Sendable {
    package let byteCount: Int

    /// Nil once all of the text is in `pending`.
    private var dump: V2Dump?
    private var pending: ArraySlice<UInt8>
    private let paddingBytes: Int

    private static let mark = Array("\0tern-v2".utf8)
    private static let headerBytes = 16

    /// Measures the text; nil for a store that no client has changed, which needs no section.
    package init?(_ store: V2Store) {
        guard !store.isUntouched else { return nil }
        var store = store
        store.replaceCluster(with: [])
        store.forgetHistory()
        var (trial, textBytes, isMeasured) = (V2Dump(store), 0, false)
        while !isMeasured {
            let (text, isLast) = trial.takePiece(bytes: DatabaseRows.chunkBytes)
            (textBytes, isMeasured) = (textBytes + text.count, isLast)
        }
        let length = withUnsafeBytes(of: UInt64(textBytes).bigEndian) { Array($0) }
        let (usedBytes, page) = (Self.headerBytes + textBytes, BoltFile.pageBytes)
        self.dump = V2Dump(store)
        self.pending = (Self.mark + length)[...]
        self.byteCount = (usedBytes + page - 1) / page * page
        self.paddingBytes = self.byteCount - usedBytes
    }

    /// The next `count` bytes at most; nil behind the last.
    package mutating func next(_ count: Int) -> [UInt8]? {
        if self.pending.isEmpty, let (text, isLast) = self.dump?.takePiece(bytes: count) {
            self.pending = (text + repeatElement(0, count: isLast ? self.paddingBytes : 0))[...]
            if isLast { self.dump = nil }
        }
        guard !self.pending.isEmpty else { return nil }
        defer { self.pending = self.pending.dropFirst(count) }
        return Array(self.pending.prefix(count))
    }

    /// Where the text is in a file; nil if it has no section.
    fileprivate static func text(
        in file: DatabaseFileSource,
        at start: Int
    ) throws(BoltError) -> Range<Int>? {
        guard file.size - start >= Self.headerBytes else { return nil }
        var header = [UInt8](repeating: 0, count: Self.headerBytes)
        try file.read(at: start, into: &header, 0..<Self.headerBytes)
        guard header.starts(with: Self.mark) else { return nil }
        let length = header.dropFirst(Self.mark.count).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        let first = start + Self.headerBytes
        guard length <= file.size - first else {
            throw .unreadable(offset: file.size, reason: "the file was truncated in its v2 keys")
        }
        return first..<first + Int(length)
    }
}

extension Backup {
    /// Whether it has a v2 store, which no backup of an etcd member has.
    package var hasV2Store: Bool { (try? self.v2Section()) != nil }

    /// The v2 store, without members; nil if the backup has none.
    func v2Store() throws -> V2Store? {
        do {
            guard let (file, place) = try self.v2Section() else { return nil }
            var text = [UInt8](repeating: 0, count: place.count)
            try file.read(at: place.lowerBound, into: &text, 0..<place.count)
            return try V2Store(dump: text)
        } catch let error as BoltError {
            throw DataError(error, in: self.rows.path)
        } catch {
            throw self.damage("its v2 keys cannot be read: \(error)")
        }
    }

    private func v2Section() throws(BoltError) -> (DatabaseFileSource, Range<Int>)? {
        guard let file = self.rows.untouchedFile else { return nil }
        return try V2Section.text(in: file, at: self.rows.bytes).map { (file, $0) }
    }
}
