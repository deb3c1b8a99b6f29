import Basics
import Verdicts

/// One of the statements at the top of the board.
struct BoardTile: Sendable {
    /// Its colour; nil for none.
    private let tone: RunStatus?
    private let title: String
    private let detail: String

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
