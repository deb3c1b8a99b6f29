import MVCC
import StoreBasics

/// Builds a database from the pieces of a `RowStream`.
package struct RowStreamImport: Sendable {
    private let build: LMDBBuild
    /// The beginning of a row whose rest is to come.
    private var pending: [UInt8] = []
    /// The length of that row, or of a head while that is incomplete.
    private var wantedBytes = RowStream.headBytes
    /// Nil before the name of the format.
    private var checksum: UInt32?
    private var isComplete = false

    private static let source = "the received snapshot"

    package init(into build: LMDBBuild) { self.build = build }

    package mutating func take(_ piece: Span<UInt8>) throws(SnapshotImportError) {
        var (bytes, start) = ([UInt8](), 0)
        swap(&bytes, &self.pending)
        // Only a record that spans pieces is copied.
        while !bytes.isEmpty, start < piece.count {
            let end = min(piece.count, start + self.wantedBytes - bytes.count)
            bytes.append(copying: piece.extracting(start..<end))
            start = end
            if try self.takeRecords(bytes.span) > 0 { bytes.removeAll(keepingCapacity: true) }
        }
        if bytes.isEmpty {
            start += try self.takeRecords(piece.extracting(start...))
            bytes.append(copying: piece.extracting(start...))
        }
        self.pending = bytes
    }

    /// Returns the length of the complete records.
    private mutating func takeRecords(_ bytes: Span<UInt8>) throws(SnapshotImportError) -> Int {
        var done = 0
        while let count = try self.takeRecord(bytes.extracting(done...)) {
            self.checksum = CRC32C.update(self.checksum ?? 0, bytes.extracting(done..<done + count))
            done += count
        }
        return done
    }

    /// The build, durable under its own name and still to be installed.
    package func finish() throws(SnapshotImportError) -> LMDBBuild {
        guard self.isComplete else { throw Self.refusal("it is truncated") }
        do throws(LMDBError) { try self.build.finish() } catch { throw .database(error) }
        return self.build
    }

    /// Takes the first record and returns its length; nil if it is incomplete.
    private mutating func takeRecord(_ bytes: Span<UInt8>) throws(SnapshotImportError) -> Int? {
        guard bytes.isEmpty || !self.isComplete else { throw Self.refusal("bytes follow its end") }
        let start = RowStream.headBytes
        self.wantedBytes = start
        guard bytes.count >= start else { return nil }
        guard let checksum = self.checksum else {
            guard bytes.withUnsafeBytes({ $0.starts(with: RowStream.format.utf8) }) else {
                throw Self.refusal("its format is unknown")
            }
            return start
        }
        let head = UInt64(littleEndian: bytes.withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) })
        if head & 0xFFFF_FFFF == RowStream.endMark {
            guard head >> 32 == checksum else { throw Self.refusal("its checksum is wrong") }
            self.isComplete = true
            return start
        }
        let key = start..<start + Int(head >> 16 & 0xFFFF)
        let value = key.upperBound..<key.upperBound + Int(head >> 32)
        guard RowStream.parity(of: head) == 0, let bucket = Bucket(rawValue: UInt8(head & 0xFF)),
            !key.isEmpty,
            value.count < Int32.max
        else { throw Self.refusal("a record has an invalid header") }
        self.wantedBytes = value.upperBound
        guard value.upperBound <= bytes.count else { return nil }
        try self.build.put(
            bucket,
            bytes.extracting(key),
            bytes.extracting(value),
            from: Self.source
        )
        return value.upperBound
    }

    private static func refusal(_ reason: String) -> SnapshotImportError {
        .refused(path: Self.source, reason: reason)
    }
}
