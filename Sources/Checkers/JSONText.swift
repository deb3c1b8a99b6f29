import Basics

/// A JSON value whose objects keep the order they are written in, so that files read well and the
/// same report gives the same bytes.
package indirect enum JSONText {
    case null
    case bool(Bool)
    case integer(Int64)
    case string(String)
    case array([JSONText])
    case object([(String, JSONText)])

    package static func integer(_ value: Int) -> JSONText { .integer(Int64(value)) }

    package static func integers(_ values: [Int]) -> JSONText {
        .array(values.map { .integer($0) })
    }

    package static func optional(_ value: Int64?) -> JSONText {
        value.map { .integer($0) } ?? .null
    }

    package static func strings(_ values: [String]) -> JSONText {
        .array(values.map { .string($0) })
    }

    /// The text, two spaces to a level, with a newline at its end.
    package func indented() -> String {
        var text = ""
        self.append(to: &text, indentation: "\n")
        text.append("\n")
        return text
    }

    /// The text on one line, safe inside an HTML script element.
    package func compact() -> String {
        var text = ""
        self.append(to: &text, indentation: nil)
        return text
    }

    private func append(to text: inout String, indentation: String?) {
        switch self {
        case .null: text.append("null")
        case .bool(let value): text.append(value ? "true" : "false")
        case .integer(let value): text.append(String(value))
        case .string(let value): text.append(JSONEscapes.script.quoted(value))
        case .array(let values):
            Self.append("[", "]", values.count, to: &text, indentation) { index, text, inner in
                values[index].append(to: &text, indentation: inner)
            }
        case .object(let members):
            Self.append("{", "}", members.count, to: &text, indentation) { index, text, inner in
                text.append(JSONEscapes.script.quoted(members[index].0))
                text.append(inner == nil ? ":" : ": ")
                members[index].1.append(to: &text, indentation: inner)
            }
        }
    }

    private static func append(
        _ open: String,
        _ close: String,
        _ count: Int,
        to text: inout String,
        _ indentation: String?,
        element: (Int, inout String, String?) -> Void
    ) {
        text.append(open)
        let inner = indentation.map { $0 + "  " }
        for index in 0..<count {
            if index > 0 { text.append(",") }
            if let inner { text.append(inner) }
            element(index, &text, inner)
        }
        if count > 0, let indentation { text.append(indentation) }
        text.append(close)
    }
}
