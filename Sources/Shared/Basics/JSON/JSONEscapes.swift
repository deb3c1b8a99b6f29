/// What is escaped in a JSON string besides quotes and backslashes.
package enum JSONEscapes: Sendable {
    /// Control characters, each by its number.
    case numbered
    /// Control characters; tabs and line ends by their letters.
    case plain
    /// Also what would end an HTML script element or a line of JavaScript: `<`, U+2028 and U+2029.
    case script
    /// Also `>` and `&`, as by Go's `encoding/json` before 1.22, with which etcd 3.4 and 3.5 are built.
    case go

    /// A text between quotes.
    package func quoted(_ text: String) -> String {
        let bytes = Array(text.utf8)
        var quoted: [UInt8] = []
        self.append(quoting: bytes.span, to: &quoted)
        return String(decoding: quoted, as: UTF8.self)
    }

    /// Appends UTF-8 between quotes.
    package func append(quoting text: Span<UInt8>, to bytes: inout [UInt8]) {
        let isForPage = self == .script || self == .go
        bytes.append(UInt8(ascii: "\""))
        var place = 0
        while place < text.count {
            let byte = text[place]
            place += 1
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"): bytes += [UInt8(ascii: "\\"), byte]
            case UInt8(ascii: "\n") where self != .numbered: bytes += "\\n".utf8
            case UInt8(ascii: "\r") where self != .numbered: bytes += "\\r".utf8
            case UInt8(ascii: "\t") where self != .numbered: bytes += "\\t".utf8
            case 0..<0x20,
                UInt8(ascii: "<") where isForPage, UInt8(ascii: ">") where self == .go,
                UInt8(ascii: "&") where self == .go:
                bytes += (byte < 0x10 ? "\\u000" : "\\u00").utf8
                bytes += String(byte, radix: 16).utf8
            case 0xE2
            where isForPage && place + 1 < text.count && text[place] == 0x80
                && text[place + 1] | 1 == 0xA9:
                bytes += (text[place + 1] == 0xA8 ? "\\u2028" : "\\u2029").utf8
                place += 2
            default: bytes.append(byte)
            }
        }
        bytes.append(UInt8(ascii: "\""))
    }
}
