/// A member's role, and what else the same answer tells.
struct RoleAnswer {
    private static let digestLengthMax = 128

    let role: String?
    var term: Int64?
    /// A committed position, and the digest of all that the member has applied up to there.
    private(set) var applied: (position: Int64, digest: String)?

    /// Reads words such as `leader 7 position=640 digest=9af1`, of which only the first is required.
    init(_ text: String) {
        let words = text.split(whereSeparator: \.isWhitespace)
        func value(after name: String) -> Substring? {
            words.first { $0.hasPrefix(name) }?.dropFirst(name.count)
        }
        self.role = words.first.map { word in
            String(word.prefix(20).filter { $0.isLetter || $0.isNumber || "-_".contains($0) })
        }
        self.term = words.dropFirst().first.flatMap { Int64($0) }
        if let position = value(after: "position=").flatMap({ Int64($0) }),
            let digest = value(after: "digest="), !digest.isEmpty
        {
            self.applied = (position, String(digest.prefix(Self.digestLengthMax)))
        }
    }

    init(_ answer: ClientAnswer) throws(ClientProcess.Mishap) {
        self.init(try answer.field("role", "a string"))
        self.term = try? answer.field("term", "an integer") as Int64
        guard let digest = answer.text(of: "digest"), !digest.isEmpty else { return }
        self.applied = (
            try answer.field("position", "an integer, because there is a digest"),
            String(digest.prefix(Self.digestLengthMax))
        )
    }
}
