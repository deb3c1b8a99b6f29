import Basics
import EtcdAPI

/// What is needed of rows without decoding them whole.
extension Keyspace {
    /// The position of the key that a row is about.
    static func name(inRow row: Span<UInt8>) -> Range<Int> {
        var cursor = WireCursor(row)
        do throws(WireError) {
            while let tag = try cursor.nextTag(row) {
                if tag.number == 1 { return try cursor.lengthDelimited(row, tag) }
                try cursor.skip(row, tag)
            }
        } catch {
            preconditionFailure("invalid KeyValue in bucket `key`: \(error)")
        }
        return 0..<0
    }

    /// The revision that created the key of a row; 0 for the row of a deletion.
    static func created(byRow row: Span<UInt8>) -> Int64 {
        var cursor = WireCursor(row)
        do throws(WireError) {
            while let tag = try cursor.nextTag(row) {
                if tag.number == 2 { return try cursor.int64(row, tag) }
                try cursor.skip(row, tag)
            }
        } catch {
            preconditionFailure("invalid KeyValue in bucket `key`: \(error)")
        }
        return 0
    }
}
