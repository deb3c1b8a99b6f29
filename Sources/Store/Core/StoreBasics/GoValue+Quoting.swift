/// Strings as Go's `%q` writes and reads them.
extension GoValue {
    package static func quoted(_ text: String) -> String { self.quoted(Array(text.utf8)) }

    /// What is not UTF-8, or would not show, stands by its number.
    package static func quoted(_ bytes: [UInt8]) -> String {
        var quoted = "\""
        var rest = bytes[...]
        while let byte = rest.first {
            let length = max(1, (~byte).leadingZeroBitCount)
            let text = String(validating: rest.prefix(length), as: UTF8.self)
            let scalar = text?.unicodeScalars.first
            quoted += scalar.map(self.spelling) ?? "\\x" + self.hex(byte, digits: 2)
            rest = rest.dropFirst(scalar == nil ? 1 : length)
        }
        return quoted + "\""
    }

    /// Takes a string in double quotes or backquotes off the front; nil when none stands there.
    package static func unquoted(from text: inout ArraySlice<UInt8>) -> [UInt8]? {
        guard let mark = text.popFirst(), "\"`".utf8.contains(mark) else { return nil }
        var bytes: [UInt8] = []
        while let byte = text.popFirst() {
            if byte == mark { return bytes }
            let isEscape = byte == UInt8(ascii: "\\") && mark == UInt8(ascii: "\"")
            guard let meant = isEscape ? self.escaped(from: &text) : [byte] else { return nil }
            bytes += meant
        }
        return nil
    }

    /// With zeros before it, as `%016x`.
    package static func hex(_ number: some BinaryInteger, digits: Int) -> String {
        let (sign, text) = (number < 0 ? "-" : "", String(number.magnitude, radix: 16))
        return sign + repeatElement("0", count: max(0, digits - sign.count - text.count)) + text
    }

    private static let letters: [(letter: Unicode.Scalar, meant: Unicode.Scalar)] = [
        ("a", "\u{7}"), ("b", "\u{8}"), ("f", "\u{C}"), ("n", "\n"), ("r", "\r"), ("t", "\t"),
        ("v", "\u{B}"), ("\\", "\\"), ("\"", "\""),
    ]

    private static func spelling(of scalar: Unicode.Scalar) -> String {
        if let known = self.letters.first(where: { $0.meant == scalar }) {
            return "\\\(known.letter)"
        }
        switch scalar.properties.generalCategory {
        case .control, .format, .surrogate, .privateUse, .unassigned, .lineSeparator,
            .paragraphSeparator,
            .spaceSeparator where scalar != " ":
            let (letter, digits) =
                scalar.isASCII ? ("x", 2) : scalar.value <= 0xFFFF ? ("u", 4) : ("U", 8)
            return "\\" + letter + self.hex(scalar.value, digits: digits)
        default: return String(scalar)
        }
    }

    /// What follows a backslash.
    private static func escaped(from text: inout ArraySlice<UInt8>) -> [UInt8]? {
        func number(digits: Int, radix: Int) -> UInt32? {
            let own = String(decoding: text.prefix(digits), as: UTF8.self)
            text = text.dropFirst(digits)
            guard own.count == digits, own.allSatisfy(\.isHexDigit) else { return nil }
            return UInt32(own, radix: radix)
        }
        func byte(_ number: UInt32?) -> [UInt8]? {
            number.flatMap(UInt8.init(exactly:)).map { [$0] }
        }
        guard let letter = text.first.map(Unicode.Scalar.init) else { return nil }
        if ("0"..."7").contains(letter) { return byte(number(digits: 3, radix: 8)) }
        text.removeFirst()
        switch letter {
        case "x": return byte(number(digits: 2, radix: 16))
        case "u", "U":
            return number(digits: letter == "u" ? 4 : 8, radix: 16).flatMap(Unicode.Scalar.init)
                .map { Array($0.utf8) }
        default: return self.letters.first { $0.letter == letter }.map { Array($0.meant.utf8) }
        }
    }
}
