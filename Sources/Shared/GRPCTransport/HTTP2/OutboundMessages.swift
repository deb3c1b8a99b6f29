import NIOCore

/// The messages a stream has still to send, cut into DATA frames as windows allow.
///
/// Several small messages share a frame and a large one spans frames; each payload is copied once,
/// from its own buffer into the connection's output.
struct OutboundMessages {
    /// A message, or a piece of one.
    private struct Chunk {
        var bytes: ByteBuffer
        /// The length of the whole message, and how many bytes of its five-byte prefix are unwritten.
        var length: UInt32 = 0
        var prefixLeft: UInt8 = 0
        var shared: Box?
    }

    /// Keeps the chunks of ordinary messages small.
    private final class Box {
        var bytes: SharedBytes

        init(_ bytes: SharedBytes) { self.bytes = bytes }
    }

    /// Up to this size, messages that wait are joined in one buffer.
    private static let joinedBytesMax = 16 << 10
    /// Up to this size, the rest of a message that waits lets go of its shared blocks.
    private static let copiedRestBytesMax = 32 << 10

    private var head: Chunk?
    private var tail: [Chunk?] = []
    private var tailStart = 0
    /// Where the chunks of `tail` begin that `detach` has not seen.
    private var detachedEnd = 0

    /// Bytes not yet written, prefixes included.
    private(set) var byteCount = 0
    /// Bytes that `begin` announced and `appendPiece` has not brought yet.
    private(set) var missingBytes = 0

    /// Whether every message that was begun is written to its end.
    var isEmpty: Bool { self.byteCount == 0 && self.missingBytes == 0 }

    mutating func append(_ message: ByteBuffer) {
        self.byteCount += message.readableBytes + 5
        self.push(Chunk(bytes: message, length: UInt32(message.readableBytes), prefixLeft: 5))
    }

    mutating func append(_ start: ByteBuffer, _ shared: SharedBytes) {
        let length = start.readableBytes + shared.count
        self.byteCount += length + 5
        self.push(Chunk(bytes: start, length: UInt32(length), prefixLeft: 5, shared: Box(shared)))
    }

    /// Begins a message whose bytes follow in pieces.
    mutating func begin(length: Int) {
        self.byteCount += 5
        self.missingBytes = length
        self.push(Chunk(bytes: ByteBuffer(), length: UInt32(length), prefixLeft: 5))
    }

    mutating func appendPiece(_ piece: ByteBuffer) {
        let count = piece.readableBytes
        precondition(count <= self.missingBytes, "\(count) bytes for \(self.missingBytes) missing")
        self.missingBytes -= count
        self.byteCount += count
        self.push(Chunk(bytes: piece))
    }

    /// Appends bytes of a body that does not consist of messages.
    mutating func appendUnframed(_ piece: ByteBuffer) {
        self.byteCount += piece.readableBytes
        self.push(Chunk(bytes: piece))
    }

    @inline(__always)
    private mutating func push(_ chunk: consuming Chunk) {
        if self.head == nil { self.head = chunk } else { self.tail.append(chunk) }
    }

    mutating func removeAll() {
        self = OutboundMessages()
    }

    /// Copies what would keep much more memory alive than its own, for messages that have to wait.
    mutating func detach() {
        guard var head = self.head.take() else { return }
        if head.prefixLeft == 0, let rest = head.shared, rest.bytes.count <= Self.copiedRestBytesMax
        {
            rest.bytes.read(atMost: rest.bytes.count, into: &head.bytes)
            head.shared = nil
        }
        head.bytes = head.bytes.detached
        self.head = head
        var end = max(self.detachedEnd, self.tailStart)
        for index in end..<self.tail.count {
            guard var chunk = self.tail[index].take() else { continue }
            if end > self.tailStart, Self.join(&chunk, to: &self.tail[end - 1]) { continue }
            chunk.bytes = chunk.bytes.detached
            self.tail[end] = chunk
            end += 1
        }
        self.tail.removeLast(self.tail.count - end)
        self.detachedEnd = end
    }

    /// Appends a short chunk to the one before, because a buffer of its own would take several times its size.
    private static func join(_ chunk: inout Chunk, to earlier: inout Chunk?) -> Bool {
        let count = (earlier?.bytes.readableBytes ?? 0) + 5 + chunk.bytes.readableBytes
        guard count <= Self.joinedBytesMax, chunk.shared == nil, earlier?.shared == nil,
            var joined = earlier.take()
        else { return false }
        _ = Self.writePrefix(of: &chunk, atMost: 5, into: &joined.bytes)
        joined.bytes.writeBuffer(&chunk.bytes)
        earlier = joined
        return true
    }

    /// Writes exactly `count` bytes, which must not be more than `byteCount`.
    mutating func write(_ count: Int, into output: inout ByteBuffer) {
        precondition(count <= self.byteCount, "asked for \(count) of \(self.byteCount) bytes")
        self.byteCount -= count
        var left = count
        while left > 0, var chunk = self.head.take() {
            left -= Self.writePrefix(of: &chunk, atMost: left, into: &output)
            if var part = chunk.bytes.readSlice(length: min(left, chunk.bytes.readableBytes)) {
                left -= output.writeBuffer(&part)
            }
            var unwritten = Int(chunk.prefixLeft) + chunk.bytes.readableBytes
            if let shared = chunk.shared {
                left -= shared.bytes.read(atMost: left, into: &output)
                unwritten += shared.bytes.count
            }
            if unwritten > 0 { self.head = chunk } else { self.advance() }
        }
    }

    private static func writePrefix(
        of chunk: inout Chunk,
        atMost limit: Int,
        into output: inout ByteBuffer
    ) -> Int {
        if chunk.prefixLeft == 5, limit >= 5 {
            output.writeInteger(UInt8(0))
            output.writeInteger(chunk.length)
            chunk.prefixLeft = 0
            return 5
        }
        var written = 0
        while chunk.prefixLeft > 0, written < limit {
            chunk.prefixLeft -= 1
            // The first byte, the compression flag, is shifted to zero.
            output.writeInteger(UInt8(truncatingIfNeeded: chunk.length >> (8 * chunk.prefixLeft)))
            written += 1
        }
        return written
    }

    private mutating func advance() {
        guard self.tailStart < self.tail.count else { return }
        self.head = self.tail[self.tailStart].take()
        self.tailStart += 1
        if self.tailStart == self.tail.count {
            self.tail.removeAll(keepingCapacity: true)
            (self.tailStart, self.detachedEnd) = (0, 0)
        } else if self.tailStart >= 64, self.tailStart * 2 >= self.tail.count {
            self.tail.removeFirst(self.tailStart)
            self.detachedEnd = max(0, self.detachedEnd - self.tailStart)
            self.tailStart = 0
        }
    }
}
