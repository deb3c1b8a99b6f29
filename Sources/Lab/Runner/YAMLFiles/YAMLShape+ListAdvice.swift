import Basics

extension YAMLShape {
    /// How to write `text` as the list that this shape takes; nil if it takes no list of such items.
    func listAdvice(for text: String, at position: SourcePosition) -> String? {
        switch self {
        case .list(.scalar, _):
            return Self.argumentAdvice(for: text)
        case .list(let item, _):
            let words = text.split { $0.isWhitespace || $0 == "," }.map(String.init)
            let items = item.hasForm(accepting: text) ? [text] : words
            let values = items.compactMap { item.acceptedValue(of: $0, at: position) }
            guard !values.isEmpty, values.count == items.count else { return nil }
            return "write it as \(JSONText.array(values).inlineYAML)"
        case .either(let shapes):
            // Any other text may be a misspelt choice.
            guard text.contains(" ") else { return nil }
            return shapes.lazy.compactMap { shape in
                if case .list(.scalar, _) = shape { Self.argumentAdvice(for: text) } else { nil }
            }.first
        default:
            return nil
        }
    }

    /// Splits a command line at its spaces, unless it has a shell's special characters or sets a variable.
    private static func argumentAdvice(for text: String) -> String {
        let words = text.split(separator: " ").map(String.init)
        let isPlain = text.allSatisfy { $0.isLetter || $0.isNumber || " -_./:,=@%+{}".contains($0) }
        let setsVariable = words.first.map { $0.contains("=") && !$0.hasPrefix("-") } ?? false
        guard isPlain, !setsVariable else {
            let command = JSONText.strings(["sh", "-c", text]).inlineYAML
            return
                "list each argument without a shell's syntax, or write a whole command as \(command)"
        }
        return "write it as \(JSONText.strings(words).inlineYAML)"
    }

    /// The word as a string, or else as an integer; nil if this shape refuses both.
    private func acceptedValue(of word: String, at position: SourcePosition) -> JSONText? {
        func accepts(_ content: YAMLValue.Content) -> Bool {
            self.problems(in: YAMLValue(content, text: word, at: position)).isEmpty
        }
        if accepts(.string(word)) { return .string(word) }
        guard let number = Int(word), accepts(.integer(number)) else { return nil }
        return .integer(Int64(number))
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
