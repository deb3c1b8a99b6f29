import Basics
import Testing

@Suite struct TextDecoderTests {
    private static func utf16(_ text: String, isBigEndian: Bool) -> [UInt8] {
        text.utf16.flatMap { unit in
            let (high, low) = (UInt8(unit >> 8), UInt8(unit & 0xFF))
            return isBigEndian ? [high, low] : [low, high]
        }
    }

    static let text = "name: é😀\nsize: 3\n"
    static let mark = "\u{FEFF}"

    static let saved: [(String, [UInt8])] = [
        ("UTF-8", Array(Self.text.utf8)),
        ("UTF-8 with a mark", Array((Self.mark + Self.text).utf8)),
        ("UTF-16 LE with a mark", Self.utf16(Self.mark + Self.text, isBigEndian: false)),
        ("UTF-16 BE with a mark", Self.utf16(Self.mark + Self.text, isBigEndian: true)),
        ("CR LF", Array(Self.text.utf8.flatMap { $0 == 10 ? [13, 10] : [$0] })),
        ("CR", Array(Self.text.utf8.map { $0 == 10 ? 13 : $0 })),
    ]

    @Test(arguments: Self.saved)
    func `a text is the same however it was saved`(_ form: String, _ bytes: [UInt8]) throws {
        #expect(try TextDecoder.string(bytes) == Self.text)
    }

    @Test func `an empty file is an empty text`() throws {
        #expect(try TextDecoder.string([]) == "")
        #expect(try TextDecoder.string([0xFF, 0xFE]) == "")
    }

    @Test func `a byte of another code page is named with its place`() {
        let latin: [UInt8] = Array("a: 1\nname: caf".utf8) + [0xE9]
        let error = #expect(throws: UndecodableText.self) { try TextDecoder.string(latin) }
        #expect(error?.line == 2 && error?.column == 10)
        #expect(error?.description == "the byte 0xE9 is not valid UTF-8; save the file as UTF-8")
    }

    @Test(arguments: [[0xFF, 0xFE, 0x61], [0xFF, 0xFE, 0x00, 0xD8]] as [[UInt8]])
    func `UTF-16 that is cut short or torn is refused`(_ bytes: [UInt8]) {
        #expect(throws: UndecodableText.self) { try TextDecoder.string(bytes) }
    }

    @Test(arguments: Self.saved)
    func `a text is the same wherever it is cut`(_ form: String, _ bytes: [UInt8]) throws {
        var decoder = TextDecoder()
        let pieces = try bytes.flatMap { try decoder.decode([$0], isAtEnd: false) }
        let rest = try decoder.decode([], isAtEnd: true)
        #expect(pieces + rest == Array(Self.text.utf8))
    }

    @Test(arguments: [false, true])
    func `UTF-16 without a mark is refused with that cause`(isBigEndian: Bool) throws {
        let bytes = Self.utf16(Self.text, isBigEndian: isBigEndian)
        let ofFile = try #require(throws: UndecodableText.self) { try TextDecoder.string(bytes) }
        let ofLine = try #require(throws: UndecodableText.self) { try TextDecoder.line(bytes[...]) }
        #expect(ofFile.description.contains("UTF-16 without a byte order mark") && ofLine == ofFile)
    }

    @Test func `a line loses its mark and its end, and nothing else`() throws {
        let line = Array("\(Self.mark)a\rb".utf8) + [0xFF, 13, 10]
        #expect(try TextDecoder.line(line[...]) == Array("a\rb".utf8) + [0xFF])
    }
}
