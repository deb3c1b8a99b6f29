import Basics
import CLMDB
import StoreBasics

// A block of the bucket `key` in format 3. Its key is that of its last row, and its value is:
//
//     0  the number of rows     2  the end of each row, counted from the first row     then the rows
//     a row:   0  the length of its key     2  the key, the record, and the CRC-32C of the row so far
//
// The numbers are little endian, and have two bytes except for the checksum.

/// Neighbouring revisions that share one page.
///
/// LMDB leaves a page alone until it is three quarters empty, so scattered deletions would free little space.
/// A row has its own checksum, so a read does not verify the whole block.
struct RevisionBlock {
    /// The stored form of one row, which must be verified before its parts are used.
    struct Row {
        let bytes: UnsafeBufferPointer<UInt8>

        private var keyEnd: Int {
            2 + Int(UnsafeRawBufferPointer(self.bytes).number(0, as: UInt16.self))
        }

        /// Cut short if the row is damaged.
        var key: UnsafeBufferPointer<UInt8> {
            UnsafeBufferPointer(rebasing: self.bytes.prefix(self.keyEnd).dropFirst(2))
        }

        /// The value, or a `ValuePointer`.
        var record: UnsafeBufferPointer<UInt8> {
            UnsafeBufferPointer(rebasing: self.bytes[self.keyEnd...].dropLast(4))
        }

        var isIntact: Bool {
            let end = self.bytes.count - 4
            let stored = UnsafeRawBufferPointer(self.bytes).number(end, as: UInt32.self)
            return CRC32C.update(0, self.bytes.span.extracting(..<end)) == stored
        }

        static func encode(_ key: Span<UInt8>, _ record: Span<UInt8>, into row: inout [UInt8]) {
            row.removeAll(keepingCapacity: true)
            row.append(number: UInt16(key.count))
            row.append(copying: key)
            row.append(copying: record)
            row.append(number: CRC32C.update(0, row))
        }
    }

    /// A block that is being filled.
    struct Builder {
        private var ends: [UInt8] = []
        private var rows: [UInt8] = []
        private var lastRow = 0

        var isEmpty: Bool { self.rows.isEmpty }

        var lastKey: [UInt8] {
            guard !self.isEmpty else { return [] }
            return self.rows[self.lastRow...].withUnsafeBufferPointer { Array(Row(bytes: $0).key) }
        }

        /// The block's length with one more row.
        func bytes(with row: Span<UInt8>) -> Int {
            2 + self.ends.count + 2 + self.rows.count + row.count
        }

        mutating func add(_ row: Span<UInt8>) {
            self.lastRow = self.rows.count
            self.rows.append(copying: row)
            self.ends.append(number: UInt16(self.rows.count))
        }

        /// Makes the block, and starts the next one.
        mutating func finish(into block: inout [UInt8]) {
            block.removeAll(keepingCapacity: true)
            block.append(number: UInt16(self.ends.count / 2))
            block += self.ends
            block += self.rows
            self.ends.removeAll(keepingCapacity: true)
            self.rows.removeAll(keepingCapacity: true)
        }
    }

    private static let rowBytesMin = 6

    private let bytes: UnsafeBufferPointer<UInt8>
    let count: Int
    /// The row behind the last one that was found, which a read in revision order often wants next.
    private var next: Int?

    /// Takes a block that may be unverified; a layout that exceeds its bytes stops the member.
    init(_ bytes: UnsafeBufferPointer<UInt8>) {
        guard bytes.count >= 2 else { stopMember(RowFormat.mismatch) }
        self.bytes = bytes
        self.count = Int(UnsafeRawBufferPointer(bytes).number(0, as: UInt16.self))
        guard 2 + 2 * self.count <= bytes.count else { stopMember(RowFormat.mismatch) }
    }

    static func capacity(pageBytes: Int) -> Int {
        pageBytes - DatabasePages.headBytes - RowFormat.blocks.checksumBytes
    }

    subscript(index: Int) -> Row {
        let (numbers, first) = (UnsafeRawBufferPointer(self.bytes), 2 + 2 * self.count)
        let start = first + (index == 0 ? 0 : Int(numbers.number(2 * index, as: UInt16.self)))
        let end = first + Int(numbers.number(2 + 2 * index, as: UInt16.self))
        guard start + Self.rowBytesMin <= end, end <= self.bytes.count else {
            stopMember(RowFormat.mismatch)
        }
        return Row(bytes: UnsafeBufferPointer(rebasing: self.bytes[start..<end]))
    }

    /// The index of the first row whose key is not below `key`.
    func lowerBound(_ key: Span<UInt8>) -> Int {
        var (low, high) = (0, self.count)
        while low < high {
            let middle = (low + high) / 2
            let found = self[middle].key
            if ByteOrder.compare(found.span, key) < 0 { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// The verified record of a key; nil if the block does not show the key.
    mutating func record(of key: Span<UInt8>) -> UnsafeBufferPointer<UInt8>? {
        if let next = self.next, let record = self.record(of: key, at: next) { return record }
        return self.record(of: key, at: self.lowerBound(key))
    }

    private mutating func record(of key: Span<UInt8>, at index: Int) -> UnsafeBufferPointer<UInt8>?
    {
        guard index < self.count else { return nil }
        let row = self[index]
        let found = row.key
        guard ByteOrder.compare(found.span, key) == 0 else { return nil }
        guard row.isIntact else { stopMember(RowFormat.mismatch) }
        self.next = index + 1
        return row.record
    }
}
