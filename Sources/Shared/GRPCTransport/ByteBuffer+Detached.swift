package import NIOCore

extension ByteBuffer {
    /// The same bytes, copied if they are few and would keep a much larger block of memory alive.
    package var detached: ByteBuffer {
        let count = self.readableBytes
        guard count <= 64 << 10, self.storageCapacity > 2 * count else { return self }
        return self.withUnsafeReadableBytes { ByteBuffer(bytes: $0) }
    }
}
