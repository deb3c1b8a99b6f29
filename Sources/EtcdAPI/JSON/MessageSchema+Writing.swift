package import Basics

extension MessageSchema {
    /// Writes a message as etcd's gateway does, from its wire bytes: the fields that are there under their
    /// own names, bytes in base64, numbers of 64 bits as strings, enums by name.
    package func write(_ bytes: Span<UInt8>, to writer: inout JSONWriter) throws(WireError) {
        try self.write(bytes, [WireCursor(bytes)], to: &writer)
    }

    /// A message may come in pieces, and the elements of a list need not follow each other.
    fileprivate func write(
        _ bytes: Span<UInt8>,
        _ pieces: [WireCursor],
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
            writer.name(field.name)
            guard field.count == .repeated else {
                try field.write(bytes, own[...], to: &writer)
                continue
            }
            writer.open("[")
            for place in own.indices { try field.write(bytes, own[place...place], to: &writer) }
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
        to writer: inout JSONWriter
    ) throws(WireError) {
        guard var last = values.last else { return }
        switch self.kind {
        case .message(let schema):
            var pieces: [WireCursor] = []
            for var value in values { pieces.append(try value.cursor.nested(bytes, value.tag)) }
            try schema().write(bytes, pieces, to: &writer)
        case .bytes:
            let range = try last.cursor.lengthDelimited(bytes, last.tag)
            writer.base64(bytes.extracting(range))
        case .string: writer.string(try last.cursor.string(bytes, last.tag))
        case .bool, .int32, .int64, .uint32, .uint64, .enumeration:
            let numbers = try last.cursor.varints(bytes, last.tag)
            for number in numbers { self.write(number, to: &writer) }
        }
    }

    private func write(_ bits: UInt64, to writer: inout JSONWriter) {
        switch self.kind {
        case .bool: writer.bool(bits != 0)
        case .int64: writer.string(String(Int64(bitPattern: bits)))
        case .uint64: writer.string(String(bits))
        case .uint32: writer.uint64(UInt64(UInt32(truncatingIfNeeded: bits)))
        case .enumeration(let names) where bits < names.count: writer.string(names[Int(bits)])
        default: writer.int64(Int64(Int32(truncatingIfNeeded: bits)))
        }
    }
}
