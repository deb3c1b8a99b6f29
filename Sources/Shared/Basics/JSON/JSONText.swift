/// A JSON value whose objects keep the order they are written in, so that files read well and the same
/// value gives the same bytes.
package indirect enum JSONText: Sendable, Equatable {
    case null
    case boolean(Bool)
    case integer(Int64)
    /// Any other number; must be finite.
    case number(Double)
    case string(String)
    case array([JSONText])
    case object([(String, JSONText)])

    package static func integer(_ value: Int) -> JSONText { .integer(Int64(value)) }
    package static func integers(_ values: [Int]) -> JSONText { .array(values.map(Self.integer)) }
    package static func strings(_ values: [String]) -> JSONText { .array(values.map(Self.string)) }
    package static func optional(_ value: Int64?) -> JSONText { value.map(Self.integer) ?? .null }

    /// Equal when they print the same.
    package static func == (left: JSONText, right: JSONText) -> Bool {
        left.compact() == right.compact()
    }

    /// On one line, without spaces; unless told, safe inside an HTML script element.
    package func compact(_ escapes: JSONEscapes = .script) -> String {
        self.text(escapes, newline: "", joinsScalars: false)
    }

    /// A line for every value, two spaces to a level, with a final newline.
    package func indented() -> String {
        self.text(.script, newline: "\n", joinsScalars: false) + "\n"
    }

    /// The same for a terminal: a list of scalars stays on one line.
    package var pretty: String { self.text(.plain, newline: "\n", joinsScalars: true) + "\n" }

    /// `newline` is what begins a line at this level; empty when all is on one.
    private func text(_ escapes: JSONEscapes, newline: String, joinsScalars: Bool) -> String {
        let inner = newline.isEmpty ? "" : newline + "  "
        func text(_ value: JSONText) -> String {
            value.text(escapes, newline: inner, joinsScalars: joinsScalars)
        }
        func lines(_ parts: [String]) -> String {
            parts.isEmpty ? "" : inner + parts.joined(separator: "," + inner) + newline
        }
        switch self {
        case .null: return "null"
        case .boolean(let value): return "\(value)"
        case .integer(let value): return "\(value)"
        case .number(let value): return "\(value)"
        case .string(let value): return escapes.quoted(value)
        case .array(let items) where joinsScalars && items.allSatisfy(\.isScalar):
            return "[\(items.map(text).joined(separator: ", "))]"
        case .array(let items): return "[\(lines(items.map(text)))]"
        case .object(let members):
            let colon = newline.isEmpty ? ":" : ": "
            return "{\(lines(members.map { escapes.quoted($0) + colon + text($1) }))}"
        }
    }

    private var isScalar: Bool {
        switch self {
        case .array, .object: false
        default: true
        }
    }
}
