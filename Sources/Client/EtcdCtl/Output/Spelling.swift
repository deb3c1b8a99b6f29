import Basics
import Platform
import StoreBasics

/// Numbers as etcdctl prints and reads them.
enum Spelling {
    static func lease(_ id: Int64) -> String { GoValue.hex(id, digits: 16) }

    /// In 16 columns.
    static func padded(_ id: UInt64) -> String {
        let digits = String(id, radix: 16)
        return String(repeating: " ", count: 16 - digits.count) + digits
    }

    /// `20 kB`, `2.1 GB`.
    static func size(_ bytes: some BinaryInteger) -> String {
        guard bytes >= 10 else { return "\(bytes) B" }
        var (amount, units) = (Double(bytes), ["B", "kB", "MB", "GB", "TB", "PB", "EB"][...])
        while amount >= 1_000, units.count > 1 {
            (amount, units) = (amount / 1_000, units.dropFirst())
        }
        let tenths = (amount * 10 + 0.5).rounded(.down) / 10
        return "\(self.decimal(tenths, digits: tenths < 10 ? 1 : 0)) \(units.first ?? "")"
    }

    /// With so many digits behind the point.
    static func decimal(_ number: Double, digits: Int) -> String {
        let scale = (0..<digits).reduce(1) { product, _ in product * 10 }
        let whole = Int((abs(number) * Double(scale)).rounded(.toNearestOrEven))
        let fraction = digits == 0 ? "" : "." + String(scale + whole % scale).dropFirst()
        return "\(number < 0 ? "-" : "")\(whole / scale)\(fraction)"
    }

    /// As Go writes a duration: `964.248µs`, `1m2.5s`.
    static func duration(_ span: Duration) -> String {
        let all = span.nanoseconds
        let units: [(Int64, String)] = [(1_000_000_000, "s"), (1_000_000, "ms"), (1_000, "µs")]
        let (scale, unit) = units.first { all >= $0.0 } ?? (1, all == 0 ? "s" : "ns")
        let (minutes, rest) = all.quotientAndRemainder(dividingBy: 60_000_000_000)
        var fraction = String(scale + rest % scale).dropFirst()
        while fraction.last == "0" { fraction.removeLast() }
        let before =
            minutes >= 60 ? "\(minutes / 60)h\(minutes % 60)m" : minutes > 0 ? "\(minutes)m" : ""
        return "\(before)\(rest / scale)\(fraction.isEmpty ? "" : ".")\(fraction)\(unit)"
    }

    /// Reads a number; `refusal` makes a failure of Go's words for a text that is none.
    static func number<Number: FixedWidthInteger>(
        _ text: String,
        radix: Int = 10,
        else refusal: (String) -> Failure
    ) throws(Failure) -> Number {
        if let number = Number(text, radix: radix) { return number }
        let digits = text.trimmingPrefix(Number.isSigned ? "-" : "")
        let isLarge =
            !digits.isEmpty && digits.allSatisfy { $0.isASCII && $0.hexDigitValue ?? 16 < radix }
        throw refusal(
            "strconv.Parse\(Number.isSigned ? "Int" : "Uint"): parsing \(GoValue.quoted(text)): "
                + (isLarge ? "value out of range" : "invalid syntax")
        )
    }

    /// Reads the id of a lease or a member, which `what` names.
    static func id<ID: FixedWidthInteger>(_ text: String, of what: String) throws(Failure) -> ID {
        try self.number(text, radix: 16) { .usage("bad \(what) (\($0)), expecting ID in Hex") }
    }
}
