import Basics
package import Histories

/// One of the statements at the top of the board.
package struct BoardTile: Sendable {
    /// Its colour; nil for none.
    package let tone: RunStatus?
    package let title: String
    package let detail: String

    init(_ tone: RunStatus?, _ title: String, _ detail: String) {
        self.tone = tone
        self.title = title
        self.detail = detail
    }

    var json: JSONText {
        .object([
            ("tone", .string(self.tone?.rawValue ?? "")), ("title", .string(self.title)),
            ("detail", .string(self.detail)),
        ])
    }
}
