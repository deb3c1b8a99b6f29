package import Basics

/// How a message is written as JSON; in each, the fields that are there stand under their own names.
package enum JSONStyle: Sendable {
    /// As etcd's gateway: bytes in base64, numbers of 64 bits as strings, enums by name.
    case gateway
    /// As etcdctl, which writes Go's structs: bytes in base64, enums by number, a oneof in an object.
    case structs
    /// For people: bytes as text, enums by name.
    case text

    /// Bytes that are no text stay in base64 for people too, in an object that says so.
    package func write(_ bytes: Span<UInt8>, to writer: inout JSONWriter) {
        guard self == .text else { return writer.base64(bytes) }
        let copy = bytes.indices.map { bytes[$0] }
        if String(validating: copy, as: UTF8.self) != nil { return writer.string(utf8: copy) }
        writer.open("{")
        writer.name("base64")
        writer.base64(bytes)
        writer.close("}")
    }
}

extension MessageSchema {
    /// Writes a message from its wire bytes.
    package func write(
        _ bytes: Span<UInt8>,
        as style: JSONStyle = .gateway,
        to writer: inout JSONWriter
    ) throws(WireError) {
        try self.write(bytes, [WireCursor(bytes)], style, to: &writer)
    }

    /// A message may come in pieces, and the elements of a list need not follow each other.
    fileprivate func write(
        _ bytes: Span<UInt8>,
        _ pieces: [WireCursor],
        _ style: JSONStyle,
        to writer: inout JSONWriter
    ) throws(WireError) {
        var values: [WireValue] = []
        for var cursor in pieces {
            while let tag = try cursor.nextTag(bytes) {
                values.append(WireValue(tag: tag, cursor: cursor))
                try cursor.skip(bytes, tag)
            }
        }
        writer.open("{")
        for field in self.fields {
            let own = values.filter { $0.tag.number == field.number }
            guard !own.isEmpty else { continue }
            let isWrapped = style == .structs && field.count == .oneOf
            if isWrapped {
                // Of the answers only a transaction's have one.
                writer.name("Response")
                writer.open("{")
            }
            defer { if isWrapped { writer.close("}") } }
            writer.name(field.name)
            guard field.count == .repeated else {
                try field.write(bytes, own[...], style, to: &writer)
                continue
            }
            writer.open("[")
            for place in own.indices {
                try field.write(bytes, own[place...place], style, to: &writer)
            }
            writer.close("]")
        }
        writer.close("}")
    }
}

/// Where a field's value begins.
private struct WireValue {
    var tag: WireTag
    var cursor: WireCursor
}

extension FieldSchema {
    /// Of several values of one field the last counts; messages are merged.
    fileprivate func write(
        _ bytes: Span<UInt8>,
        _ values: ArraySlice<WireValue>,
        _ style: JSONStyle,
        to writer: inout JSONWriter
    ) throws(WireError) {
        guard var last = values.last else { return }
        switch self.kind {
        case .message(let schema):
            var pieces: [WireCursor] = []
            for var value in values { pieces.append(try value.cursor.nested(bytes, value.tag)) }
            try schema().write(bytes, pieces, style, to: &writer)
        case .bytes:
            let range = try last.cursor.lengthDelimited(bytes, last.tag)
            style.write(bytes.extracting(range), to: &writer)
        case .string: writer.string(try last.cursor.string(bytes, last.tag))
        case .bool, .int32, .int64, .uint32, .uint64, .enumeration:
            let numbers = try last.cursor.varints(bytes, last.tag)
            for number in numbers { self.write(number, style, to: &writer) }
        }
    }

    private func write(_ bits: UInt64, _ style: JSONStyle, to writer: inout JSONWriter) {
        switch self.kind {
        case .bool: writer.bool(bits != 0)
        case .int64 where style == .gateway: writer.string(String(Int64(bitPattern: bits)))
        case .uint64 where style == .gateway: writer.string(String(bits))
        case .int64: writer.int64(Int64(bitPattern: bits))
        case .uint64: writer.uint64(bits)
        case .uint32: writer.uint64(UInt64(UInt32(truncatingIfNeeded: bits)))
        case .enumeration(let names) where style != .structs && bits < names.count:
            writer.string(names[Int(bits)])
        default: writer.int64(Int64(Int32(truncatingIfNeeded: bits)))
        }
    }
}
