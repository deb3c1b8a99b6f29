package import Foundation

/// Some lines of a log, in which texts are searched without the codes that colour them.
package struct LogLines {
    /// The history quotes this much on either side of a match, and of a pattern's match itself.
    private static let contextLength = 200
    private static let lineEnd = UInt8(ascii: "\n")
    private static let escape: UInt8 = 0x1B

    private let raw: Data
    private let plain: Data
    /// The lines without their ends, which only patterns need.
    package private(set) lazy var strings: [String] = {
        var lines = [UInt8](self.plain)
            .split(separator: Self.lineEnd, omittingEmptySubsequences: false)
        if lines.last?.isEmpty == true { lines.removeLast() }
        return lines.map { String(decoding: $0, as: UTF8.self) }
    }()

    package init(_ bytes: Data) {
        self.raw = bytes
        self.plain = bytes.contains(Self.escape) ? Self.withoutEscapes([UInt8](bytes)) : bytes
    }

    var count: Int { self.raw.count { $0 == Self.lineEnd } }

    /// The surroundings of the first occurrence of a text, within its line.
    package func excerpt(around text: String) -> String? {
        // A text that has colour codes itself asks for them.
        let lines = text.utf8.contains(Self.escape) ? self.raw : self.plain
        guard let match = lines.range(of: Data(text.utf8)) else { return nil }
        let before = lines[..<match.lowerBound].suffix(Self.contextLength)
        let after = lines[match.upperBound...].prefix(Self.contextLength)
        let start = before.lastIndex(of: Self.lineEnd).map { $0 + 1 } ?? before.startIndex
        let end = after.firstIndex(of: Self.lineEnd) ?? after.endIndex
        return String(decoding: lines[start..<end], as: UTF8.self)
    }

    /// The surroundings of a range of UTF-16 units.
    static func excerpt(around match: Range<Int>, in line: String) -> String {
        let end = min(match.upperBound, match.lowerBound + Self.contextLength) + Self.contextLength
        let units = line.utf16.prefix(end).dropFirst(max(0, match.lowerBound - Self.contextLength))
        return String(decoding: units, as: UTF16.self)
    }

    private static func withoutEscapes(_ bytes: [UInt8]) -> Data {
        var plain: [UInt8] = []
        plain.reserveCapacity(bytes.count)
        var rest = bytes[...]
        while let start = rest.firstIndex(of: Self.escape) {
            plain += rest[..<start]
            rest = Self.droppingSequence(from: rest[(start + 1)...])
        }
        return Data(plain + rest)
    }

    /// Drops the rest of an escape sequence of ECMA-48.
    ///
    /// One that is malformed loses only its ESC.
    private static func droppingSequence(from bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        switch bytes.first {
        case UInt8(ascii: "["):
            // A control sequence, such as a colour: parameters, then a final byte.
            let rest = bytes.dropFirst().drop { (0x20...0x3F).contains($0) }
            return (0x40...0x7E).contains(rest.first ?? 0) ? rest.dropFirst() : bytes
        case UInt8(ascii: "]"):
            // A command, such as a hyperlink, which ends with BEL or with the sequence ESC \.
            let rest = bytes.drop { $0 != 0x07 && $0 != Self.escape && $0 != Self.lineEnd }
            if rest.first == 0x07 { return rest.dropFirst() }
            return rest.starts(with: [Self.escape, UInt8(ascii: "\\")]) ? rest.dropFirst(2) : bytes
        case UInt8(ascii: "("):
            // The choice of a character set, with which `tput sgr0` begins.
            return (0x30...0x7E).contains(bytes.dropFirst().first ?? 0) ? bytes.dropFirst(2) : bytes
        default: return bytes
        }
    }
}
