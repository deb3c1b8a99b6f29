extension Fault: CustomStringConvertible {
    /// Its text, as the command line and experiment files write it: verb, targets, measures.
    public var description: String {
        let condition = self.endsAtSnapshot ? ["--until", "snapshot"] : []
        return ([self.kind.rawValue] + self.rules.words + condition).map(QuotedWords.quoted)
            .joined(separator: " ")
    }

    /// The fault a text describes.
    ///
    /// - Throws: `FaultSyntaxError` with one sentence that quotes the text and shows the right form.
    public init(parsing text: some StringProtocol) throws(FaultSyntaxError) {
        try self.init(words: QuotedWords.split(String(text)))
    }

    /// The fault that a verb and its arguments describe.
    ///
    /// - Throws: `FaultSyntaxError` as for a whole text.
    public init(words: [String]) throws(FaultSyntaxError) {
        guard let verb = words.first else {
            throw FaultSyntaxError(
                "the fault is empty: give one such as \"kill @leader\""
            )
        }
        guard let kind = FaultKind(rawValue: verb) else {
            throw FaultSyntaxError("\"\(verb)\" is not a fault\(FaultKind.hint(for: verb))")
        }
        var rest = FaultWords(kind: kind, words: Array(words.dropFirst()))
        self = try kind.read(&rest)
        try rest.finish()
    }
}

extension Fault: Codable {
    /// Reads its text.
    public init(from decoder: any Decoder) throws {
        try self.init(parsing: decoder.singleValueContainer().decode(String.self))
    }

    /// Writes its text.
    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(self.description)
    }
}

/// The words after a fault's verb, consumed one by one.
struct FaultWords {
    let kind: FaultKind
    private var words: [String]

    init(kind: FaultKind, words: [String]) {
        self.kind = kind
        // `--signal=TERM` is two words in one.
        self.words = words.flatMap { word in
            word.hasPrefix("--")
                ? word.split(separator: "=", maxSplits: 1).map(String.init) : [word]
        }
    }

    /// Refuses what nobody has consumed.
    func finish() throws(FaultSyntaxError) {
        guard let word = self.words.first else { return }
        throw self.error("unexpected argument \"\(word)\"")
    }

    /// Whether an option is there, wherever it stands.
    mutating func flag(_ name: String) -> Bool {
        guard let index = self.words.firstIndex(of: name) else { return false }
        self.words.remove(at: index)
        return true
    }

    /// The value of an option, wherever it stands; nil without the option.
    mutating func option(_ name: String, _ what: String) throws(FaultSyntaxError) -> String? {
        guard let index = self.words.firstIndex(of: name) else { return nil }
        self.words.remove(at: index)
        guard index < self.words.count, !self.words[index].hasPrefix("--"),
            !self.words[index].isEmpty
        else { throw self.error("\(name) needs \(what)") }
        return self.words.remove(at: index)
    }

    /// The next word, unless none is left.
    mutating func optionalWord() -> String? {
        self.words.isEmpty ? nil : self.words.removeFirst()
    }

    mutating func signal() throws(FaultSyntaxError) -> Int32? {
        guard let index = self.words.firstIndex(where: { $0 == "--signal" || $0 == "-s" }) else {
            return nil
        }
        self.words.remove(at: index)
        guard index < self.words.count else { throw self.error("--signal needs a signal") }
        let text = self.words.remove(at: index)
        if let verb = Signals.verb(insteadOf: text) {
            throw FaultSyntaxError(
                "kill: \"\(text)\" does not terminate a process; use \(verb) instead"
            )
        }
        guard let number = Signals.number(of: text) else {
            throw self.error(
                "\"\(text)\" is not a signal: choose from \(Signals.choices) or a number"
            )
        }
        return number
    }

    mutating func word(_ what: String) throws(FaultSyntaxError) -> String {
        guard !self.words.isEmpty else { throw self.error("\(what) is missing") }
        return self.words.removeFirst()
    }

    /// The first word that matches, wherever it stands.
    mutating func word(where matches: (String) -> Bool) -> String? {
        self.words.firstIndex(where: matches).map { self.words.remove(at: $0) }
    }

    mutating func lastWord(_ what: String) throws(FaultSyntaxError) -> String {
        guard let word = self.words.popLast() else { throw self.error("\(what) is missing") }
        return word
    }

    /// All words that are left, as targets that stand for members; at least one.
    mutating func targets() throws(FaultSyntaxError) -> [Target] {
        guard !self.words.isEmpty else { throw self.error("a target is missing") }
        defer { self.words = [] }
        let targets = try [Target](parsing: self.words)
        guard !targets.contains(.clients) else {
            throw self.error("@clients is not valid here: give a member name")
        }
        return targets
    }

    /// The next word as one end of links.
    private mutating func end() throws(FaultSyntaxError) -> [Target] {
        try [Target](parsing: [self.word("a target")])
    }

    mutating func pair() throws(FaultSyntaxError) -> ([Target], [Target]) {
        let one = try self.end()
        let other = try self.end()
        guard one != other || one == [.any] || one == [.all] else {
            throw self.error("\(one.words) has no link to itself")
        }
        return (one, other)
    }

    /// Groups of targets with slashes between them.
    mutating func groups() throws(FaultSyntaxError) -> [[Target]] {
        let text = try self.word("groups of members")
        var groups: [[Target]] = []
        for group in text.split(separator: "/", omittingEmptySubsequences: false) {
            groups.append(try [Target](parsing: [String(group)]))
        }
        guard groups.count > 1 else { throw self.error("\"\(text)\" is only one group") }
        let all = groups.flatMap { $0 }
        guard Set(all).count == all.count else {
            throw self.error("\"\(text)\" lists a target twice")
        }
        return groups
    }

    /// A latency with its jitter, if any: `80ms`, `80ms±20ms`, and `80ms+-20` where ± is hard to type.
    mutating func latency() throws(FaultSyntaxError) -> LinkEffect {
        let text = try self.word("a latency")
        let parts = text.split(
            separator: text.contains("±") ? "±" : "+-",
            omittingEmptySubsequences: false
        )
        guard parts.count <= 2, parts.allSatisfy({ !$0.isEmpty }) else {
            throw self.error("\"\(text)\" is not a latency")
        }
        let latency = try SpanText.parse(parts[0])
        var jitter: Int64 = 0
        if parts.count == 2 {
            let hasUnit = parts[1].contains { $0.isLetter }
            let unit = hasUnit ? "" : String(parts[0].reversed().prefix { $0.isLetter }.reversed())
            jitter = try SpanText.parse(parts[1] + unit)
        }
        guard latency > 0 else {
            throw self.error("the latency must be greater than zero, not \(text)")
        }
        guard jitter <= latency else {
            throw self.error("the jitter in \"\(text)\" is larger than the latency")
        }
        return .delay(latency: latency, jitter: jitter)
    }

    func error(_ reason: String) -> FaultSyntaxError {
        FaultSyntaxError("\(self.kind.rawValue): \(reason); write it as \"\(self.kind.usage)\"")
    }
}
