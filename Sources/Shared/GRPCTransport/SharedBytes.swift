package import NIOCore

/// The end of a message, in blocks that other messages may hold too; queueing it copies none of them.
package struct SharedBytes: Sendable {
    /// None is empty.
    package private(set) var blocks: ArraySlice<[UInt8]>
    /// How many bytes are left to read.
    package private(set) var count: Int
    /// How much of the first block has been read.
    private var offset = 0

    /// `count` is the sum of the blocks' lengths.
    package init(_ blocks: ArraySlice<[UInt8]>, count: Int) {
        self.blocks = blocks
        self.count = count
    }

    /// Moves the next bytes, `limit` at most, to the end of a buffer, and returns their number.
    @discardableResult
    package mutating func read(atMost limit: Int, into output: inout ByteBuffer) -> Int {
        var moved = 0
        while moved < limit, let block = self.blocks.first {
            let end = self.offset + min(block.count - self.offset, limit - moved)
            moved += block.withUnsafeBytes {
                output.writeBytes(UnsafeRawBufferPointer(rebasing: $0[self.offset..<end]))
            }
            self.offset = end
            guard end == block.count else { break }
            self.blocks = self.blocks.dropFirst()
            self.offset = 0
        }
        self.count -= moved
        return moved
    }
}
