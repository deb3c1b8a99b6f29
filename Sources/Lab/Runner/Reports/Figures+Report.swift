import TerminalText

/// What only a report has: coordinates, moments of single operations, sizes of files.
extension Figures {
    /// A coordinate of a picture: one decimal at most, none when it is whole.
    static func coordinate(_ value: Double) -> String {
        let text = Self.fixed(value, 1)
        return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
    }

    /// A size in bytes with a binary unit.
    package static func bytes(_ value: Int) -> String {
        var amount = Double(value)
        for unit in ["B", "KiB", "MiB", "GiB"] {
            if amount < 1024 {
                return unit == "B" ? "\(value) B" : "\(Self.fixed(amount, 1)) \(unit)"
            }
            amount /= 1024
        }
        return "\(Self.fixed(amount, 1)) TiB"
    }
}
