/// Base64 (RFC 4648).
package enum Base64 {
    /// Which texts are read.
    package enum Form: Sendable {
        /// The alphabet of §4, padded.
        case strict
        /// Also without padding, as gRPC has it, and in the alphabet for URLs.
        case lenient
    }

    private static let alphabet = Array(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8
    )
    private static let padding = UInt8(ascii: "=")

    package static func append(_ bytes: Span<UInt8>, to text: inout [UInt8], padded: Bool = true) {
        let alphabet = Self.alphabet
        var bits: UInt32 = 0
        var held: UInt32 = 0
        for place in bytes.indices {
            bits = bits << 8 | UInt32(bytes[place])
            held += 8
            while held >= 6 {
                held -= 6
                text.append(alphabet[Int(bits >> held & 63)])
            }
        }
        guard held > 0 else { return }
        text.append(alphabet[Int(bits << (6 - held) & 63)])
        if padded { text += repeatElement(Self.padding, count: 3 - bytes.count % 3) }
    }

    /// The bytes that a text stands for; nil when it is not of that form.
    package static func decode(_ text: [UInt8], _ form: Form) -> [UInt8]? {
        let padding = text.suffix(2).reversed().prefix { $0 == Self.padding }.count
        let digits = text.dropLast(padding)
        let needsPadding = form == .strict || padding > 0
        guard digits.count % 4 != 1, !needsPadding || text.count % 4 == 0 else { return nil }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(digits.count * 3 / 4)
        var bits: UInt32 = 0
        var held: UInt32 = 0
        for digit in digits {
            guard let value = Self.value(of: digit, form) else { return nil }
            bits = bits << 6 | value
            held += 6
            if held >= 8 {
                held -= 8
                bytes.append(UInt8(truncatingIfNeeded: bits >> held))
            }
        }
        return bytes
    }

    private static func value(of digit: UInt8, _ form: Form) -> UInt32? {
        switch digit {
        case UInt8(ascii: "A")...UInt8(ascii: "Z"): UInt32(digit) - 65
        case UInt8(ascii: "a")...UInt8(ascii: "z"): UInt32(digit) - 97 + 26
        case UInt8(ascii: "0")...UInt8(ascii: "9"): UInt32(digit) - 48 + 52
        case UInt8(ascii: "+"): 62
        case UInt8(ascii: "/"): 63
        case UInt8(ascii: "-") where form == .lenient: 62
        case UInt8(ascii: "_") where form == .lenient: 63
        default: nil
        }
    }
}
