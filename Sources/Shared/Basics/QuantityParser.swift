/// Parses quantities in files and on command lines: decimal numbers, each with a unit, as in `1m30.5s`.
///
/// The caller supplies the units.
package struct QuantityParser: Sendable {
    /// Time in nanoseconds; of two names for one unit the usual one is the last.
    package static let spans = QuantityParser([
        ("ns", 1), ("µs", 1_000), ("us", 1_000), ("ms", 1_000_000), ("s", 1_000_000_000),
        ("m", 60_000_000_000), ("h", 3_600_000_000_000),
    ])

    package let units: [(name: String, count: Int64)]
    private let allowsSpaces: Bool

    /// No unit may count more than 2^50.
    package init(_ units: [(name: String, count: Int64)], allowsSpaces: Bool = false) {
        self.units = units
        self.allowsSpaces = allowsSpaces
    }

    /// The sum that a text spells, to the nearest whole; nil when it spells none.
    package func total(of text: some StringProtocol) -> Int128? {
        self.thousandths(of: text).map { ($0.reduce(0, +) + 500) / 1_000 }
    }

    /// What each number and its unit amount to, in thousandths; nil when something else stands in the
    /// text, or nothing.
    ///
    /// An amount beyond 64 bits counts as 2^64.
    package func thousandths(of text: some StringProtocol) -> [Int128]? {
        func isOfNumber(_ mark: Character) -> Bool { mark.isASCII && mark.isNumber || mark == "." }
        func isSpace(_ mark: Character) -> Bool { self.allowsSpaces && mark.isWhitespace }
        var parts: [Int128] = []
        var rest = Substring(text).drop(while: isSpace)
        while !rest.isEmpty {
            let number = rest.prefix(while: isOfNumber)
            rest = rest[number.endIndex...].drop(while: isSpace)
            let name = rest.prefix { !isOfNumber($0) && !isSpace($0) }
            rest = rest[name.endIndex...].drop(while: isSpace)
            let halves = number.split(separator: ".", omittingEmptySubsequences: false)
            guard halves.count <= 2, number.contains(where: \.isNumber),
                let unit = self.units.first(where: { $0.name == name })
            else { return nil }
            let whole = min(Int128("0" + halves[0]) ?? .max, 1 << 64)
            // Eighteen digits reach below a nanosecond in any unit.
            let fraction = halves.dropFirst().joined().prefix(18)
            let divisor = fraction.reduce(Int128(1)) { product, _ in product * 10 }
            let scale = Int128(unit.count) * 1_000
            let part = whole * scale + (Int128(String(fraction)) ?? 0) * scale / divisor
            parts.append(min(part, 1_000 << 64))
        }
        return parts.isEmpty ? nil : parts
    }
}
