/// Turns the bytes of a file, a request's body or a program's line into UTF-8 text.
///
/// Editors write UTF-8, or UTF-16 after a byte order mark, and end lines in three ways. Readers get
/// UTF-8 without the mark, with lines that end in "\n".
package struct TextDecoder: Sendable {
    private enum Encoding: CaseIterable {
        case utf8, utf16LittleEndian, utf16BigEndian

        var mark: [UInt8] {
            switch self {
            case .utf8: [0xEF, 0xBB, 0xBF]
            case .utf16LittleEndian: [0xFF, 0xFE]
            case .utf16BigEndian: [0xFE, 0xFF]
            }
        }
    }

    private static let carriageReturn = UInt8(ascii: "\r")
    private static let lineFeed = UInt8(ascii: "\n")

    private var encoding: Encoding?
    /// The start of a byte order mark or of a character, which the next piece completes.
    private var held: [UInt8] = []
    private var isAfterReturn = false

    package init() {}

    /// Decodes the next piece of a text, which may be cut anywhere.
    ///
    /// Invalid UTF-8 passes, because a log may quote any bytes.
    package mutating func decode(
        _ piece: [UInt8],
        isAtEnd: Bool
    ) throws(UndecodableText) -> [UInt8] {
        var bytes = self.held.isEmpty ? piece : self.held + piece
        self.held = []
        if self.encoding == nil {
            guard isAtEnd || bytes.count > 1 && bytes[...] != Encoding.utf8.mark.dropLast() else {
                self.held = bytes
                return []
            }
            let (encoding, markBytes) = try Self.encoding(of: bytes[...])
            self.encoding = encoding
            if markBytes > 0 { bytes.removeFirst(markBytes) }
        }
        if self.encoding != .utf8 { bytes = try self.transcode(bytes, isAtEnd: isAtEnd) }
        return self.endingLines(of: bytes)
    }

    /// Decodes a whole text.
    package static func decode(_ bytes: [UInt8]) throws(UndecodableText) -> [UInt8] {
        var decoder = TextDecoder()
        return try decoder.decode(bytes, isAtEnd: true)
    }

    /// Decodes a whole file, and refuses invalid UTF-8 with its position.
    package static func string(_ bytes: [UInt8]) throws(UndecodableText) -> String {
        let bytes = try Self.decode(bytes)
        if let text = String(validating: bytes, as: UTF8.self) { return text }
        let repaired = String(decoding: bytes, as: UTF8.self).unicodeScalars
        let valid = String(String.UnicodeScalarView(repaired.prefix { $0 != "\u{FFFD}" }))
        let lastLine = valid.unicodeScalars.reversed().prefix { $0 != "\n" }
        let digits = String(bytes[valid.utf8.count], radix: 16, uppercase: true)
        throw UndecodableText(
            "the byte 0x\(digits) is not valid UTF-8; save the file as UTF-8",
            line: valid.utf8.count { $0 == Self.lineFeed } + 1,
            column: lastLine.count + 1
        )
    }

    /// One line without its end and its mark, which some programs write before every line.
    ///
    /// It must be UTF-8, because the caller has split the lines at single bytes.
    package static func line(_ bytes: ArraySlice<UInt8>) throws(UndecodableText) -> [UInt8] {
        let (encoding, markBytes) = try Self.encoding(of: bytes)
        guard encoding == .utf8 else { throw UndecodableText("the text is UTF-16; use UTF-8") }
        var line = bytes.dropFirst(markBytes)
        if line.last == Self.lineFeed { line = line.dropLast() }
        if line.last == Self.carriageReturn { line = line.dropLast() }
        return Array(line)
    }

    private static func encoding(
        of start: ArraySlice<UInt8>
    ) throws(UndecodableText) -> (Encoding, markBytes: Int) {
        if let marked = Encoding.allCases.first(where: { start.starts(with: $0.mark) }) {
            return (marked, marked.mark.count)
        }
        guard start.count < 2 || start.prefix(2).count(where: { $0 == 0 }) != 1 else {
            throw UndecodableText(
                "the text has a zero byte, and may be UTF-16 without a byte order mark; use UTF-8"
            )
        }
        return (.utf8, 0)
    }

    private mutating func transcode(
        _ bytes: [UInt8],
        isAtEnd: Bool
    ) throws(UndecodableText) -> [UInt8] {
        let (high, low) = self.encoding == .utf16BigEndian ? (0, 1) : (1, 0)
        var units = stride(from: 0, to: bytes.count - 1, by: 2).map { place in
            UInt16(bytes[place + high]) << 8 | UInt16(bytes[place + low])
        }
        if let last = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
        self.held = Array(bytes.dropFirst(2 * units.count))
        guard let text = String(validating: units, as: UTF16.self), self.held.isEmpty || !isAtEnd
        else { throw UndecodableText("the text is damaged UTF-16; save it as UTF-8") }
        return Array(text.utf8)
    }

    private mutating func endingLines(of bytes: [UInt8]) -> [UInt8] {
        let (carriageReturn, lineFeed) = (Self.carriageReturn, Self.lineFeed)
        // Unlike `contains`, a loop without an early exit is vectorised.
        var distance = UInt8.max
        for position in bytes.indices { distance = min(distance, bytes[position] ^ carriageReturn) }
        guard distance == 0 || self.isAfterReturn else { return bytes }
        var ended: [UInt8] = []
        ended.reserveCapacity(bytes.count)
        for byte in bytes {
            if byte != lineFeed || !self.isAfterReturn {
                ended.append(byte == carriageReturn ? lineFeed : byte)
            }
            self.isAfterReturn = byte == carriageReturn
        }
        return ended
    }
}

package struct UndecodableText: Error, Hashable, CustomStringConvertible {
    /// What is there and what to do.
    package let description: String
    /// From 1; the first line where the whole encoding is at fault.
    package let line: Int
    /// From 1, in Unicode scalars.
    package let column: Int

    fileprivate init(_ description: String, line: Int = 1, column: Int = 1) {
        self.description = description
        self.line = line
        self.column = column
    }
}
