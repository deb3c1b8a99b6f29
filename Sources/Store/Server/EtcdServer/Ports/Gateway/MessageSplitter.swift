import Basics
import EtcdAPI
import NIOCore

/// Cuts the pieces of a long protobuf message into runs of whole fields, which can be encoded by themselves.
///
/// A piece may end inside a nested message, such as a range in a transaction, but not inside another value.
struct MessageSplitter {
    enum Part {
        /// Whole fields of the innermost open message.
        case fields(ByteBuffer, MessageSchema)
        /// The start and the end of a field whose message spans pieces.
        case fieldStart(name: String, isRepeated: Bool)
        case fieldEnd
    }

    struct BrokenValue: Error {}

    private let schema: MessageSchema
    /// The nested messages that have not ended, the outermost first, and the offsets of their ends.
    private var open: [(schema: MessageSchema, end: Int)] = []
    private var offset = 0

    init(_ schema: MessageSchema) { self.schema = schema }

    mutating func split(_ piece: ByteBuffer) throws -> [Part] {
        var (rest, parts) = (piece, [Part]())
        while rest.readableBytes > 0 {
            let (schema, end) = self.open.last ?? (self.schema, .max)
            let available = min(rest.readableBytes, end - self.offset)
            let whole = Self.wholeFieldBytes(rest.readableBytesUInt8Span.extracting(..<available))
            if whole > 0, let fields = rest.readSlice(length: whole) {
                self.offset += whole
                parts.append(.fields(fields, schema))
            } else {
                parts.append(try self.beginField(of: schema, &rest))
            }
            while self.open.last?.end == self.offset {
                self.open.removeLast()
                parts.append(.fieldEnd)
            }
        }
        return parts
    }

    private static func wholeFieldBytes(_ bytes: Span<UInt8>) -> Int {
        var cursor = WireCursor(bytes)
        var count = 0
        while let tag = try? cursor.nextTag(bytes), (try? cursor.skip(bytes, tag)) != nil {
            count = cursor.position
        }
        return count
    }

    /// Reads the tag and the length of a message that the piece does not complete.
    private mutating func beginField(
        of schema: MessageSchema,
        _ rest: inout ByteBuffer
    ) throws -> Part {
        let (number, length, headBytes) = try Self.head(rest.readableBytesUInt8Span)
        guard let field = schema.messageField(number) else { throw BrokenValue() }
        rest.moveReaderIndex(forwardBy: headBytes)
        self.offset += headBytes
        self.open.append((field.schema, self.offset + length))
        return .fieldStart(name: field.name, isRepeated: field.isRepeated)
    }

    private static func head(_ bytes: Span<UInt8>) throws -> (number: Int, length: Int, bytes: Int)
    {
        var cursor = WireCursor(bytes)
        guard let tag = try cursor.nextTag(bytes) else { throw BrokenValue() }
        let length = Int(try cursor.varint(bytes))
        return (tag.number, length, cursor.position)
    }
}
