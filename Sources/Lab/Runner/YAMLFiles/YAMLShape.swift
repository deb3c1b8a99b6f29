/// What a value in a file must look like.
///
/// One description serves three readers: the strict reader refuses what does not fit, `tern schema`
/// prints it as JSON schema for editors, and both use the same summaries. What it cannot say (two
/// members with the same name) is checked after it, by whoever turns the document into a value.
package indirect enum YAMLShape: Sendable {
    case text(YAMLText)
    case choice([String])
    case integer(ClosedRange<Int>)
    case number(ClosedRange<Double>)
    case boolean
    /// A span of time with its unit.
    case duration
    /// A number of bytes, with a unit or plain.
    case bytes
    /// Any scalar, kept as it was written: what is passed on to another program.
    case scalar
    /// No value: `null`, or nothing at all.
    case null
    /// Any value that JSON can express.
    case anything
    case list(YAMLShape, count: ClosedRange<Int>)
    /// A mapping from keys of the user's choice to values of one shape.
    case table(keys: YAMLText, YAMLShape)
    case object(YAMLObject)
    /// The first of these whose kind of value (scalar, list, mapping, word, number…) fits.
    case either([YAMLShape])
}

/// The form of a string.
package struct YAMLText: Sendable {
    /// What it is, as in "expected a member name".
    package var noun: String
    /// A regular expression that the whole string must match, in the dialect that Swift and JSON
    /// schema (ECMA 262) share; nil accepts everything but the empty string.
    package var pattern: String?
    /// What the pattern demands, as in "letters, digits, dots and dashes".
    package var rule: String?
    /// All that it accepts, if that is a list of words.
    private(set) var words: [String] = []

    package init(_ noun: String, pattern: String? = nil, rule: String? = nil) {
        self.noun = noun
        self.pattern = pattern
        self.rule = rule
    }

    /// One of these words, which must have no special meaning in a pattern.
    package init(_ noun: String, words: [String]) {
        self.init(noun, pattern: words.joined(separator: "|"), rule: words.joined(separator: ", "))
        self.words = words
    }
}

/// A mapping with fixed keys.
package struct YAMLObject: Sendable {
    /// What it is, as in `unknown key "memebers" in cluster`.
    package var name: String
    package var summary: String
    /// Its keys in the order in which they are documented.
    package var fields: [YAMLField]

    package init(_ name: String, _ summary: String, _ fields: [YAMLField]) {
        self.name = name
        self.summary = summary
        self.fields = fields
    }
}

package struct YAMLField: Sendable {
    package var key: String
    package var shape: YAMLShape
    package var isRequired: Bool
    /// What it means, with its unit and its default, in whole sentences.
    package var summary: String

    package init(
        _ key: String,
        _ shape: YAMLShape,
        required: Bool = false,
        _ summary: String
    ) {
        self.key = key
        self.shape = shape
        self.isRequired = required
        self.summary = summary
    }
}

extension YAMLShape {
    /// The text that follows "expected" in an error message.
    package var expectation: String {
        switch self {
        case .text(let text):
            [text.noun, text.rule.map { "(\($0))" }].compactMap(\.self).joined(separator: " ")
        case .choice(let words): Self.alternatives(words.map { "\"\($0)\"" })
        case .integer(let range):
            "an integer \(Self.span(range.lowerBound, range.upperBound, range.upperBound == .max))"
        case .number(let range):
            "a number \(Self.span(range.lowerBound, range.upperBound, range.upperBound == .infinity))"
        case .boolean: "true or false"
        case .duration: "a duration such as 500ms, 1m30s or 24h"
        case .bytes: "a size such as 64MiB or 10kB, or a number of bytes"
        case .scalar: "a single value"
        case .null: "nothing"
        case .anything: "any value"
        case .list: "a list"
        case .table: "a mapping"
        case .object(let object): "a mapping (\(object.name))"
        case .either(let shapes): Self.alternatives(shapes.map(\.expectation))
        }
    }

    private static func alternatives(_ words: [String]) -> String {
        guard let last = words.last, words.count > 1 else { return words.first ?? "nothing" }
        return words.dropLast().joined(separator: ", ") + " or " + last
    }

    private static func span<Bound>(_ low: Bound, _ high: Bound, _ isOpen: Bool) -> String {
        isOpen ? "of at least \(low)" : "from \(low) to \(high)"
    }
}
