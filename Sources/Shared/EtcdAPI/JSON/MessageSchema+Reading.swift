package import Basics

/// How much of protobuf's JSON is understood.
package enum JSONDialect: Sendable {
    /// Up to etcd 3.5: base64 only in its padded standard form, and no enum's name that is unknown.
    case before36
    /// Any base64, whole numbers also as `1.0` or `1e3`; an unknown name of an enum is passed over, and a
    /// field that is given twice is refused.
    case from36
}

extension MessageSchema {
    /// The wire bytes of the message that a text begins with.
    ///
    /// Fields go by their names or those in camel case, unknown ones and `null` are passed over, numbers
    /// may stand in quotes, enums go by name or number.
    package func encode(json text: [UInt8], _ dialect: JSONDialect) throws(JSONError) -> [UInt8] {
        // A message in a list is two levels of JSON.
        var reader = JSONReader(text, depthMax: 2 * WireCursor.depthMax)
        var writer = WireWriter(reserving: text.count)
        try self.read(&reader, dialect, into: &writer)
        return writer.bytes
    }

    fileprivate func read(
        _ reader: inout JSONReader,
        _ dialect: JSONDialect,
        into writer: inout WireWriter
    ) throws(JSONError) {
        // Bit 0 stands for all fields of the oneof.
        var given: UInt64 = 0
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            guard
                let place = self.fields.firstIndex(where: {
                    $0.name == name || $0.otherName == name
                })
            else { return try reader.skip() }
            if try reader.null() { return }
            let field = self.fields[place]
            let bit: UInt64 = field.count == .oneOf ? 1 : 2 << UInt64(place)
            guard given & bit == 0 || dialect == .before36 else {
                let what = field.count == .oneOf ? "no alternative to" : "only one"
                throw JSONError(expected: "\(what) \"\(name)\"", offset: reader.position)
            }
            given |= bit
            guard field.count == .repeated else {
                return try field.read(&reader, dialect, into: &writer)
            }
            try reader.array { (reader: inout JSONReader) throws(JSONError) in
                try field.read(&reader, dialect, into: &writer)
            }
        }
    }
}

extension FieldSchema {
    /// Reads one value, and writes it even when it is zero: it may choose a oneof, or be one of a list.
    fileprivate func read(
        _ reader: inout JSONReader,
        _ dialect: JSONDialect,
        into writer: inout WireWriter
    ) throws(JSONError) {
        let found = try reader.kind()
        let start = reader.position
        switch (self.kind, found) {
        case (.message(let schema), .object):
            return try writer.nested(self.number) { (writer: inout WireWriter) throws(JSONError) in
                try schema().read(&reader, dialect, into: &writer)
            }
        case (.string, .string):
            return writer.string(self.number, try reader.string(), always: true)
        case (.bool, .boolean):
            return writer.bool(self.number, try reader.bool(), always: true)
        case (.bytes, .string):
            // `base64` breaks its lines, and Go reads across them.
            let text = try reader.stringBytes().filter { $0 != 0x0A && $0 != 0x0D }
            if let bytes = Base64.decode(text, dialect == .before36 ? .strict : .lenient) {
                return writer.bytes(self.number, bytes, always: true)
            }
        case (.enumeration(let names), .string):
            if let value = names.firstIndex(of: try reader.string()) {
                return writer.uint64(self.number, UInt64(value), always: true)
            }
            if dialect == .from36 { return }
        case (_, .number), (_, .string):
            let text = found == .number ? try reader.number() : try reader.string()
            if let value = Self.whole(text, dialect), self.range?.contains(value) == true {
                return writer.uint64(self.number, UInt64(truncatingIfNeeded: value), always: true)
            }
        default: break
        }
        throw JSONError(expected: "\(self.expectation) for \"\(self.name)\"", offset: start)
    }

    private static func whole(_ text: String, _ dialect: JSONDialect) -> Int128? {
        if let value = Int128(text) { return value }
        // Beyond 53 bits the number that is read may be another than the one that was written.
        guard dialect == .from36, let value = Double(text), value.magnitude < 0x1p53 else {
            return nil
        }
        return Int64(exactly: value).map { Int128($0) }
    }

    private var range: ClosedRange<Int128>? {
        switch self.kind {
        case .int32, .enumeration: Int128(Int32.min)...Int128(Int32.max)
        case .int64: Int128(Int64.min)...Int128(Int64.max)
        case .uint32: 0...Int128(UInt32.max)
        case .uint64: 0...Int128(UInt64.max)
        case .bytes, .string, .bool, .message: nil
        }
    }

    private var expectation: String {
        switch self.kind {
        case .bytes: "base64"
        case .string: "a string"
        case .bool: "true or false"
        case .int32: "a whole number of 32 bits"
        case .int64: "a whole number of 64 bits"
        case .uint32: "a whole number of 32 bits without sign"
        case .uint64: "a whole number of 64 bits without sign"
        case .enumeration(let names): "one of \(names.joined(separator: ", "))"
        case .message: "an object"
        }
    }
}
