/// Splits the text of a fault into words, and quotes a word such as a path with a space.
///
/// A word in double quotes may contain anything; a backslash there escapes the next character.
enum QuotedWords {
    static func quoted(_ word: String) -> String {
        guard word.isEmpty || word.contains(where: { $0 == " " || $0 == "\"" }) else { return word }
        let escaped = word.flatMap { $0 == "\"" || $0 == "\\" ? ["\\", $0] : [$0] }
        return "\"\(String(escaped))\""
    }

    static func split(_ text: String) throws(FaultSyntaxError) -> [String] {
        var words: [String] = []
        var word: String?
        var (isQuoted, isEscaped) = (false, false)
        for character in text {
            if isEscaped {
                word?.append(character)
                isEscaped = false
            } else if isQuoted, character == "\\" {
                isEscaped = true
            } else if character == "\"" {
                word = word ?? ""
                isQuoted.toggle()
            } else if !isQuoted, character == " " {
                if let word { words.append(word) }
                word = nil
            } else {
                word = word ?? ""
                word?.append(character)
            }
        }
        guard !isQuoted else { throw FaultSyntaxError("\(text): a closing quote is missing") }
        return words + (word.map { [$0] } ?? [])
    }
}
