import NIOCore

/// The encoded messages of one turn, from which each takes its buffer.
///
/// Neighbouring messages share a block. One slice keeps all of it, so a port copies a message that has to wait.
struct TurnOutput {
    private static let blockBytes = 64 << 10

    private let bytes: [UInt8]
    private var block = ByteBuffer()
    private var blockStart = 0

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    mutating func buffer(for range: Range<Int>) -> ByteBuffer {
        let offset = range.lowerBound - self.blockStart
        if let slice = self.block.getSlice(at: offset, length: range.count) { return slice }
        guard range.count < Self.blockBytes / 4 else { return self.copy(range) }
        self.blockStart = range.lowerBound
        self.block = self.copy(
            self.blockStart..<min(self.bytes.count, self.blockStart + Self.blockBytes)
        )
        return self.buffer(for: range)
    }

    private func copy(_ range: Range<Int>) -> ByteBuffer {
        self.bytes.withUnsafeBytes {
            ByteBuffer(bytes: UnsafeRawBufferPointer(rebasing: $0[range]))
        }
    }
}
