package import Faults

extension SpanText {
    /// A time between two bounds, as `1.20 s to 4.00 s` or `up to 4.00 s`; one figure if they round alike.
    package static func range(from least: Int64, to most: Int64) -> String {
        let lower = Self.rounded(least)
        let upper = Self.rounded(most)
        if lower == upper { return upper }
        return least > 0 ? "\(lower) to \(upper)" : "up to \(upper)"
    }
}
