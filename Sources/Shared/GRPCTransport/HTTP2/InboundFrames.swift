/// Sees to it that the header fields of one call do not end the connection of all others.
///
/// nghttp2 gives a connection up when a name or a value is longer than 64 KiB, and when a block of
/// fields comes in too many frames. So a block that does not fit its first frame is trimmed here,
/// and passed on in full ones. Everything else passes as it came.
struct InboundFrames {
    /// What nghttp2 is to be given next.
    enum Piece {
        case original(UnsafeRawBufferPointer)
        /// Bytes made here. With the end of a call's header fields comes how many were left out.
        case made([UInt8], cutBytes: Int)
        /// Nothing any more: the peer sends fields without end, or what is none.
        case refused
    }

    /// A frame's first nine bytes (RFC 9113 §4.1).
    private struct Head {
        static let length = 9

        var bytes: [UInt8]

        var payloadBytes: Int {
            Int(self.bytes[0]) << 16 | Int(self.bytes[1]) << 8 | Int(self.bytes[2])
        }
        var type: UInt8 { self.bytes[3] }
        var flags: UInt8 { self.bytes[4] }
        var stream: ArraySlice<UInt8> { self.bytes[5...] }

        /// Whether more frames with fields of the same block follow.
        var isContinued: Bool { self.flags & 0x4 == 0 }
    }

    /// A block of fields that comes in several frames.
    private struct Block {
        let head: Head
        /// The payload of the first frame, whose padding and priority stand around the fields.
        var first: [UInt8] = []
        var trimmer = FieldBlockTrimmer()
        /// What is left of the frame that is being read.
        var payloadLeft: Int
        /// Whether that frame is the last of the block.
        var isLast = false
        var bytes = 0
        var frames = 1
        /// Whether nghttp2 has the first frame of the block.
        var isBegun = false

        /// How much it is, counted as `SETTINGS_MAX_HEADER_LIST_SIZE` does (RFC 9113 §6.5.2).
        var listBytes: Int { self.bytes + 32 * self.trimmer.fieldCount }
    }

    private static let headers: UInt8 = 1
    private static let continuation: UInt8 = 9
    private static let frameBytesMax = 16_384

    /// How much of a block is read to its end at all; grpc-go's limit.
    private static let listBytesMax = 16 << 20
    /// How many frames a block of that size fills, which nghttp2 has to take.
    static let passedFramesMax = InboundFrames.listBytesMax / InboundFrames.frameBytesMax
    /// Whoever needs more frames does not fill them.
    private static let framesMax = 2 * InboundFrames.passedFramesMax

    /// Bytes that pass before the next frame begins.
    private var passing: Int
    /// The beginning of a head that a read has cut.
    private var cutHead: [UInt8] = []
    private var block: Block?

    /// Starts a connection; a server's begins with `prefaceBytes` that are no frame.
    init(prefaceBytes: Int) {
        self.passing = prefaceBytes
    }

    /// Takes bytes off the front of what was read; nil when nothing is to be given on for now.
    mutating func next(_ bytes: inout UnsafeRawBufferPointer) -> Piece? {
        while !bytes.isEmpty {
            if self.block != nil {
                if let piece = self.gather(&bytes) { return piece }
            } else if self.passing > 0 || self.cutHead.isEmpty {
                if let piece = self.pass(&bytes) { return piece }
            } else if let head = self.readHead(&bytes) {
                if self.begin(head) { continue }
                self.passing = head.payloadBytes
                return .made(head.bytes, cutBytes: 0)
            }
        }
        return nil
    }

    /// Passes whole frames and parts of payloads, up to a block that has to be gathered.
    private mutating func pass(_ bytes: inout UnsafeRawBufferPointer) -> Piece? {
        var end = min(self.passing, bytes.count)
        self.passing -= end
        while self.passing == 0, end < bytes.count {
            guard bytes.count - end >= Head.length else {
                self.cutHead = Array(bytes[end...])
                let passed = UnsafeRawBufferPointer(rebasing: bytes[..<end])
                bytes = UnsafeRawBufferPointer(rebasing: bytes[bytes.count...])
                return passed.isEmpty ? nil : .original(passed)
            }
            // Looked at in place: this happens for every frame.
            if bytes[end + 3] == Self.headers, bytes[end + 4] & 0x4 == 0,
                self.begin(Head(bytes: Array(bytes[end..<(end + Head.length)])))
            {
                let passed = UnsafeRawBufferPointer(rebasing: bytes[..<end])
                bytes = UnsafeRawBufferPointer(rebasing: bytes[(end + Head.length)...])
                return passed.isEmpty ? nil : .original(passed)
            }
            let payload = Int(bytes[end]) << 16 | Int(bytes[end + 1]) << 8 | Int(bytes[end + 2])
            let frameEnd = end + Head.length + payload
            end = min(frameEnd, bytes.count)
            self.passing = frameEnd - end
        }
        let passed = UnsafeRawBufferPointer(rebasing: bytes[..<end])
        bytes = UnsafeRawBufferPointer(rebasing: bytes[end...])
        return .original(passed)
    }

