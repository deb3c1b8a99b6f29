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

@Suite struct JSONTextTests {
    private static let value = JSONText.object([
        ("a", .integers([1, -2])), ("<", .array([.object([]), .null])), ("c", .array([])),
    ])

    @Test func `a value has three layouts`() {
        #expect(Self.value.compact() == #"{"a":[1,-2],"\u003c":[{},null],"c":[]}"#)
        let tail = ": [\n    {},\n    null\n  ],\n  \"c\": []\n}\n"
        #expect(Self.value.pretty == "{\n  \"a\": [1, -2],\n  \"<\"" + tail)
        #expect(
            Self.value.indented() == "{\n  \"a\": [\n    1,\n    -2\n  ],\n  \"\\u003c\"" + tail
        )
    }

    @Test(arguments: [Int64.min, -1, 0, 10, .max])
    func `an integer is read as it was written`(_ number: Int64) throws {
        var writer = JSONWriter()
        writer.int64(number)
        #expect(writer.bytes == Array("\(number)".utf8))
        var reader = JSONReader(writer.bytes)
        #expect(try reader.int64() == number)
    }
}

@Suite struct MeasureTests {
    @Test(
        arguments: [
            ("1m30s", 90_000_000_000), ("1.s.5ms", 1_000_500_000), ("1.5ns", 2), (".4ns.4ns", 1),
            ("9223372036854775807ns", Int128(Int64.max)),
            (String(repeating: "9", count: 50) + "h", 1 << 64),
        ] as [(String, Int128)]
    )
    func `a span is the exact sum of its parts`(_ text: String, _ nanoseconds: Int128) {
        #expect(QuantityParser.spans.total(of: text) == nanoseconds)
    }

    @Test(arguments: ["", ".s", "1.2.3s", "1 s", "1s ", "1", "-1s", "1d", "٣s"])
    func `anything else is none`(_ text: String) {
        #expect(QuantityParser.spans.total(of: text) == nil)
    }
}
