import LabPlatform

/// Takes tokens out of a member's output, where etcd writes those that it refuses or is slow to apply.
///
/// One that a restarted member has forgotten is still good at the others, and logs end in reports.
package struct TokenMask: Sendable {
    /// Beyond this a line is passed on although it has not ended.
    private static let lineBytesMax = 1 << 20
    private var unended: [UInt8] = []

    package init() {}

    /// The lines that end in these bytes; no bytes say that the output has ended.
    package mutating func pass(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        self.unended += bytes
        let isAll = bytes.isEmpty || self.unended.count > Self.lineBytesMax
        let newline = self.unended.suffix(bytes.count).lastIndex(of: 10)
        guard let end = isAll ? self.unended.count : newline.map({ $0 + 1 }) else { return [] }
        defer { self.unended.removeFirst(end) }
        let lines = self.unended[..<end].split(separator: 10, omittingEmptySubsequences: false)
        return Array(lines.map(Self.masked).joined(separator: [10]))
    }

    private static func masked(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let mention = line.firstIndex(ofText: "token") ?? line.firstIndex(ofText: "JWT")
        guard mention != nil else { return line }
        var result = line
        for word in line.split(whereSeparator: { !Self.isOfToken($0) }) {
            // A simple token is sixteen letters, with or without a dot and an index; a JWT begins with `{"`.
            let head = word.prefix { $0 != UInt8(ascii: ".") }
            let isSimple = head.count == 16 && head.allSatisfy(Self.isLetter)
            guard isSimple || word.starts(with: "eyJ".utf8) else { continue }
            for index in isSimple ? head.indices : word.indices {
                result[index] = UInt8(ascii: "*")
            }
        }
        return result
    }

    private static func isLetter(_ byte: UInt8) -> Bool { 97...122 ~= byte | 0x20 }

    private static func isOfToken(_ byte: UInt8) -> Bool {
        Self.isLetter(byte) || 48...57 ~= byte || "-_.".utf8.contains(byte)
    }
}
