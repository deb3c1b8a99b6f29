/// Moments, in nanoseconds since 1970, as Go's JSON has them (RFC 3339).
///
/// Days and dates are converted as in Howard Hinnant's "chrono-Compatible Low-Level Date Algorithms".
public enum V2Time {
    public static let second: Int64 = 1_000_000_000
    /// Go's zero, which stands for never.
    static let never = "0001-01-01T00:00:00Z"

    public static func text(_ moment: Int64) -> String {
        let (seconds, fraction) = Self.divide(moment, Self.second)
        let (days, time) = Self.divide(seconds, 86_400)
        let (era, dayOfEra) = Self.divide(days + 719_468, 146_097)
        let year = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * year + year / 4 - year / 100)
        let month = (5 * dayOfYear + 2) / 153
        let day = dayOfYear - (153 * month + 2) / 5 + 1
        let date = [year + 400 * era + month / 10, (month + 2) % 12 + 1, day]
        let clock = [time / 3_600, time / 60 % 60, time % 60]
        var tail = "." + Self.digits(fraction, 9)
        while tail.last == "0" { tail.removeLast() }
        return date.map { Self.digits($0, 2) }.joined(separator: "-") + "T"
            + clock.map { Self.digits($0, 2) }.joined(separator: ":")
            + (fraction == 0 ? "" : tail) + "Z"
    }

    /// Reads a moment in any zone; nil when it is none, or more than 292 years from 1970.
    static func moment(_ text: [UInt8]) -> Int64? {
        func number(_ digits: ArraySlice<UInt8>) -> Int64? {
            UInt32(String(decoding: digits, as: UTF8.self)).map(Int64.init)
        }
        guard text.count >= 20 else { return nil }
        let parts = [0..<4, 5..<7, 8..<10, 11..<13, 14..<16, 17..<19].compactMap {
            number(text[$0])
        }
        var rest = text[19...]
        var fraction: Int64? = 0
        if rest.first == UInt8(ascii: ".") {
            let digits = rest.dropFirst().prefix { 0x30...0x39 ~= $0 }
            fraction = number((digits + "000000000".utf8).prefix(9))
            rest = rest.dropFirst(1 + digits.count)
        }
        var offset: Int64 = 0
        if !rest.elementsEqual("Z".utf8) {
            guard rest.count == 6, let hours = number(rest.dropFirst().prefix(2)),
                let minutes = number(rest.suffix(2))
            else { return nil }
            offset = (rest.first == UInt8(ascii: "-") ? -60 : 60) * (60 * hours + minutes)
        }
        guard parts.count == 6, let fraction else { return nil }
        let (era, year) = Self.divide(parts[0] - (parts[1] <= 2 ? 1 : 0), 400)
        let dayOfYear = (153 * ((parts[1] + 9) % 12) + 2) / 5 + parts[2] - 1
        let days = era * 146_097 + 365 * year + year / 4 - year / 100 + dayOfYear - 719_468
        let seconds = days * 86_400 + parts[3] * 3_600 + parts[4] * 60 + parts[5] - offset
        return Int64(exactly: Int128(seconds) * Int128(Self.second) + Int128(fraction))
    }

    /// The seconds from one moment to another, rounded up.
    static func ttl(until expiry: Int64, at now: Int64) -> Int64 {
        let span = Int64(clamping: Int128(expiry) - Int128(now))
        return span / Self.second + (span % Self.second > 0 ? 1 : 0)
    }

    static func digits(_ number: some BinaryInteger, _ count: Int) -> String {
        let text = String(number)
        return String(repeating: "0", count: max(0, count - text.utf8.count)) + text
    }

    /// Rounds down, so that the rest is never negative.
    private static func divide(_ number: Int64, _ divisor: Int64) -> (Int64, Int64) {
        let (quotient, rest) = number.quotientAndRemainder(dividingBy: divisor)
        return rest < 0 ? (quotient - 1, rest + divisor) : (quotient, rest)
    }
}