    /// The next frame's head, once all of it is there.
    private mutating func readHead(_ bytes: inout UnsafeRawBufferPointer) -> Head? {
        let missing = Head.length - self.cutHead.count
        self.cutHead.append(contentsOf: bytes.prefix(missing))
        bytes = UnsafeRawBufferPointer(rebasing: bytes.dropFirst(missing))
        guard self.cutHead.count == Head.length else { return nil }
        defer { self.cutHead = [] }
        return Head(bytes: self.cutHead)
    }

    /// Begins to gather if a head is that of a block in several frames.
    private mutating func begin(_ head: Head) -> Bool {
        // nghttp2 has words of its own for a frame that is too long.
        guard head.type == Self.headers, head.isContinued, head.payloadBytes <= Self.frameBytesMax
        else { return false }
        self.block = Block(head: head, payloadLeft: head.payloadBytes)
        return true
    }

    private mutating func gather(_ bytes: inout UnsafeRawBufferPointer) -> Piece? {
        guard var block = self.block else { return nil }
        self.block = nil
        if block.payloadLeft > 0 {
            let part = UnsafeRawBufferPointer(rebasing: bytes.prefix(block.payloadLeft))
            bytes = UnsafeRawBufferPointer(rebasing: bytes.dropFirst(block.payloadLeft))
            block.payloadLeft -= part.count
            block.bytes += part.count
            // The first frame's fields are known when its padding is.
            if block.bytes <= block.head.payloadBytes {
                block.first.append(contentsOf: part)
            } else {
                block.trimmer.take(part)
            }
        }
        if block.payloadLeft == 0, block.bytes == block.head.payloadBytes, !block.first.isEmpty {
            guard let fields = Self.fields(of: block.first, block.head.flags) else {
                return self.giveUp(block, [])
            }
            block.trimmer.take(fields)
            block.first = []
        }
        guard !Self.isTooMuch(block) else { return .refused }
        if block.payloadLeft == 0, block.isLast { return Self.end(&block) }
        if block.trimmer.output.count > Self.frameBytesMax {
            let frames = Self.fullFrames(of: &block)
            self.block = block
            return .made(frames, cutBytes: 0)
        }
        if block.payloadLeft == 0, !bytes.isEmpty, let head = self.readHead(&bytes) {
            guard head.type == Self.continuation, head.stream == block.head.stream,
                head.payloadBytes <= Self.frameBytesMax
            else { return self.giveUp(block, head.bytes) }
            block.payloadLeft = head.payloadBytes
            block.frames += 1
            block.isLast = !head.isContinued
            if head.payloadBytes == 0, block.isLast { return Self.end(&block) }
        }
        self.block = block
        return nil
    }

    private static func isTooMuch(_ block: Block) -> Bool {
        block.trimmer.isBroken || block.listBytes > Self.listBytesMax
            || block.frames > Self.framesMax
    }

    /// The fields in the payload of a HEADERS frame (RFC 9113 §6.2); nil when padding leaves none.
    private static func fields(of payload: [UInt8], _ flags: UInt8) -> ArraySlice<UInt8>? {
        var fields = payload[...]
        if flags & 0x8 != 0, let padding = fields.popFirst() {
            guard Int(padding) <= fields.count else { return nil }
            fields = fields.dropLast(Int(padding))
        }
        guard flags & 0x20 != 0 else { return fields }
        return fields.count >= 5 ? fields.dropFirst(5) : nil
    }

    /// Lets nghttp2 say what is wrong with a block that its peer does not bring to an end.
    private mutating func giveUp(_ block: Block, _ next: [UInt8]) -> Piece {
        let head = Self.head(Self.headers, flags: 0, block.head.stream, payloadBytes: 0)
        self.passing = next.isEmpty ? 0 : Head(bytes: next).payloadBytes
        // Without another frame, a second one of the same kind is as wrong.
        return .made(head + (next.isEmpty ? head : next), cutBytes: 0)
    }

    /// The frames that what is trimmed of a block fills.
    private static func fullFrames(of block: inout Block) -> [UInt8] {
        var frames: [UInt8] = []
        while block.trimmer.output.count > Self.frameBytesMax {
            frames += Self.frame(of: &block, isLast: false)
        }
        return frames
    }

    private static func end(_ block: inout Block) -> Piece {
        let frames = Self.fullFrames(of: &block) + Self.frame(of: &block, isLast: true)
        return .made(frames, cutBytes: block.trimmer.cutBytes)
    }

    /// The next frame for nghttp2, as full as it can be.
    private static func frame(of block: inout Block, isLast: Bool) -> [UInt8] {
        let fields = block.trimmer.takeOutput(atMost: Self.frameBytesMax)
        // Of the first frame's flags only the end of the stream still holds.
        let endsStream = block.isBegun ? 0 : block.head.flags & 0x1
        let head = Self.head(
            block.isBegun ? Self.continuation : Self.headers,
            flags: endsStream | (isLast ? 0x4 : 0),
            block.head.stream,
            payloadBytes: fields.count
        )
        block.isBegun = true
        return head + fields
    }

    private static func head(
        _ type: UInt8,
        flags: UInt8,
        _ stream: ArraySlice<UInt8>,
        payloadBytes count: Int
    ) -> [UInt8] {
        let length = [16, 8, 0].map { UInt8(truncatingIfNeeded: count >> $0) }
        return length + [type, flags] + stream
    }
}
