import Basics
import LabEvents
import YAMLFiles

/// The items of `forbiddenLogs` and `requiredLogs` in an experiment file.
enum LogTextDescription {
    private static let line = YAMLShape.text(
        YAMLText("a text", pattern: "[^\\n\\r]{1,500}", rule: "one line of up to 500 characters")
    )
    private static let explicitForm = YAMLObject(
        "log text",
        "Either a pattern or a literal text.",
        [
            YAMLField("pattern", Self.line, "A regular expression that a part of a line matches."),
            YAMLField("literal", Self.line, "A text in which no character has a special meaning."),
        ]
    )
    static let list = YAMLShape.list(
        .either([Self.line, .object(Self.explicitForm)]),
        count: 0...100
    )

    static func read(_ list: YAMLValue, _ problems: inout [YAMLProblem]) -> [LogText] {
        list.items.compactMap { item in
            guard let text = item.string else { return Self.readExplicitForm(item, &problems) }
            if Self.looksLikePattern(text) {
                let pattern = Self.explicit(LogText(text, isPattern: true)).inlineYAML
                let literal = Self.explicit(LogText(text)).inlineYAML
                problems.append(
                    item.problem(
                        "this text looks like a regular expression; write \(pattern) if it is one, or else \(literal)"
                    )
                )
            }
            return LogText(text)
        }
    }

    /// Nil if there are none.
    static func document(_ texts: [LogText]) -> JSONText? {
        guard !texts.isEmpty else { return nil }
        return .array(
            texts.map {
                $0.isPattern || Self.looksLikePattern($0.text)
                    ? Self.explicit($0) : .string($0.text)
            }
        )
    }

    private static func readExplicitForm(
        _ item: YAMLValue,
        _ problems: inout [YAMLProblem]
    ) -> LogText? {
        guard item.isMapping else { return nil }
        guard item.entries.count == 1, let entry = item.entries.first else {
            problems.append(item.problem("a log text needs either \"pattern\" or \"literal\""))
            return nil
        }
        guard let string = entry.value.string else { return nil }
        let text = LogText(string, isPattern: entry.key == "pattern")
        if text.isPattern, LogPattern(string) == nil {
            problems.append(
                entry.value.problem(
                    "\(text.quoted) is not a valid regular expression; put a backslash before each of ( ) [ ] { } * + ? \\ that stands for itself"
                )
            )
        }
        return text
    }

    private static func explicit(_ text: LogText) -> JSONText {
        .object([(text.isPattern ? "pattern" : "literal", .string(text.text))])
    }

    /// Many formats of logs divide their columns by a bar between spaces.
    private static func looksLikePattern(_ text: String) -> Bool {
        [".*", ".+", "\\d", "\\s", "\\w", "(?"].contains { text.contains($0) }
            || text.contains(/(^|[^ ])\||\|([^ ]|$)/)
    }
}
