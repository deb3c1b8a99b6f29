import CLMDB
import StoreBasics

/// Assembles large rows, within one use of a read transaction.
///
/// A value has its own checksum, so a read does not verify the whole block.
struct ValueLogReader: ~Copyable {
    /// Another cursor of the transaction; the log's own is opened when it is needed.
    private let otherCursor: OpaquePointer
    private var cursor: OpaquePointer?
    private var lastBlock: ValueBlock?
    private var buffer = UnsafeMutableRawBufferPointer(start: nil, count: 0)
    /// The parts of the map that were read.
    var walked = WalkedPages()

    init(beside cursor: OpaquePointer) { self.otherCursor = cursor }

    deinit {
        mdb_cursor_close(self.cursor)
        self.buffer.deallocate()
    }

    /// The verified row, which is valid until the next call.
    mutating func row(at pointer: ValuePointer) -> UnsafeBufferPointer<UInt8> {
        if self.buffer.count < pointer.rowBytes {
            self.buffer.deallocate()
            self.buffer = .allocate(byteCount: pointer.rowBytes, alignment: 8)
        }
        let row = UnsafeMutableRawBufferPointer(rebasing: self.buffer[..<pointer.rowBytes])
        self.copyRow(at: pointer, into: row)
        return UnsafeRawBufferPointer(row).assumingMemoryBound(to: UInt8.self)
    }

    /// Assembles and verifies a row in a buffer of its length.
    mutating func copyRow(at pointer: ValuePointer, into buffer: UnsafeMutableRawBufferPointer) {
        func copy(_ bytes: Slice<UnsafeBufferPointer<UInt8>>, to offset: Int) {
            UnsafeMutableRawBufferPointer(rebasing: buffer[offset...])
                .copyMemory(from: UnsafeRawBufferPointer(UnsafeBufferPointer(rebasing: bytes)))
        }
        let logged = pointer.position..<pointer.position + pointer.addresses.count
        copy(pointer.rest[..<pointer.position], to: 0)
        copy(pointer.rest[pointer.position...], to: logged.upperBound)
        var done = 0
        while done < logged.count {
            let bytes = self.bytes(from: pointer.addresses.lowerBound + UInt64(done))
                .assumingMemoryBound(to: UInt8.self).prefix(logged.count - done)
            copy(bytes, to: logged.lowerBound + done)
            self.walked.add(UnsafeBufferPointer(rebasing: bytes))
            done += bytes.count
        }
        let row = UnsafeRawBufferPointer(buffer).assumingMemoryBound(to: UInt8.self)
        guard CRC32C.update(0, row.span.extracting(logged)) == pointer.checksum else {
            stopMember(RowFormat.mismatch)
        }
    }

    /// The bytes from an address to the end of its extent.
    private mutating func bytes(from address: UInt64) -> UnsafeRawBufferPointer {
        if let bytes = self.lastBlock?.bytes(from: address) { return bytes }
        var code: Int32 = 0
        if self.cursor == nil {
            let other = self.otherCursor
            code = mdb_cursor_open(mdb_cursor_txn(other), mdb_cursor_dbi(other), &self.cursor)
        }
        guard code == 0, let cursor = self.cursor else { ReadTransaction.fail(code) }
        var record = MDB_val()
        code = withUnsafeBytes(of: address.bigEndian) { key in
            let name = key.assumingMemoryBound(to: UInt8.self)
            return RowKey.with(mark: RowKey.valueLogMark, name.span) {
                mdb_cursor_get(cursor, &$0, &record, MDB_SET_RANGE)
            }
        }
        if code == MDB_NOTFOUND { stopMember(ValueBlock.missing) }
        guard code == 0 else { ReadTransaction.fail(code) }
        self.lastBlock = ValueBlock(bytes: .init(RowFormat.blocks.unverifiedValue(of: record)))
        guard let bytes = self.lastBlock?.bytes(from: address) else {
            stopMember(ValueBlock.missing)
        }
        return bytes
    }
}
