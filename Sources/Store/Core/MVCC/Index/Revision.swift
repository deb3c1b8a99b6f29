/// Identifies a change by its transaction's revision and its position within that transaction.
public struct Revision: Comparable, Hashable, BitwiseCopyable, Sendable {
    /// The store's revision; the first transaction that changes something makes revision 2.
    public var main: Int64
    /// The position of the change within its transaction, starting at 0.
    public var sub: Int64

    public init(_ main: Int64, _ sub: Int64 = 0) {
        self.main = main
        self.sub = sub
    }

    public static func < (left: Revision, right: Revision) -> Bool {
        (left.main, left.sub) < (right.main, right.sub)
    }
}

/// The key of a row in the bucket `key`.
///
/// ```
/// 0       8   9      17
/// main BE  _  sub BE  [t]
/// ```
///
/// A tombstone's key ends in `t`, and its KeyValue holds only the key. Rows sort by revision, so
/// new ones are appended.
public enum RevisionKey {
    /// The length of a revision key without the tombstone marker.
    public static let length = 17
    private static let separator = UInt8(ascii: "_")
    private static let deletion = UInt8(ascii: "t")

    /// Overwrites `bytes` with a revision key, reusing its capacity.
    package static func write(_ revision: Revision, isDeletion: Bool, to bytes: inout [UInt8]) {
        bytes.removeAll(keepingCapacity: true)
        Self.append(revision, to: &bytes)
        if isDeletion { bytes.append(Self.deletion) }
    }

    public static func encode(_ revision: Revision, isDeletion: Bool = false) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(Self.length + 1)
        Self.write(revision, isDeletion: isDeletion, to: &bytes)
        return bytes
    }

    public static func decode(_ bytes: Span<UInt8>) -> (revision: Revision, isDeletion: Bool) {
        precondition(
            bytes.count == Self.length || bytes.count == Self.length + 1,
            "a record in bucket `key` has a key of \(bytes.count) bytes"
        )
        let revision = Revision(Self.number(bytes, at: 0), Self.number(bytes, at: 9))
        return (revision, bytes.count > Self.length)
    }

    /// Decodes untrusted bytes; nil if they are not a valid revision key.
    package static func parse(_ bytes: Span<UInt8>) -> (revision: Revision, isDeletion: Bool)? {
        guard bytes.count == Self.length || bytes.count == Self.length + 1,
            bytes[8] == Self.separator,
            bytes.count == Self.length || bytes[Self.length] == Self.deletion
        else { return nil }
        return Self.decode(bytes)
    }

    /// Appends a revision key without the tombstone marker.
    static func append(_ revision: Revision, to bytes: inout [UInt8]) {
        bytes.append(addingCapacity: Self.length) { key in
            for place in 0..<8 {
                key.append(UInt8(truncatingIfNeeded: revision.main >> (56 - 8 * place)))
            }
            key.append(Self.separator)
            for place in 0..<8 {
                key.append(UInt8(truncatingIfNeeded: revision.sub >> (56 - 8 * place)))
            }
        }
    }

    private static func number(_ bytes: Span<UInt8>, at start: Int) -> Int64 {
        var bits: UInt64 = 0
        for place in 0..<8 { bits = bits << 8 | UInt64(bytes[start + place]) }
        return Int64(bitPattern: bits)
    }
}
