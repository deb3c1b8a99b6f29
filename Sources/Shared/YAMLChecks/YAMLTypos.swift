/// Characters in a YAML text that look like what YAML wants and are something else: a no-break space
/// pasted from a web page, a quotation mark that a word processor turned, a tab.
///
/// The parser takes them for letters, so that a key or value quietly gets one more, or stumbles far
/// from the place. In quotes and in comments they are what the author wants.
package struct YAMLTypos {
    package struct Typo: Hashable, Sendable {
        /// The first place, from 1, counted in Unicode scalars.
        package let line: Int
        package let column: Int
        /// What stands there, and what to type instead.
        package let sentence: String
    }

    /// What is wrong wherever it stands, each kind once, in the order of the text.
    package let typos: [Typo]
    /// The tabs where indentation belongs.
    ///
    /// YAML allows some of them, so they count only when the parser stumbles.
    package let tabs: Typo?
    /// The text with what was meant, every place where it was.
    package let mended: String

    /// Looks through a text whose lines end with "\n".
    package init(in text: String) {
        var scanner = Scanner()
        for line in text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false) {
            scanner.scan(Array(line))
        }
        self.typos = scanner.found.map { character, place in
            let others = place.count == 1 ? "" : " (\(place.count) times in the file)"
            return Typo(
                line: place.line,
                column: place.column,
                sentence: "found \(character.name)\(others): type \(character.meant)"
            )
        }
        self.tabs = scanner.tabs.map { place in
            let others = place.count == 1 ? "" : " and \(place.count - 1) more"
            return Typo(
                line: place.line,
                column: place.column,
                sentence: "a tab indents this line\(others), which YAML does not allow: type spaces"
            )
        }
        self.mended = scanner.mended.joined(separator: "\n")
    }
}

private struct Lookalike {
    enum Role {
        /// Taken for the space between words.
        case blank
        /// Joins or parts the letters of some scripts, and is nothing beside others.
        case joiner
        /// Taken for a quotation mark around a value.
        case quote
        /// Taken for the dash before an item.
        case dash
    }

    let role: Role
    let name: String
    /// What to type instead.
    let meant: String
    /// Nothing where it is to go.
    let replacement: Unicode.Scalar?

    init?(_ scalar: Unicode.Scalar) {
        switch scalar {
        case "\u{A0}", "\u{2007}", "\u{202F}":
            self.init(.blank, "a no-break space", scalar, "an ordinary space", " ")
        case "\u{2000}"..."\u{2006}", "\u{2008}"..."\u{200A}", "\u{205F}", "\u{3000}":
            self.init(.blank, "a typographic space", scalar, "an ordinary space", " ")
        case "\u{200C}", "\u{200D}":
            self.init(.joiner, "an invisible character", scalar, "the line again without it", nil)
        case "\u{200B}"..."\u{200F}", "\u{2060}", "\u{FEFF}", "\u{AD}":
            self.init(.blank, "an invisible character", scalar, "the line again without it", nil)
        case "“", "”", "„", "‟", "«", "»":
            self.init(.quote, "a typographic quotation mark", scalar, "a plain \"", "\"")
        case "‘", "’", "‚", "‛":
            self.init(.quote, "a typographic quotation mark", scalar, "a plain '", "'")
        case "–", "—", "•":
            self.init(.dash, "a typographic dash", scalar, "a plain -", "-")
        default: return nil
        }
    }

    /// The marks around code in Markdown, which are copied with it.
    static let fence = Lookalike(
        role: .blank,
        name: "a Markdown code fence (```)",
        meant: "only its contents",
        replacement: nil
    )

    private init(role: Role, name: String, meant: String, replacement: Unicode.Scalar?) {
        self.role = role
        self.name = name
        self.meant = meant
        self.replacement = replacement
    }

    private init(
        _ role: Role,
        _ name: String,
        _ scalar: Unicode.Scalar,
        _ meant: String,
        _ replacement: Unicode.Scalar?
    ) {
        let digits = String(scalar.value, radix: 16, uppercase: true)
        let code = String(repeating: "0", count: max(0, 4 - digits.count)) + digits
        self.init(
            role: role,
            name: "\(name) (U+\(code))",
            meant: meant,
            replacement: replacement
        )
    }
}

/// Follows quotes, comments, brackets and literal blocks, as far as it takes to tell what a character
/// is meant to be.
private struct Scanner {
    struct Place {
        var line: Int
        var column: Int
        var count = 1
    }

    private(set) var found: [(character: Lookalike, place: Place)] = []
    private(set) var tabs: Place?
    private(set) var mended: [String] = []

    /// The quotation mark that is open; it may stay open over lines.
    private var quote: Unicode.Scalar?
    /// How many brackets are open; inside them indentation means nothing.
    private var depth = 0
    /// The indentation of the line whose `|` or `>` began a block of literal text.
    private var literal: Int?

