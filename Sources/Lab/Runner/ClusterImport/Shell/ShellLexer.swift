import YAMLFiles

/// Splits a shell's text into words and operators, and expands variables; it runs nothing.
struct ShellLexer {
    enum Token {
        /// The fields that a word expands to, and whether it was written without quotes and expansions.
        case word([String], isBare: Bool)
        /// Such as a newline, `&&` or `(`; `()` follows the name of a function.
        case separator(String)
    }

    /// The fields of the word that is being read.
    private struct Fields {
        var done: [String] = []
        var current: String?

        mutating func append(_ text: String) { self.current = (self.current ?? "") + text }

        mutating func append(_ value: String, splittingAt isBreak: (Character) -> Bool) {
            for character in value {
                if !isBreak(character) {
                    if self.current?.append(character) == nil { self.current = String(character) }
                } else if let field = self.current.take() {
                    self.done.append(field)
                }
            }
        }

        var all: [String] { self.done + (self.current.map { [$0] } ?? []) }
    }

    private static let separators = ["&&", "||", ";;", "()", "\n", ";", "&", "|", "(", ")"]

    private var rest: Substring
    /// The delimiters of the here-documents that begin after the current line.
    private var delimiters: [String] = []
    /// The number of lines that were read.
    private(set) var lines = 0
    /// The number of characters that expansions have produced.
    var produced = 0
    /// The variables of a user's shell that were taken as unset, so that a default applied.
    var assumed: Set<String> = []

    init(_ text: String) { self.rest = text[...] }

    /// The words of a command without any expansion, as Compose splits a string.
    static func words(of text: String) -> [String] {
        var lexer = ShellLexer(text.replacing("\n", with: " "))
        var words: [String] = []
        while let token = lexer.next(nil) {
            switch token {
            case .word(let fields, _): words += fields
            case .separator(let text): words.append(text)
            }
        }
        return words
    }

    /// Expands only the variables of a text, in which `$$` is a dollar sign, as Compose does.
    static func interpolate(
        _ text: String,
        _ variables: Variables,
        at position: SourcePosition,
        _ input: inout Input
    ) throws(YAMLError) -> String {
        var lexer = ShellLexer(text)
        let result = lexer.interpolated(variables)
        try lexer.report(at: position, to: &input)
        return result
    }

    mutating func report(at position: SourcePosition, to input: inout Input) throws(YAMLError) {
        for name in self.assumed.sorted() {
            input.note("\(name) is taken as unset, so its default applies; --set gives it a value.")
        }
        try input.spend(self.produced, at: position)
        (self.produced, self.assumed) = (0, [])
    }

    /// The next token; nothing is expanded without `variables`.
    mutating func next(_ variables: Variables?) -> Token? {
        while true {
            self.skipBlanks()
            guard let first = self.rest.first else { return nil }
            if first == "#", variables != nil {
                self.rest = self.rest.drop { $0 != "\n" }
            } else if variables != nil, self.skipRedirection() {
                continue
            } else if let separator = Self.separators.first(where: self.rest.hasPrefix) {
                self.advance(separator.count)
                if separator == "\n" { self.skipHereDocuments() }
                return .separator(separator)
            } else {
                return self.word(variables)
            }
        }
    }

    @discardableResult
    private mutating func advance(_ count: Int = 1) -> Substring {
        let taken = self.rest.prefix(count)
        self.rest = self.rest[taken.endIndex...]
        self.lines += taken.count { $0 == "\n" }
        return taken
    }

    private mutating func skipBlanks() {
        repeat {
            self.rest = self.rest.drop { $0.isWhitespace && $0 != "\n" }
        } while self.skipContinuation()
    }

    /// A pasted line may have spaces after its backslash.
    private mutating func skipContinuation() -> Bool {
        guard self.rest.first == "\\", let match = self.rest.prefixMatch(of: /\\[ \t]*\n/) else {
            return false
        }
        self.advance(match.0.count)
        return true
    }

    private mutating func skipRedirection() -> Bool {
        guard "0123456789&<>".contains(self.rest.first ?? " "), self.templateBlank == nil,
            let match = self.rest.prefixMatch(of: /[\d&]?(<<<|<<-?|>>|[<>][&|]?)/)
        else { return false }
        self.advance(match.0.count)
        self.skipBlanks()
        if self.rest.first == "(" {
            _ = self.enclosed(by: "(", ")")
        } else if case .word(let fields, _) = self.word(nil), ["<<", "<<-"].contains(match.1) {
            self.delimiters += fields
        }
        return true
    }

