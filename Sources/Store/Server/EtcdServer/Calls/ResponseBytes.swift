import MVCC
import NIOCore

/// An encoded response, or a piece of one, whose rows may have yet to be fetched.
///
/// The thread of its connection calls `fetch`, so that long reads use the client threads.
struct ResponseBytes: Sendable {
    private typealias Part = (written: ByteBuffer, rows: DeferredRows?)

    /// Most responses have only this, and so need no array.
    private var start: ByteBuffer
    private var parts: [Part] = []
    /// The length with all rows.
    private(set) var count: Int

    init(_ bytes: ByteBuffer = ByteBuffer()) {
        self.start = bytes
        self.count = bytes.readableBytes
    }

    init(_ written: ByteBuffer, lacking rows: DeferredRows?) {
        self.init(rows == nil ? written : ByteBuffer())
        guard let rows else { return }
        self.parts = [(written, rows)]
        self.count = written.readableBytes + rows.byteCount
    }

    mutating func append(_ other: ResponseBytes) {
        if other.start.readableBytes > 0 { self.parts.append((other.start, nil)) }
        self.parts += other.parts
        self.count += other.count
    }

    func fetch() -> ByteBuffer {
        guard !self.parts.isEmpty else { return self.start }
        var buffer = ByteBufferAllocator().buffer(capacity: self.count)
        buffer.writeImmutableBuffer(self.start)
        for (written, rows) in self.parts {
            guard let rows else {
                buffer.writeImmutableBuffer(written)
                continue
            }
            let count = written.readableBytes + rows.byteCount
            buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { room in
                written.withUnsafeReadableBytes {
                    rows.complete($0, into: .init(rebasing: room[..<count]))
                }
                return count
            }
        }
        return buffer
    }
}
