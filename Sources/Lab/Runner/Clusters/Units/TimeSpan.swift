import Basics

/// Time spans as units write them (systemd.time(7)).
package enum TimeSpan {
    private static let units: [(names: [String], microseconds: Int64)] = [
        (["us", "usec", "µs"], 1), (["ms", "msec"], 1_000),
        (["s", "sec", "second", "seconds", ""], 1_000_000),
        (["m", "min", "minute", "minutes"], 60_000_000),
        (["h", "hr", "hour", "hours"], 3_600_000_000), (["d", "day", "days"], 86_400_000_000),
        (["w", "week", "weeks"], 604_800_000_000),
        (["M", "month", "months"], 2_629_800_000_000),
        (["y", "year", "years"], 31_557_600_000_000),
    ]
    private static let parser = QuantityParser(
        Self.units.flatMap { unit in unit.names.map { ($0, unit.microseconds) } },
        allowsSpaces: true
    )

    /// The span that `2min 30s`, `500ms` or the plain number of seconds `90` spells; nil for anything
    /// else, `infinity` included.
    package static func duration(parsing text: String) -> Duration? {
        guard let total = Self.parser.total(of: text), total < Int128(9e15) else { return nil }
        return .microseconds(Int64(total))
    }

    /// Milliseconds as units write them: `90s`, `1500ms`.
    package static func text(milliseconds: Int) -> String {
        milliseconds % 1000 == 0 ? "\(milliseconds / 1000)s" : "\(milliseconds)ms"
    }
}
