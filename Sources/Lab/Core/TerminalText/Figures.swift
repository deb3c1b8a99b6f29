/// Numbers as people read them; every output of a run spells them the same way.
package enum Figures {
    /// A count with a comma between thousands: `12,408`.
    package static func count(_ value: Int) -> String {
        let digits = Array(String(value.magnitude))
        var text = value < 0 ? "-" : ""
        for (position, digit) in digits.enumerated() {
            if position > 0, (digits.count - position) % 3 == 0 { text.append(",") }
            text.append(digit)
        }
        return text
    }

    /// A decimal fraction with exactly `places` digits after the point.
    ///
    /// Written here because `String(format:)` costs microseconds, and a picture has ten thousand
    /// coordinates.
    package static func fixed(_ value: Double, _ places: Int) -> String {
        guard value.isFinite, value.magnitude < 1e15 else { return "0" }
        var scale = 1
        for _ in 0..<places { scale *= 10 }
        let scaled = Int((value * Double(scale)).rounded())
        let sign = scaled < 0 ? "-" : ""
        let magnitude = Int(scaled.magnitude)
        guard places > 0 else { return "\(sign)\(magnitude)" }
        let fraction = String(magnitude % scale)
        let padding = String(repeating: "0", count: places - fraction.utf8.count)
        return "\(sign)\(magnitude / scale).\(padding)\(fraction)"
    }

    /// A size in decimal units, as etcd gives that of a database.
    package static func decimalBytes(_ value: Int64) -> String {
        let (unit, scale) =
            value < 1_000_000 ? ("kB", 1e3) : value < 1_000_000_000 ? ("MB", 1e6) : ("GB", 1e9)
        let amount = Double(value) / scale
        return "\(Self.fixed(amount, amount < 100 ? 1 : 0)) \(unit)"
    }

    /// A noun with its number: `1 fault`, `3 faults`.
    package static func quantity(_ count: Int, _ noun: String) -> String {
        "\(Self.count(count)) \(noun)\(count == 1 ? "" : "s")"
    }
}