    /// A blank such as `<host-ip>` in a command from a manual, which is no redirection.
    private var templateBlank: Substring? {
        self.rest.first == "<" ? self.rest.prefixMatch(of: /<[\w-]{1,40}>/)?.0 : nil
    }

    private mutating func skipHereDocuments() {
        while let delimiter = self.delimiters.first, !self.rest.isEmpty {
            let line = self.advance(self.rest.prefix { $0 != "\n" }.count + 1)
            if line.filter({ !$0.isWhitespace }) == delimiter { self.delimiters.removeFirst() }
        }
    }

    private mutating func word(_ variables: Variables?) -> Token {
        let start = self.rest
        // The value of an assignment is not split into fields.
        let assignment = self.rest.prefixMatch(of: /[A-Za-z_]\w{0,200}\+?=/)?.0
        if let assignment, variables != nil, self.rest.dropFirst(assignment.count).first == "(" {
            self.advance(assignment.count)
            return .word([assignment + self.array(variables)], isBare: false)
        }
        var fields = Fields()
        while let character = self.rest.first, !character.isWhitespace {
            if let blank = self.templateBlank {
                fields.append(String(self.advance(blank.count)))
            } else if ";&|()".contains(character) || variables != nil && "<>".contains(character) {
                break
            } else if self.skipContinuation() {
                continue
            } else if let variables, "$`".contains(character) {
                let isSplit = assignment == nil
                fields.append(self.expansion(variables)) {
                    isSplit && ($0.isWhitespace || $0 == Variables.elementSeparator)
                }
            } else {
                self.literal(into: &fields, variables)
            }
        }
        let written = start[..<self.rest.startIndex]
        return .word(fields.all, isBare: fields.all == [String(written)])
    }

    /// Reads one character, or a quoted part.
    private mutating func literal(into fields: inout Fields, _ variables: Variables?) {
        switch self.advance() {
        case "\\": fields.append(String(self.advance()))
        case "'":
            fields.append(String(self.advance(self.rest.prefix { $0 != "'" }.count)))
            self.advance()
        case "\"":
            // An empty "$@" or array is no field.
            if self.rest.prefixMatch(of: /\$(@|\{\w{0,200}(\[@\]|@)\})"/) == nil {
                fields.append("")
            }
            while let character = self.rest.first, character != "\"" {
                if self.skipContinuation() { continue }
                if let variables, "$`".contains(character) {
                    fields.append(self.expansion(variables)) { $0 == Variables.elementSeparator }
                    continue
                }
                if character == "\\", "$`\"\\".contains(self.rest.dropFirst().first ?? " ") {
                    self.advance()
                }
                fields.append(String(self.advance())) { _ in false }
            }
            self.advance()
        case let text: fields.append(String(text)) { _ in false }
        }
    }

    private mutating func array(_ variables: Variables?) -> String {
        var inner = ShellLexer(String(self.enclosed(by: "(", ")")))
        var elements: [String] = []
        // An array cannot contain another, so this needs no recursion.
        inner.rest.replace("=(", with: "=\\(")
        while let token = inner.next(variables) {
            if case .word(let fields, _) = token { elements += fields }
        }
        self.produced += inner.produced
        return elements.map { "\(Variables.elementSeparator)\($0)" }.joined()
    }

    /// The text between a bracket and its partner.
    private mutating func enclosed(by open: Character, _ close: Character) -> Substring {
        var depth = 0
        let whole = self.rest.prefix {
            depth += $0 == open ? 1 : $0 == close ? -1 : 0
            return depth > 0
        }
        self.advance(whole.count + 1)
        return whole.dropFirst()
    }
}

/// Expansions.
extension ShellLexer {
    private static let depthMax = 8

    private mutating func interpolated(_ variables: Variables, depth: Int = 0) -> String {
        var result = ""
        while let character = self.rest.first {
            if self.rest.hasPrefix("$$") {
                self.advance()
            } else if character == "$" {
                result += self.expansion(variables, depth: depth)
                continue
            }
            result += self.advance()
        }
        return result
    }

