// A block of the value log. Its key is the address of its last byte (big endian), and its value is:
//
//     0  the number of extents     2  the address (8 bytes) and length (2 bytes) of each     then their bytes
//
// These numbers are little endian, and the addresses ascend. A new block has one extent. Deletions leave more.

/// A stored part of the value log, which holds the large values one after the other.
///
/// LMDB would round each value up to whole pages. A full block fills its pages exactly instead, and a value
/// continues in the next block. The address of a value never changes, even if the value moves to another block.
struct ValueBlock {
    struct Extent {
        var address: UInt64
        var count: Int

        var end: UInt64 { self.address + UInt64(self.count) }
    }

    static let missing = "the file is damaged (a value is missing)"
    static let extentBytes = 10

    /// The record without its checksum.
    let bytes: UnsafeRawBufferPointer

    static func headerBytes(extents: Int) -> Int { 2 + extents * Self.extentBytes }

    /// The length of a full block.
    ///
    /// A longer one would waste less space, but a deletion rewrites its whole block.
    static func capacity(pageBytes: Int) -> Int {
        max(16 << 10, pageBytes) - DatabasePages.headBytes - RowFormat.blocks.checksumBytes
    }

    static func key(_ address: UInt64) -> [UInt8] {
        withUnsafeBytes(of: address.bigEndian) { Array($0) }
    }

    static func address(inKey key: [UInt8]) -> UInt64 { key.reduce(0) { $0 << 8 | UInt64($1) } }

    static func encode(_ extents: [Extent], _ data: [UInt8], into block: inout [UInt8]) {
        block.removeAll(keepingCapacity: true)
        block.append(number: UInt16(extents.count))
        for extent in extents {
            block.append(number: extent.address)
            block.append(number: UInt16(extent.count))
        }
        block += data
    }

    /// Calls `body` with the address and the bytes of each extent, until it returns false.
    ///
    /// The block may be unverified, so the extents end where one does not fit in it.
    func forEachExtent<Failure>(
        _ body: (UInt64, UnsafeRawBufferPointer) throws(Failure) -> Bool
    ) throws(Failure) {
        guard self.bytes.count >= Self.headerBytes(extents: 0) else { return }
        let extents = Int(self.bytes.number(0, as: UInt16.self))
        var start = Self.headerBytes(extents: extents)
        guard start <= self.bytes.count else { return }
        for number in 0..<extents {
            let entry = Self.headerBytes(extents: number)
            let end = start + Int(self.bytes.number(entry + 8, as: UInt16.self))
            guard end <= self.bytes.count,
                try body(
                    self.bytes.number(entry, as: UInt64.self),
                    UnsafeRawBufferPointer(rebasing: self.bytes[start..<end])
                )
            else { return }
            start = end
        }
    }

    /// The bytes from an address to the end of its extent; nil if no extent has the address.
    func bytes(from address: UInt64) -> UnsafeRawBufferPointer? {
        var found: UnsafeRawBufferPointer?
        self.forEachExtent { start, bytes in
            guard address >= start, address - start < bytes.count else { return true }
            found = UnsafeRawBufferPointer(rebasing: bytes[Int(address - start)...])
            return false
        }
        return found
    }
}
