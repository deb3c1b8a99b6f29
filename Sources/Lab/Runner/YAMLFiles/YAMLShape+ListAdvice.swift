import Basics

extension YAMLShape {
    /// How to write `text` as the list that this shape takes; nil if it takes none.
    func listAdvice(for text: String) -> String? {
        switch self {
        case .list(.scalar, _):
            return Self.argumentAdvice(for: text)
        case .list(let item, _):
            let words = text.split { $0.isWhitespace || $0 == "," }.map(String.init)
            let items = item.hasForm(accepting: text) ? [text] : words
            let values = items.map { Int64($0).map(JSONText.integer) ?? .string($0) }
            return "write it as \(JSONText.array(values).inlineYAML)"
        case .either(let shapes):
            // Any other text may be a misspelt choice.
            guard text.contains(" ") else { return nil }
            return shapes.lazy.compactMap { shape in
                if case .list(.scalar, _) = shape { shape.listAdvice(for: text) } else { nil }
            }.first
        default:
            return nil
        }
    }

    /// Splits a command line at its spaces, unless a shell would do more with it than that.
    private static func argumentAdvice(for text: String) -> String {
        let words = text.split(separator: " ").map(String.init)
        let isPlain = text.allSatisfy { $0.isLetter || $0.isNumber || " -_./:,=@%+{}".contains($0) }
        let setsVariable = words.first.map { $0.contains("=") && !$0.hasPrefix("-") } ?? false
        guard isPlain, !setsVariable else {
            let command = JSONText.strings(["sh", "-c", text]).inlineYAML
            return "list each argument without a shell's syntax, or write a command as \(command)"
        }
        return "write it as \(JSONText.strings(words).inlineYAML)"
    }

    /// Whether it is a text of a given form, and `string` has that form with all its spaces.
    private func hasForm(accepting string: String) -> Bool {
        switch self {
        case .text(let text): text.pattern != nil && text.matches(string)
        case .either(let shapes): shapes.contains { $0.hasForm(accepting: string) }
        default: false
        }
    }
}
