import Histories

/// What a run forbids or requires in a line of a member's log.
package struct LogText: Sendable, Hashable {
    package let text: String
    /// Whether the text is a regular expression.
    package let isPattern: Bool

    package init(_ text: String, isPattern: Bool = false) {
        self.text = text
        self.isPattern = isPattern
    }

    /// The text in quotes, safe for a terminal.
    package var quoted: String { "\"\(self.text.escapingControls)\"" }

    /// Completes "n1 logged".
    package var phrase: String { self.isPattern ? "a match of \(self.quoted)" : self.quoted }
}
