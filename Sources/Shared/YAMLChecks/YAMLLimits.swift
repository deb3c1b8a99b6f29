/// The limits of every YAML file, checked on the parser's events before a tree is built.
///
/// Aliases let a small file describe an enormous tree. A tree shares the nodes, but the search for
/// duplicate keys hashes every key in full, so no limit can be checked after the tree is built.
package enum YAMLLimits {
    /// More than any file of ours needs; keeps a mistaken argument from filling memory.
    package static let fileBytesMax = 1 << 20
    static let valuesMax = 100_000
    /// Of scalars and tags, with aliases expanded.
    static let textBytesMax = 4 << 20
    /// Deeper than any file of ours, shallow enough for recursion.
    static let depthMax = 64
    /// LibYAML compares each with all earlier ones.
    static let tagDirectivesMax = 100

    package struct Violation: Error {
        /// From 1.
        package let line: Int
        package let column: Int
        package let sentence: String
    }

    /// Checks the first document in linear time, up to its first syntax error, which is the caller's to report.
    package static func check(_ text: String) throws(Violation) {
        let bytes = Array(text.utf8)
        let directives = bytes.indices.count {
            bytes[$0] == 0x25 && bytes[$0...].starts(with: "%TAG".utf8)
        }
        guard directives <= Self.tagDirectivesMax else {
            let sentence = "the file has more than \(Self.tagDirectivesMax) %TAG directives"
            throw Violation(line: 1, column: 1, sentence: sentence)
        }
        let parser = YAMLEventParser(text)
        var tree = ExpandedTree()
        while let event = try? parser.next() {
            tree.add(event)
            if let sentence = tree.excess {
                throw Violation(line: event.line, column: event.column, sentence: sentence)
            }
        }
    }
}

/// The size of a document so far, as if its aliases were written out.
private struct ExpandedTree {
    private struct Size {
        var values = 0
        var bytes = 0
        /// The deepest level in the innermost open node; for an anchor, the levels below it.
        var depth = 0
    }

    private var total = Size()
    /// The collections that have not ended, each with the totals at its start.
    private var open: [(anchor: String?, start: Size)] = []
    private var anchors: [String: Size] = [:]

    var excess: String? {
        if self.total.values > YAMLLimits.valuesMax {
            "the file describes more than \(YAMLLimits.valuesMax) values"
        } else if self.total.bytes > YAMLLimits.textBytesMax {
            "the file describes more than \(YAMLLimits.textBytesMax) bytes of text"
        } else if self.total.depth > YAMLLimits.depthMax {
            "values are nested more than \(YAMLLimits.depthMax) deep"
        } else {
            nil
        }
    }

    mutating func add(_ event: YAMLEvent) {
        switch event.kind {
        case .scalar(let text, _):
            self.begin(event)
            self.total.bytes += text.utf8.count
            self.end()
        case .sequenceStart, .mappingStart: self.begin(event)
        case .collectionEnd: self.end()
        case .alias(let name):
            guard let size = self.anchors[name] else { return }
            self.total.values += size.values
            self.total.bytes += size.bytes
            self.total.depth = max(self.total.depth, self.open.count + size.depth)
        }
    }

    private mutating func begin(_ event: YAMLEvent) {
        self.open.append((event.anchor, self.total))
        self.total.values += 1
        self.total.bytes += event.tag?.utf8.count ?? 0
        self.total.depth = self.open.count - 1
    }

    private mutating func end() {
        let (anchor, start) = self.open.removeLast()
        if let anchor {
            self.anchors[anchor] = Size(
                values: self.total.values - start.values,
                bytes: self.total.bytes - start.bytes,
                depth: self.total.depth - self.open.count
            )
        }
        self.total.depth = max(self.total.depth, start.depth)
    }
}
