import Basics

/// Spans of time as people write them: `300ms`, `1.5s`, `1m30s`, `1h`.
///
/// A span is an `Int64` of nanoseconds everywhere in the lab, because a history's times are; only
/// its text has units.
public enum SpanText {
    /// The nanoseconds a text means, from 0 to about a year.
    ///
    /// - Throws: `FaultSyntaxError` for anything but decimal numbers, each with its unit.
    public static func parse(_ text: some StringProtocol) throws(FaultSyntaxError) -> Int64 {
        guard let nanoseconds = Measure.spans.total(of: text) else {
            throw FaultSyntaxError(
                "\"\(text)\" is not a duration: write a number and a unit, such as 300ms, 1.5s or"
                    + " 1m30s"
            )
        }
        guard nanoseconds <= Int128(4e16) else {
            throw FaultSyntaxError("\"\(text)\" is longer than a year")
        }
        return Int64(nanoseconds)
    }

    /// The shortest text that parses to exactly these nanoseconds.
    public static func print(_ nanoseconds: Int64) -> String {
        precondition(nanoseconds >= 0, "a span of \(nanoseconds) ns is negative")
        for (suffix, size) in [("s", 1_000_000_000), ("ms", 1_000_000), ("us", 1_000)]
        where nanoseconds >= Int64(size) {
            return Self.decimal(nanoseconds, of: Int64(size)) + suffix
        }
        return nanoseconds == 0 ? "0s" : "\(nanoseconds)ns"
    }

    /// A range `A..B`, or a single span as the range of one value.
    ///
    /// - Throws: `FaultSyntaxError` when either end is no duration or the first is the longer.
    public static func parseRange(
        _ text: some StringProtocol
    ) throws(FaultSyntaxError) -> ClosedRange<Int64> {
        guard let dots = Self.dots(in: text) else {
            let single = try Self.parse(text)
            return single...single
        }
        let lower = try Self.parse(text[..<dots.lowerBound])
        let upper = try Self.parse(text[dots.upperBound...])
        guard lower <= upper else {
            throw FaultSyntaxError(
                "\"\(text)\" is not a range: the lower bound \(Self.print(lower)) exceeds the upper bound"
            )
        }
        return lower...upper
    }

    /// The text of a range, which `parseRange` takes back.
    public static func print(_ range: ClosedRange<Int64>) -> String {
        range.lowerBound == range.upperBound
            ? Self.print(range.lowerBound)
            : "\(Self.print(range.lowerBound))..\(Self.print(range.upperBound))"
    }

    private static func dots<Text: StringProtocol>(in text: Text) -> Range<Text.Index>? {
        var index = text.startIndex
        while index < text.endIndex {
            let next = text.index(after: index)
            if text[index] == ".", next < text.endIndex, text[next] == "." {
                return index..<text.index(after: next)
            }
            index = next
        }
        return nil
    }

    private static func decimal(_ nanoseconds: Int64, of size: Int64) -> String {
        let (whole, rest) = nanoseconds.quotientAndRemainder(dividingBy: size)
        guard rest > 0 else { return "\(whole)" }
        let padding = String(repeating: "0", count: "\(size)".count - 1 - "\(rest)".count)
        let fraction = padding + "\(rest)"
        let zeros = fraction.reversed().prefix { $0 == "0" }.count
        return "\(whole).\(fraction.dropLast(zeros))"
    }
}
