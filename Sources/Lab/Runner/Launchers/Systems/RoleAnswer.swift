/// A member's role, and the term of the same answer.
struct RoleAnswer {
    let role: String?
    var term: Int64?

    /// Reads the first two words, as in `leader 7`.
    init(_ text: String) {
        let words = text.split(whereSeparator: \.isWhitespace)
        self.role = words.first.map { word in
            String(word.prefix(20).filter { $0.isLetter || $0.isNumber || "-_".contains($0) })
        }
        self.term = words.dropFirst().first.flatMap { Int64($0) }
    }
}
