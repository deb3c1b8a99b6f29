import CLMDB
import MVCC
import StoreBasics

// The value of a row in the file:
//
//     format 1   the value
//     format 2   the value, then the CRC-32C of the bucket's mark, the key and the value (little endian)
//     format 3   the same, but revisions are packed into `RevisionBlock`s, and their large values into
//                `ValueBlock`s
//
// The row that names the format has no checksum, so that every release can read it.

/// The layout of a database's rows.
///
/// LMDB has no checksums of its own.
enum RowFormat: String {
    case plain = "tern rows 1"
    /// The lengths of the names keep flipped bits from turning one format into another.
    case checksummed = "tern rows 2 crc32c"
    case blocks = "tern rows 3 crc32c in blocks"

    static let current = RowFormat.blocks

    var checksumBytes: Int { self == .plain ? 0 : 4 }

    func hasBlocks(in bucket: Bucket) -> Bool { self == .blocks && bucket == .key }

    /// Writes a value and its checksum into the space that LMDB has reserved.
    func encode(_ value: Span<UInt8>, key: MDB_val, into row: MDB_val) {
        let bytes = UnsafeMutableRawBufferPointer(start: row.mv_data, count: row.mv_size)
        value.withUnsafeBytes { bytes.copyMemory(from: $0) }
        guard self != .plain else { return }
        let checksum = Self.checksum(key.buffer, value)
        bytes.storeBytes(of: checksum.littleEndian, toByteOffset: value.count, as: UInt32.self)
    }

    /// The value of a stored row; nil if its checksum is wrong.
    func decode(_ row: MDB_val, key: MDB_val) -> UnsafeBufferPointer<UInt8>? {
        guard self != .plain else { return row.buffer }
        let count = row.mv_size - self.checksumBytes
        guard count >= 0 else { return nil }
        let value = UnsafeBufferPointer(rebasing: row.buffer[..<count])
        let stored = row.mv_data.loadUnaligned(fromByteOffset: count, as: UInt32.self)
        return UInt32(littleEndian: stored) == Self.checksum(key.buffer, value.span) ? value : nil
    }

    /// The value of a stored row; a wrong checksum stops the member.
    func value(of row: MDB_val, key: MDB_val) -> UnsafeBufferPointer<UInt8> {
        guard let value = self.decode(row, key: key) else { stopMember(Self.mismatch) }
        return value
    }

    /// The value of a block whose parts have their own checksums.
    func unverifiedValue(of row: MDB_val) -> UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(rebasing: row.buffer.dropLast(self.checksumBytes))
    }

    static let mismatch = "a record of the file is damaged (checksum mismatch)"

    private static func checksum(_ key: UnsafeBufferPointer<UInt8>, _ value: Span<UInt8>) -> UInt32
    {
        CRC32C.update(CRC32C.update(0, key.span), value)
    }
}
