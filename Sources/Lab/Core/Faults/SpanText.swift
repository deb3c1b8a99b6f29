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
        guard let nanoseconds = QuantityParser.spans.total(of: text) else {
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

    /// A measured time with about three significant digits: `1.43 s`.
    package static func rounded(_ nanoseconds: Int64) -> String {
        let (sign, length) = (nanoseconds < 0 ? "-" : "", nanoseconds.magnitude)
        guard length < 60_000_000_000 else {
            let (minutes, seconds) = ((length + 500_000_000) / 1_000_000_000).quotientAndRemainder(
                dividingBy: 60
            )
            return "\(sign)\(minutes) min \(seconds < 10 ? "0" : "")\(seconds) s"
        }
        for (unit, size) in [("s", 1_000_000_000), ("ms", 1_000_000), ("µs", 1_000 as UInt64)]
        where length >= size {
            let places = length * 1_000 < 9_995 * size ? 2 : length * 100 < 9_995 * size ? 1 : 0
            return "\(sign)\(Self.fixed(length, of: size, places: places)) \(unit)"
        }
        return "\(nanoseconds) ns"
    }

    /// Seconds with two decimals and without the unit, for the columns of a table.
    package static func seconds(_ nanoseconds: Int64) -> String {
        (nanoseconds < 0 ? "-" : "")
            + Self.fixed(nanoseconds.magnitude, of: 1_000_000_000, places: 2)
    }

    /// A whole number of the largest unit that allows one, as cluster files write it: `90s`, `2m`.
    package static func whole(_ duration: Duration) -> String {
        let nanoseconds = Int64(duration.attoseconds / 1_000_000_000)
        let unit = QuantityParser.spans.units.last { nanoseconds != 0 && nanoseconds % $0.1 == 0 }
        return unit.map { "\(nanoseconds / $0.1)\($0.0)" } ?? "0s"
    }

    private static func fixed(_ length: UInt64, of size: UInt64, places: Int) -> String {
        let scale: UInt64 = [1, 10, 100][places]
        let step = size / scale
        let (whole, fraction) = ((length + step / 2) / step).quotientAndRemainder(dividingBy: scale)
        return places == 0 ? "\(whole)" : "\(whole).\("\(fraction + scale)".dropFirst())"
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
