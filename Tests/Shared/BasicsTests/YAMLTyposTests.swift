import Testing
import YAMLChecks

@Suite struct YAMLTyposTests {
    static let typos: [(String, String, String)] = [
        (
            "a: 1\nb:\u{A0}2",
            "2:3: found a no-break space (U+00A0): type an ordinary space",
            "a: 1\nb: 2"
        ),
        (
            "a:\u{A0}1\nb:\u{A0}2",
            "1:3: found a no-break space (U+00A0) (2 times in the file): type an ordinary space",
            "a: 1\nb: 2"
        ),
        (
            "x: [“a b”, c]",
            "1:5: found a typographic quotation mark (U+201C): type a plain \"",
            "x: [\"a b\", c]"
        ),
        (
            "– a",
            "1:1: found a typographic dash (U+2013): type a plain -",
            "- a"
        ),
        (
            "x: |\n  a\u{A0}b\ny:\u{3000}1",
            "3:3: found a typographic space (U+3000): type an ordinary space",
            "x: |\n  a\u{A0}b\ny: 1"
        ),
        (
            "na\u{200B}me: x",
            "1:3: found an invisible character (U+200B): type the line again without it",
            "name: x"
        ),
        (
            "```yaml\na: 1\n```",
            "1:1: found a Markdown code fence (```) (2 times in the file): type only its contents",
            "\na: 1\n"
        ),
    ]

    @Test(arguments: Self.typos)
    func `what only looks right is named, with what to type`(
        _ text: String,
        _ sentence: String,
        _ mended: String
    ) {
        let found = YAMLTypos(in: text)
        #expect(found.typos.map { "\($0.line):\($0.column): \($0.sentence)" } == [sentence])
        #expect(found.mended == mended)
    }

    @Test(arguments: [
        "# a\u{A0}comment", "x: 'it''s\u{A0}meant'", "x: \"\\\"\u{A0}\"",
        "x: \"over\n  two\u{A0}lines\"",
        "path: /home/O’Brien", "x: a – b", "path: /home/می\u{200C}خواهم",
    ])
    func `in quotes, comments and words it is what the author wants`(_ text: String) {
        #expect(YAMLTypos(in: text).typos.isEmpty)
        #expect(YAMLTypos(in: text).mended == text)
    }

    @Test func `tabs are counted by lines where they indent`() {
        let found = YAMLTypos(in: "a:\n\t- b\n\t\t- c\n- \td\n\t# comment\n\t\n[\n\te]\nf: g\th")
        #expect(found.tabs?.line == 2 && found.tabs?.column == 1)
        #expect(
            found.tabs?.sentence
                == "a tab indents this line and 2 more, which YAML does not allow: type spaces"
        )
        #expect(YAMLTypos(in: "a: b\tc\n{\n\td: e}").tabs == nil)
    }
}
