import Basics

/// The answers of API v2, whose shapes differ by version: what is missing counts as empty.
extension JSONText {
    /// Nil for what is no JSON; a directory takes two levels.
    init?(reading bytes: [UInt8]) {
        var reader = JSONReader(bytes, depthMax: 2_100)
        guard let value = try? Self.value(&reader), (try? reader.end()) != nil else { return nil }
        self = value
    }

    subscript(name: String) -> JSONText {
        guard case .object(let members) = self else { return .null }
        return members.last { $0.0 == name }?.1 ?? .null
    }

    var text: String { if case .string(let text) = self { text } else { "" } }
    var whole: Int64 { if case .integer(let number) = self { number } else { 0 } }
    var items: [JSONText] { if case .array(let items) = self { items } else { [] } }
    var texts: [String] { self.items.map(\.text) }
    var isTrue: Bool { if case .boolean(true) = self { true } else { false } }
    var isNull: Bool { if case .null = self { true } else { false } }

    private static func value(_ reader: inout JSONReader) throws(JSONError) -> JSONText {
        switch try reader.kind() {
        case .object:
            var members: [(String, JSONText)] = []
            try reader.object { (reader, name) throws(JSONError) in
                members.append((name, try self.value(&reader)))
            }
            return .object(members)
        case .array:
            var items: [JSONText] = []
            try reader.array { (reader) throws(JSONError) in items.append(try self.value(&reader)) }
            return .array(items)
        case .string: return .string(try reader.string())
        case .number: return .optional(Int64(try reader.number()))
        case .boolean: return .boolean(try reader.bool())
        case .null:
            try reader.skip()
            return .null
        }
    }
}