    // The line that is scanned.
    private var scalars: [Unicode.Scalar] = []
    private var place = 0
    /// The places whose characters go, ascending.
    private var gone: [Int] = []
    /// The last character that is no blank; a line break at the line's start.
    private var last: Unicode.Scalar = "\n"
    /// Whether a value may begin here.
    private var opensValue = true
    /// Whether a tab was judged; the others before the same word say no more.
    private var hasJudgedTab = false

    mutating func scan(_ line: [Unicode.Scalar]) {
        self.scalars = line
        self.place = 0
        self.gone = []
        self.last = "\n"
        self.opensValue = true
        self.hasJudgedTab = false
        if self.quote == nil, self.scalars.starts(with: ["`", "`", "`"]) {
            self.note(.fence)
            self.scalars = []
        } else if !self.isLiteral() {
            while self.place < self.scalars.count, self.step() { self.place += 1 }
        }
        var text = String.UnicodeScalarView()
        var gone = self.gone[...]
        for (place, scalar) in self.scalars.enumerated() {
            if gone.first == place { gone.removeFirst() } else { text.append(scalar) }
        }
        self.mended.append(String(text))
    }

    private var indentation: Int { self.scalars.prefix { $0 == " " }.count }

    private mutating func isLiteral() -> Bool {
        guard let outer = self.literal else { return false }
        if self.indentation > outer || self.indentation == self.scalars.count { return true }
        self.literal = nil
        return false
    }

    /// Looks at one character; false when the rest of the line is no concern.
    private mutating func step() -> Bool {
        let scalar = self.scalars[self.place]
        if let quote {
            self.stepInside(quote, scalar)
            return true
        }
        if let character = Lookalike(scalar) { self.judge(character) }
        if self.gone.last == self.place { return true }
        switch self.scalars[self.place] {
        case " ", "\t":
            if scalar == "\t" { self.judgeTab() }
            if ["\n", "-", "?", ":", ","].contains(self.last) { self.opensValue = true }
            return true
        case "#" where self.place == 0 || [" ", "\t"].contains(self.scalars[self.place - 1]):
            return false
        case "|" where self.opensValue && self.depth == 0,
            ">" where self.opensValue && self.depth == 0:
            self.literal = self.indentation
            return false
        case let mark where ["\"", "'"].contains(mark) && self.opensValue:
            self.quote = mark
        case "[" where self.opensValue, "{" where self.opensValue:
            self.depth += 1
            return true
        case "," where self.depth > 0:
            self.opensValue = true
            return true
        case "]", "}": self.depth = max(0, self.depth - 1)
        default: break
        }
        self.last = self.scalars[self.place]
        self.opensValue = false
        return true
    }

    private mutating func stepInside(_ quote: Unicode.Scalar, _ scalar: Unicode.Scalar) {
        let next = self.place + 1 < self.scalars.count ? self.scalars[self.place + 1] : nil
        if (quote == "\"" && scalar == "\\") || (quote == "'" && scalar == "'" && next == "'") {
            self.place += 1
        } else if scalar == quote {
            self.quote = nil
        }
    }

    /// Notes a lookalike and puts what was meant in its place, unless it is a letter like others here.
    private mutating func judge(_ character: Lookalike) {
        // No slice is kept, since it would make each replacement copy the line.
        let next = self.scalars.dropFirst(self.place + 1).first
        switch character.role {
        case .blank: break
        case .joiner:
            let before = self.place == 0 ? nil : self.scalars[self.place - 1]
            guard before?.isASCII != false || next?.isASCII != false else { return }
        case .dash: guard self.opensValue, next == " " else { return }
        case .quote:
            guard self.opensValue else { return }
            let end = self.scalars[(self.place + 1)...].firstIndex { Lookalike($0)?.role == .quote }
            if let end, let mark = character.replacement { self.scalars[end] = mark }
        }
        if let meant = character.replacement {
            self.scalars[self.place] = meant
        } else {
            self.gone.append(self.place)
        }
        self.note(character)
    }

    private mutating func note(_ character: Lookalike) {
        if let index = self.found.firstIndex(where: { $0.character.name == character.name }) {
            self.found[index].place.count += 1
        } else {
            let place = Place(line: self.mended.count + 1, column: self.place + 1)
            self.found.append((character, place))
        }
    }

    /// Notes a tab before the first word of a line, once a line.
    private mutating func judgeTab() {
        guard !self.hasJudgedTab, self.depth == 0, ["\n", "-", "?"].contains(self.last) else {
            return
        }
        self.hasJudgedTab = true
        let next = self.scalars[self.place...].first { $0 != " " && $0 != "\t" }
        guard let next, next != "#" else { return }
        if self.tabs == nil {
            self.tabs = Place(line: self.mended.count + 1, column: self.place + 1)
        } else {
            self.tabs?.count += 1
        }
    }
}
