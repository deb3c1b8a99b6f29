/// Keys and values are text: answers and snapshots are JSON, which holds nothing else.
public enum V2Text {
    /// The text with U+FFFD for each byte that is no UTF-8, as Go's JSON writes it.
    public static func mended(_ bytes: [UInt8]) -> [UInt8] {
        guard String(validating: bytes, as: UTF8.self) == nil else { return bytes }
        var text: [UInt8] = []
        var rest = bytes[...]
        while let first = rest.first {
            let scalar = rest.prefix(max(1, (~first).leadingZeroBitCount))
            let isValid = first < 0x80 || String(validating: scalar, as: UTF8.self) != nil
            if isValid { text += scalar } else { text += "\u{FFFD}".utf8 }
            rest.removeFirst(isValid ? scalar.count : 1)
        }
        return text
    }

    /// How long a text is in JSON, at most.
    static func quotedCount(_ bytes: [UInt8]) -> Int {
        var count = bytes.count
        for byte in bytes {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "\n"): count += 1
            case 0..<0x20, UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "&"), 0xE2: count += 5
            default: break
            }
        }
        return count
    }
}
