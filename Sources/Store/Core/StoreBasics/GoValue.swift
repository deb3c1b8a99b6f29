import Basics

/// Values as Go's flag package reads them, with its words for what it refuses.
package enum GoValue {
    package static func boolean(_ text: String) -> Bool? {
        switch text {
        case "1", "t", "T", "TRUE", "true", "True": true
        case "0", "f", "F", "FALSE", "false", "False": false
        default: nil
        }
    }

    /// A Go integer as flags take it: decimal, 0x, 0o, 0b, or octal behind a zero, with single
    /// underscores between digits; nil when it is none or too large.
    ///
    /// Only signed kinds take a sign, be it a plus.
    package static func integer<Number: FixedWidthInteger>(
        _ text: String,
        as: Number.Type
    ) -> Number? {
        guard let literal = Literal(text, isSigned: Number.isSigned) else { return nil }
        return Number(literal.sign + literal.digits, radix: literal.radix)
    }

    package static func integerRefusal<Number: FixedWidthInteger>(
        _ text: String,
        as kind: Number.Type
    ) -> String? {
        if self.integer(text, as: kind) != nil { return nil }
        return Literal(text, isSigned: Number.isSigned) == nil
            ? "parse error" : "value out of range"
    }

    /// A whole number in decimal digits and nothing else, so that "08" is eight (Go's Atoi).
    package static func decimal(_ text: String) -> Int64? {
        let digits = text.first == "-" || text.first == "+" ? text.dropFirst() : text[...]
        guard !digits.isEmpty, digits.utf8.allSatisfy(Self.isDigit) else { return nil }
        return Int64(text)
    }

    /// Nanoseconds of a Go duration such as "1h2m3.5s"; nil when it is none.
    package static func nanoseconds(_ text: String) -> Int64? {
        let isNegative = text.first == "-"
        let rest = isNegative || text.first == "+" ? text.dropFirst() : text[...]
        if rest == "0" { return 0 }
        // Of each part, what is less than a nanosecond is cut off.
        let total = Self.spans.thousandths(of: rest)?.reduce(0) { $0 + $1 / 1_000 }
        return total.flatMap { Int64(exactly: isNegative ? -$0 : $0) }
    }

    /// Go takes the Greek letter beside the micro sign.
    private static let spans = QuantityParser(QuantityParser.spans.units + [("\u{3BC}s", 1_000)])

    private static func isDigit(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")) ~= byte
    }
}

/// The parts of a Go integer literal, however large.
private struct Literal {
    let sign: String
    let radix: Int
    /// At least one, all below the radix.
    let digits: String

    init?(_ text: String, isSigned: Bool) {
        let hasSign = text.first == "-" || text.first == "+"
        guard isSigned || !hasSign else { return nil }
        self.sign = text.first == "-" ? "-" : ""
        let body = hasSign ? text.dropFirst() : text[...]
        let prefixLength: Int
        (self.radix, prefixLength) = Self.radix(body)
        let parts = body.dropFirst(prefixLength).split(
            separator: "_",
            omittingEmptySubsequences: false
        )
        // One underscore may also follow the prefix; none may stand elsewhere at an end.
        let isAfterPrefix = prefixLength > 0 && parts.count > 1 && parts[0].isEmpty
        let groups = isAfterPrefix ? parts.dropFirst() : parts[...]
        let radix = self.radix
        guard
            groups.allSatisfy({ group in
                !group.isEmpty
                    && group.allSatisfy { $0.isASCII && ($0.hexDigitValue ?? 16) < radix }
            })
        else { return nil }
        self.digits = groups.joined()
    }

    private static func radix(_ body: Substring) -> (radix: Int, prefixLength: Int) {
        switch body.prefix(2).lowercased() {
        case "0x": (16, 2)
        case "0o": (8, 2)
        case "0b": (2, 2)
        default: body.count > 1 && body.first == "0" ? (8, 1) : (10, 0)
        }
    }
}
