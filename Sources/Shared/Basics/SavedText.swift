/// The text of a file as some editor saved it.
///
/// Editors write UTF-8 or UTF-16, with a byte order mark or without, and end lines in three ways;
/// their users mean nothing by it. So everything that reads such files gets the text without the
/// mark, its lines ended by "\n".
package enum SavedText {
    /// Decodes a whole file; throws where it is no text in UTF-8 or UTF-16.
    package static func decode(_ bytes: [UInt8]) throws(UndecodableText) -> String {
        let text =
            switch Self.encoding(of: bytes) {
            case .utf8(let mark): try Self.decodeUTF8(bytes.dropFirst(mark))
            case .utf16(let mark, let isBigEndian):
                try Self.decodeUTF16(bytes.dropFirst(mark), isBigEndian: isBigEndian)
            }
        return Self.endingLines(of: text)
    }

    package enum Encoding {
        /// `mark` is the length of the byte order mark.
        case utf8(mark: Int)
        case utf16(mark: Int, isBigEndian: Bool)
    }

    /// Told by the mark, or by where the zero byte of an ASCII character stands (YAML 1.2.2, 5.2).
    package static func encoding(of bytes: [UInt8]) -> Encoding {
        let start = (bytes.first ?? 0xFF, bytes.dropFirst().first ?? 0xFF)
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return .utf8(mark: 3) }
        switch start {
        case (0xFF, 0xFE): return .utf16(mark: 2, isBigEndian: false)
        case (0xFE, 0xFF): return .utf16(mark: 2, isBigEndian: true)
        case (0, 1...): return .utf16(mark: 0, isBigEndian: true)
        case (1..., 0): return .utf16(mark: 0, isBigEndian: false)
        default: return .utf8(mark: 0)
        }
    }

    private static func decodeUTF8(_ bytes: ArraySlice<UInt8>) throws(UndecodableText) -> String {
        if let text = String(validating: bytes, as: UTF8.self) { return text }
        let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        for (index, line) in lines.enumerated()
        where String(validating: line, as: UTF8.self) == nil {
            let start = String(decoding: line, as: UTF8.self).prefix { $0 != "\u{FFFD}" }
            let culprit = line.dropFirst(start.utf8.count).first ?? 0
            let digits = String(culprit, radix: 16, uppercase: true)
            throw UndecodableText(
                line: index + 1,
                column: start.unicodeScalars.count + 1,
                reason: "the byte 0x\(digits) is not valid UTF-8; save the file as UTF-8"
            )
        }
        preconditionFailure("a text is no UTF-8 although each of its lines is")
    }

    private static func decodeUTF16(
        _ bytes: ArraySlice<UInt8>,
        isBigEndian: Bool
    ) throws(UndecodableText) -> String {
        let units = Self.units(of: bytes, isBigEndian: isBigEndian)
        if bytes.count.isMultiple(of: 2), let text = String(validating: units, as: UTF16.self) {
            return text
        }
        let start = String(decoding: units, as: UTF16.self).prefix { $0 != "\u{FFFD}" }
        throw UndecodableText(
            line: start.unicodeScalars.count { $0 == "\n" } + 1,
            column: 1,
            reason: "the file looks like UTF-16 and is damaged; save it as UTF-8"
        )
    }

    /// The complete code units of UTF-16 in the bytes.
    package static func units(of bytes: ArraySlice<UInt8>, isBigEndian: Bool) -> [UInt16] {
        let (high, low) = isBigEndian ? (0, 1) : (1, 0)
        return stride(from: bytes.startIndex, to: bytes.endIndex - 1, by: 2).map { place in
            UInt16(bytes[place + high]) << 8 | UInt16(bytes[place + low])
        }
    }

    private static func endingLines(of text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: "\r")) else { return text }
        var ended = String.UnicodeScalarView()
        var isAfterReturn = false
        for scalar in text.unicodeScalars {
            // The line ended with the carriage return already.
            if scalar != "\n" || !isAfterReturn { ended.append(scalar == "\r" ? "\n" : scalar) }
            isAfterReturn = scalar == "\r"
        }
        return String(ended)
    }
}

package struct UndecodableText: Error, Hashable, CustomStringConvertible {
    /// The line, from 1.
    package let line: Int
    /// The column, from 1, in Unicode scalars.
    package let column: Int
    /// What is there and what to do.
    package let reason: String

    package var description: String { self.reason }
}
