/// Parses values of EDN or JSON into the nodes of an `EDNTree`.
///
/// One grammar covers both, because it skips commas and the colons before a value. Tags are ignored.
struct EDNParser {
    /// The meaning of a byte at the start of a value; the last two also end a word.
    private enum ByteClass: UInt8 {
        case letter, special, colon
        case blank, punctuation

        init(_ byte: Int) {
            switch Unicode.Scalar(UInt8(byte)) {
            case "#", "/", "\\": self = .special
            case ":": self = .colon
            case " ", "\t", ",": self = .blank
            case "\n", "\"", ";", "[", "]", "(", ")", "{", "}": self = .punctuation
            default: self = .letter
            }
        }

        var endsWord: Bool { self.rawValue >= Self.blank.rawValue }
    }

    private static let depthMax = 100
    private static let classes = (0..<256).map(ByteClass.init(_:))

    var position = 0
    var line = 1
    /// Where the text ends.
    var end = 0
    /// A stored table is faster than a static one.
    private let classes = Self.classes

    /// Parses the next value, and adds it to the tree.
    mutating func value(in tree: inout EDNTree) throws(ImportError) -> EDNTree.Value {
        let value = tree.nodes.count
        let bytes = tree.bytes
        let text = bytes.span.extracting(first: self.end)
        try self.skipIgnored(text, &tree.nodes, depth: 0)
        try self.value(text, &tree.nodes, depth: 0)
        return value
    }

    /// Moves to the next value or closing bracket, and returns its first character.
    mutating func nextCharacter(in tree: inout EDNTree) throws(ImportError) -> Unicode.Scalar? {
        let bytes = tree.bytes
        try self.skipIgnored(bytes.span.extracting(first: self.end), &tree.nodes, depth: 0)
        return self.peek(bytes.span)
    }

    func error(_ problem: String) -> ImportError {
        ImportError(line: self.line, problem: problem)
    }

    private mutating func value(
        _ text: Span<UInt8>,
        _ nodes: inout [EDNTree.Node],
        depth: Int
    ) throws(ImportError) {
        guard let first = self.peek(text) else { throw self.error("the file ends inside a value") }
        switch first {
        case "[": try self.collection(.list, until: "]", text, &nodes, depth: depth)
        case "(": try self.collection(.list, until: ")", text, &nodes, depth: depth)
        case "{": try self.collection(.map, until: "}", text, &nodes, depth: depth)
        case "#" where self.peek(text, 1) == "{":
            self.position += 1
            try self.collection(.set, until: "}", text, &nodes, depth: depth)
        case "]", ")", "}": throw self.error("\(first) has no matching opening bracket")
        case "\"": nodes.append(try self.string(text))
        default:
            let start = self.position
            // A character literal can be any delimiter.
            if first == "\\", let literal = self.peek(text, 1) {
                self.position += 1
                if literal == "\n" { self.line += 1 }
            }
            self.position = self.endOfWord(text, at: self.position)
            nodes.append(Self.word(text, from: start, to: self.position))
        }
    }

    private mutating func collection(
        _ kind: EDNTree.Kind,
        until bracket: Unicode.Scalar,
        _ text: Span<UInt8>,
        _ nodes: inout [EDNTree.Node],
        depth: Int
    ) throws(ImportError) {
        try self.limit(depth)
        let own = nodes.count
        nodes.append(EDNTree.Node(start: Int32(own + 1), end: 0, kind: kind))
        self.position += 1
        var count = 0
        while true {
            count += try self.plainScalars(text, &nodes)
            if self.peek(text) == bracket { break }
            if self.peek(text) == "[" {
                try self.collection(.list, until: "]", text, &nodes, depth: depth + 1)
            } else {
                try self.skipIgnored(text, &nodes, depth: depth)
                if self.peek(text) == bracket { break }
                try self.value(text, &nodes, depth: depth + 1)
            }
            count += 1
        }
        self.position += 1
        nodes[own].end = Int32(nodes.count)
        if kind == .map, !count.isMultiple(of: 2) {
            throw self.error("a map has a key without a value")
        }
    }

    /// Parses a run of ordinary words and strings, which make up most of a file, and counts them.
    @inline(__always)
    private mutating func plainScalars(
        _ text: Span<UInt8>,
        _ nodes: inout [EDNTree.Node]
    ) throws(ImportError) -> Int {
        let before = nodes.count
        var position = self.position
        while text.indices.contains(position) {
            let byteClass = self.classes[Int(text[position])]
            if byteClass == .letter {
                let end = self.endOfWord(text, at: position)
                nodes.append(Self.word(text, from: position, to: end))
                position = end
            } else if byteClass == .colon || byteClass == .blank {
                position += 1
            } else if text[position] == UInt8(ascii: "\"") {
                self.position = position
                nodes.append(try self.string(text))
                position = self.position
            } else {
                break
            }
        }
        self.position = position
        return nodes.count - before
    }

    private mutating func string(_ text: Span<UInt8>) throws(ImportError) -> EDNTree.Node {
        let start = self.position + 1
        var lines = 0
        var isEscaped = false
        for position in start..<text.count {
            let next = Unicode.Scalar(text[position])
            if next == "\"", !isEscaped {
                self.position = position + 1
                self.line += lines
                return EDNTree.Node(start: Int32(start), end: Int32(position), kind: .string)
            }
            if next == "\n" { lines += 1 }
            isEscaped = next == "\\" && !isEscaped
        }
        self.position = self.end
        throw self.error("a string has no closing quote")
    }

    @inline(__always)
    private func endOfWord(_ text: Span<UInt8>, at start: Int) -> Int {
        var end = start + 1
        while text.indices.contains(end), !self.classes[Int(text[end])].endsWord { end += 1 }
        return end
    }

    @inline(__always)
    private static func word(_ text: Span<UInt8>, from start: Int, to end: Int) -> EDNTree.Node {
        var kind = EDNTree.Kind.word
        if text[start] == UInt8(ascii: "n") {
            let name = EDNName(text, start..<end)
            if name == .ednNil || name == .jsonNull { kind = .null }
        }
        return EDNTree.Node(start: Int32(start), end: Int32(end), kind: kind)
    }

    /// Skips separators, comments, tags and discarded values.
    private mutating func skipIgnored(
        _ text: Span<UInt8>,
        _ nodes: inout [EDNTree.Node],
        depth: Int
    ) throws(ImportError) {
        while let next = self.peek(text) {
            switch next {
            case " ", "\t", ",", ":": self.position += 1
            case "\n":
                self.position += 1
                self.line += 1
            case ";",
                "/" where self.peek(text, 1) == "/":
                while let next = self.peek(text), next != "\n" { self.position += 1 }
            case "#" where self.peek(text, 1) == "_":
                try self.limit(depth)
                let count = nodes.count
                self.position += 2
                try self.skipIgnored(text, &nodes, depth: depth + 1)
                try self.value(text, &nodes, depth: depth + 1)
                nodes.removeSubrange(count...)
            case "#" where !["{", "#", "'"].contains(self.peek(text, 1)):
                self.position = self.endOfWord(text, at: self.position)
            default: return
            }
        }
    }

    private func limit(_ depth: Int) throws(ImportError) {
        guard depth < Self.depthMax else { throw self.error("values are nested too deeply") }
    }

    @inline(__always)
    private func peek(_ text: Span<UInt8>, _ offset: Int = 0) -> Unicode.Scalar? {
        let place = self.position + offset
        return place < self.end ? Unicode.Scalar(text[place]) : nil
    }
}
