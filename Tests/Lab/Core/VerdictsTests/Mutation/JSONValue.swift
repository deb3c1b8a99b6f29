import Foundation

/// A line of a history file, or a part of one.
enum JSONValue: Hashable, Sendable, Codable {
    case number(Int64)
    case text(String)
    case flag(Bool)
    case list([JSONValue])
    case object([String: JSONValue])

    init(from decoder: any Decoder) throws {
        let value = try decoder.singleValueContainer()
        if let number = try? value.decode(Int64.self) {
            self = .number(number)
        } else if let text = try? value.decode(String.self) {
            self = .text(text)
        } else if let flag = try? value.decode(Bool.self) {
            self = .flag(flag)
        } else if let list = try? value.decode([JSONValue].self) {
            self = .list(list)
        } else {
            self = .object(try value.decode([String: JSONValue].self))
        }
    }

    func encode(to encoder: any Encoder) throws {
        switch self {
        case .number(let number): try number.encode(to: encoder)
        case .text(let text): try text.encode(to: encoder)
        case .flag(let flag): try flag.encode(to: encoder)
        case .list(let list): try list.encode(to: encoder)
        case .object(let fields): try fields.encode(to: encoder)
        }
    }

    var string: String? { if case .text(let text) = self { text } else { nil } }
    var fields: [String: JSONValue] { if case .object(let fields) = self { fields } else { [:] } }

    subscript(_ name: String) -> JSONValue? { self.fields[name] }

    func setting(_ name: String, to value: JSONValue?) -> JSONValue {
        var fields = self.fields
        fields[name] = value
        return .object(fields)
    }
}
