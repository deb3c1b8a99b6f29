package import Basics
import Yams

extension JSONText {
    /// The value as YAML in block style, with a final newline.
    package var yaml: String { self.yaml(inlineFrom: .max) }

    /// The same, but a list or mapping that is nested `depth` deep takes one line.
    package func yaml(inlineFrom depth: Int) -> String {
        do {
            return try serialize(node: self.node(inlineFrom: depth), width: -1, allowUnicode: true)
        } catch {
            preconditionFailure("the emitter takes any valid UTF-8: \(error)")
        }
    }

    /// A list or mapping as one line of YAML, for a message.
    package var inlineYAML: String { String(self.yaml(inlineFrom: 0).dropLast()) }

    /// The value as JSON that a YAML reader accepts too, which needs more escapes.
    package var prettyForYAML: String {
        self.pretty.unicodeScalars.map { scalar in
            scalar == "\n" || scalar.isPrintableInYAML
                ? String(Character(scalar))
                : "\\u" + String(0x10000 + scalar.value, radix: 16).dropFirst()
        }.joined()
    }

    private func node(inlineFrom depth: Int) -> Node {
        switch self {
        case .object(let members):
            let pairs = members.map { (Self.scalar($0), $1.node(inlineFrom: depth - 1)) }
            return Node(pairs, Tag(.map), depth > 0 ? .block : .flow)
        case .array(let items):
            return Node(
                items.map { $0.node(inlineFrom: depth - 1) },
                Tag(.seq),
                depth > 0 ? .block : .flow
            )
        case .string(let string): return Self.scalar(string)
        default: return Node(self.compact(.plain), Tag(.str), .plain)
        }
    }

    /// A string has quotes unless every reader of YAML 1.1 or 1.2 takes it for a string.
    private static func scalar(_ string: String) -> Node {
        let reserved = ["true", "false", "null", "yes", "no", "on", "off", "y", "n"]
        let isWord = string.first.map { $0.isLetter || "/_".contains($0) } == true
        let isDuration = string.last.map { "smh".contains($0) } == true
        let isPlain =
            (isWord || isDuration) && !reserved.contains(string.lowercased())
            && string.utf8.allSatisfy(Self.isPlainByte)
        return Node(string, Tag(.str), isPlain ? .plain : .doubleQuoted)
    }

    private static func isPlainByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"):
            true
        default: "/_-.:+@%".utf8.contains(byte)
        }
    }
}

extension Unicode.Scalar {
    /// Whether it can stand unescaped within a line of YAML.
    package var isPrintableInYAML: Bool {
        switch self.value {
        case ..<0x20, 0x7F...0x9F, 0x2028, 0x2029, 0xFEFF, 0xFFFE, 0xFFFF: false
        default: true
        }
    }
}

extension YAMLValue {
    /// The value as JSON, the way the strict reader understood it.
    package var json: JSONText {
        switch self.content {
        case .null: .null
        case .boolean(let boolean): .boolean(boolean)
        case .integer(let integer): .integer(integer)
        case .number(let number): .number(number)
        case .string(let string): .string(string)
        case .list(let items): .array(items.map(\.json))
        case .mapping(let entries): .object(entries.map { ($0.key, $0.value.json) })
        }
    }
}
