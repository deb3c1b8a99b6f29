import Basics
import Testing

@Suite struct Base64Tests {
    /// RFC 4648, §10.
    @Test(arguments: [
        ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="),
    ])
    func `the standard's examples are written and read`(_ plain: String, _ coded: String) {
        let bytes = Array(plain.utf8)
        var text: [UInt8] = []
        Base64.append(bytes.span, to: &text)
        #expect(text == Array(coded.utf8))
        #expect(Base64.decode(text, .strict) == bytes)
    }

    @Test(arguments: ["/+8", "_-8=", "_-8"])
    func `only the lenient form does without padding and takes the alphabet of URLs`(_ text: String)
    {
        #expect(Base64.decode(Array(text.utf8), .lenient) == [0xFF, 0xEF])
        #expect(Base64.decode(Array(text.utf8), .strict) == nil)
    }

    @Test(arguments: ["Z", "Zg=", "Z=g=", "====", "Zm9v*A=="])
    func `what stands for no bytes is refused`(_ text: String) {
        #expect(Base64.decode(Array(text.utf8), .lenient) == nil)
    }
}

@Suite struct JSONEscapesTests {
    private static let text = "\"\\\n\u{1}<>&\u{2028}\u{2027}é"

    @Test(arguments: [
        (JSONEscapes.numbered, "\\u000a\\u0001<>&\u{2028}"), (.plain, "\\n\\u0001<>&\u{2028}"),
        (.script, #"\n\u0001\u003c>&\u2028"#), (.go, #"\n\u0001\u003c\u003e\u0026\u2028"#),
    ])
    func `each kind escapes its own, and is read back`(
        _ escapes: JSONEscapes,
        _ middle: String
    ) throws {
        let quoted = escapes.quoted(Self.text)
        #expect(quoted == #""\"\\"# + middle + "\u{2027}é\"")
        var reader = JSONReader(Array(quoted.utf8))
        #expect(try reader.string() == Self.text)
    }
}

@Suite struct JSONSplitterTests {
    @Test func `objects are cut apart whatever their strings hold`() throws {
        let objects = [#"{"a":{"b":"}\"\\"}}"#, "{}", #"{"c":["{"]}"#]
        var splitter = JSONSplitter()
        let found = try ("\u{FEFF}" + objects.joined(separator: "\r\n ")).utf8.compactMap {
            try splitter.take($0).map { String(decoding: $0, as: UTF8.self) }
        }
        #expect(found == objects)
        #expect(throws: JSONError.self) { try splitter.take(UInt8(ascii: "[")) }
    }
}
