import MVCC
import StoreBasics
import Synchronization

// A database as one `ternd` sends it to another; numbers are little endian:
//
//     "ternrow2"
//     for each row   0 its bucket   1 a check byte   2 bytes of the key   4 bytes of the value   8 the key, then the value
//     at the end     0 0xFFFF       2 zero               4 the CRC-32C of everything before the end

/// A snapshot's rows in the order of the file, so that the receiver writes its database once, as they arrive.
///
/// A bbolt file has to be stored before it can be read, and has no checksum.
package final class RowStream: Sendable {
    /// The name of the format, and its first bytes; a bbolt file begins with a zero.
    package static let format = "ternrow2"
    static let headBytes = 8
    static let endMark: UInt64 = 0xFFFF

    private struct State {
        var buckets = RowKey.order[...]
        var start: [UInt8] = []
        /// Nil before the first piece.
        var checksum: UInt32?
    }

    private let snapshot: LMDBSnapshot
    private let state = Mutex(State())

    /// Takes the snapshot over.
    package init(_ snapshot: LMDBSnapshot) { self.snapshot = snapshot }

    /// About `count` more bytes, or nil after the last.
    package func next(_ count: Int) throws(LMDBError) -> [UInt8]? {
        try self.state.withLock { state throws(LMDBError) in
            guard !state.buckets.isEmpty else { return nil }
            var bytes = state.checksum == nil ? Array(Self.format.utf8) : []
            bytes.reserveCapacity(count + count / 8)
            while bytes.count < count, let bucket = state.buckets.first {
                state.start = self.append(bucket, from: state.start, to: &bytes, until: count)
                if state.start.isEmpty { state.buckets.removeFirst() }
            }
            try self.snapshot.confirm()
            let checksum = CRC32C.update(state.checksum ?? 0, bytes)
            state.checksum = checksum
            guard state.buckets.isEmpty else { return bytes }
            self.snapshot.end()
            bytes.append(number: Self.endMark | UInt64(checksum) << 32)
            return bytes
        }
    }

    /// Lets the snapshot go; nothing comes any more.
    package func end() {
        self.state.withLock { state in
            state.buckets = []
            self.snapshot.end()
        }
    }

    /// Returns the key to go on with, which is empty at the end of the bucket.
    private func append(
        _ bucket: Bucket,
        from start: [UInt8],
        to bytes: inout [UInt8],
        until count: Int
    ) -> [UInt8] {
        var next: [UInt8] = []
        self.snapshot.scan(bucket, from: start.span) { key, value in
            guard bytes.count < count else {
                next.append(copying: key)
                return false
            }
            let lengths = UInt64(key.count) << 16 | UInt64(value.count) << 32
            let head = UInt64(bucket.rawValue) | lengths
            bytes.append(number: head | UInt64(Self.parity(of: head)) << 8)
            bytes.append(copying: key)
            bytes.append(copying: value)
            return true
        }
        return next
    }

    /// Zero for an intact head of a row; without this check, a damaged length would buffer gigabytes.
    static func parity(of head: UInt64) -> UInt8 { withUnsafeBytes(of: head) { $0.reduce(0, ^) } }
}
