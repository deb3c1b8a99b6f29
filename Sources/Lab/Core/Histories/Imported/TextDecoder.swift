import Basics

/// Turns the pieces of a saved file into UTF-8 with line feeds, as `SavedText` does for a whole one.
///
/// Invalid UTF-8 passes, because a log may quote any bytes.
struct TextDecoder {
    private var encoding: SavedText.Encoding?
    /// The start of a byte order mark or of a character, which the next piece completes.
    private var held: [UInt8] = []
    private var isAfterReturn = false

    /// Nil if the piece is damaged UTF-16.
    mutating func decode(_ piece: [UInt8], isAtEnd: Bool) -> [UInt8]? {
        var bytes = self.held.isEmpty ? piece : self.held + piece
        self.held = []
        if self.encoding == nil {
            guard bytes.count >= 3 || isAtEnd else {
                self.held = bytes
                return []
            }
            let encoding = SavedText.encoding(of: bytes)
            switch encoding {
            case .utf8(let mark), .utf16(let mark, _): bytes.removeFirst(mark)
            }
            self.encoding = encoding
        }
        if case .utf16(_, let isBigEndian) = self.encoding {
            var units = SavedText.units(of: bytes[...], isBigEndian: isBigEndian)
            if let last = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
            self.held = Array(bytes.dropFirst(2 * units.count))
            guard let text = String(validating: units, as: UTF16.self),
                self.held.isEmpty || !isAtEnd
            else { return nil }
            bytes = Array(text.utf8)
        }
        return self.endingLines(of: bytes)
    }

    private mutating func endingLines(of bytes: [UInt8]) -> [UInt8] {
        let (carriageReturn, lineFeed) = (UInt8(ascii: "\r"), UInt8(ascii: "\n"))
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
