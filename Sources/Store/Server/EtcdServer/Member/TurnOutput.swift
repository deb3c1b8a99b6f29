import NIOCore

/// The encoded messages of one turn, from which each takes its buffer.
struct TurnOutput {
    /// One unsent slice keeps a whole buffer, so only a small one is shared.
    private static let sharedBytesMax = 64 << 10

    private let bytes: [UInt8]
    private let shared: ByteBuffer?

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
        self.shared = bytes.count <= Self.sharedBytesMax ? ByteBuffer(bytes: bytes) : nil
    }

    subscript(range: Range<Int>) -> ByteBuffer {
        self.shared?.getSlice(at: range.lowerBound, length: range.count)
            ?? self.bytes.withUnsafeBytes {
                ByteBuffer(bytes: UnsafeRawBufferPointer(rebasing: $0[range]))
            }
    }
}
