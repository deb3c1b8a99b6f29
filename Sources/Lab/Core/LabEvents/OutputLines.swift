import Basics

/// Splits the output of a service into lines of a limited length.
///
/// A long line is cut, but keeps the first later part that may be a line for the lab.
package struct OutputLines: Sendable {
    private static let lineBytesMax = 1_024
    /// The bytes by which the searched parts overlap, so that a cut hides no `tern:`.
    private static let overlapBytes = 64

    private var line: [UInt8] = []
    private var lastByte: UInt8 = 0

    package init() {}

    /// Returns the lines that these bytes end.
    package mutating func take(_ bytes: [UInt8]) -> [String] {
        var lines: [String] = []
        for byte in bytes {
            defer { self.lastByte = byte }
            if byte == 10, self.lastByte == 13 { continue }
            if byte == 10 || byte == 13 {
                self.cut(keepingLast: 0)
                // A service may print any bytes.
                let text = (try? TextDecoder.line(self.line[...])) ?? self.line
                lines.append(String(decoding: text, as: UTF8.self))
                self.line.removeAll(keepingCapacity: true)
            } else if self.line.count < 2 * Self.lineBytesMax {
                self.line.append(byte)
                if self.line.count == 2 * Self.lineBytesMax {
                    self.cut(keepingLast: Self.overlapBytes)
                }
            }
        }
        return lines
    }

    private mutating func cut(keepingLast count: Int) {
        guard self.line.count > Self.lineBytesMax else { return }
        let rest = self.line[(Self.lineBytesMax - Self.overlapBytes)...]
        guard ProgramEvent(line: String(decoding: rest, as: UTF8.self), of: "", at: 0) == nil
        else { return }
        self.line.removeSubrange(Self.lineBytesMax..<(self.line.count - count))
    }
}