    /// Reads the expansion at a `$` or a backquote, and returns its value.
    private mutating func expansion(_ variables: Variables, depth: Int = 0) -> String {
        let value: String
        if self.advance() == "`" {
            value = Self.output(of: self.advance(self.rest.prefix { $0 != "`" }.count), variables)
            self.advance()
        } else if self.rest.hasPrefix("((") {
            value = Self.arithmetic(self.enclosed(by: "(", ")").dropFirst().dropLast(), variables)
        } else if self.rest.first == "(" {
            value = Self.output(of: self.enclosed(by: "(", ")"), variables)
        } else if self.rest.first == "{" {
            value = self.parameter(self.enclosed(by: "{", "}"), variables, depth: depth)
        } else if let name = self.rest.prefixMatch(of: /[A-Za-z_]\w*|[\d@*?#!$]/)?.0 {
            value = variables.text(of: Self.canonical(self.advance(name.count)))
        } else {
            value = "$"
        }
        self.produced += value.utf8.count
        // The caller refuses the input when it sees the count.
        return self.produced > 32 << 20 ? "" : value
    }

    private static func canonical(_ name: Substring) -> String { name == "*" ? "@" : String(name) }

    /// A command is never run, so its output is unknown unless `--set` gives it under the program's name.
    private static func output(of command: Substring, _ variables: Variables) -> String {
        let program = String(
            command.drop(while: \.isWhitespace).prefix {
                $0.isLetter || $0.isNumber || "_-./".contains($0)
            }
        )
        // A checksum tells commands apart without showing their arguments.
        let words = command.split(whereSeparator: \.isWhitespace)
        let checksum = words.joined(separator: " ").utf8.reduce(UInt16(0)) {
            $0 &* 31 &+ UInt16($1)
        }
        let name =
            (program.isEmpty ? "command" : program.fileName)
            + (words.count > 1 ? "_\(checksum)" : "")
        return variables.supplied[name] ?? Placeholder.unknown(name)
    }

    /// Evaluates a sum of products, such as `8 * 1024 * 1024`.
    private static func arithmetic(_ text: Substring, _ variables: Variables) -> String {
        var sum = 0
        for term in text.filter({ !$0.isWhitespace && !"${}".contains($0) }).split(
            separator: "+",
            omittingEmptySubsequences: false
        ) {
            var product = 1
            for factor in term.split(separator: "*", omittingEmptySubsequences: false) {
                guard let number = Int(variables[String(factor)] ?? String(factor)),
                    number.magnitude < 1 << 48,
                    !product.multipliedReportingOverflow(by: number).overflow,
                    (product * number).magnitude < 1 << 48
                else {
                    let name = String(factor.firstMatch(of: /[A-Za-z_]\w*/)?.0 ?? "arithmetic")
                    return name == "arithmetic"
                        ? variables.supplied[name] ?? Placeholder.unknown(name)
                        : Placeholder.unknown(name)
                }
                product *= number
            }
            sum &+= product
        }
        return "\(sum)"
    }

    /// The value of `${…}`; only defaults and alternatives are evaluated.
    private mutating func parameter(_ body: Substring, _ variables: Variables, depth: Int) -> String
    {
        guard let match = body.wholeMatch(of: /(?s)(\w+|[@*])(?:\[[@*]\])?(?:(:?)([-=+?])(.*))?/),
            depth < Self.depthMax
        else {
            return Placeholder.unknown(body.firstMatch(of: /\w+/)?.0 ?? "parameter")
        }
        let name = Self.canonical(match.1)
        guard let operation = match.3, operation != "?" else { return variables.text(of: name) }
        let value = variables[name]
        // A value that is unknown may be empty.
        if let value, Placeholder.known(value) == nil { return value }
        if value == nil, variables.isOpen { self.assumed.insert(name) }
        let isSet = value.map { match.2 != ":" || Placeholder.known($0) != "" } ?? false
        guard isSet == (operation == "+") else { return isSet ? value ?? "" : "" }
        var inner = ShellLexer(String(match.4 ?? "").filter { !"\"'".contains($0) })
        defer {
            (self.produced, self.assumed) = (
                self.produced + inner.produced, self.assumed.union(inner.assumed)
            )
        }
        return inner.interpolated(variables, depth: depth + 1)
    }
}
