import CYaml

/// The limits of every YAML file, checked on the parser's events before a tree is built.
///
/// Aliases let a small file describe an enormous tree. Yams shares the nodes, but hashes every key of a
/// mapping in full, so no limit can be checked after it has parsed the file.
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
        var text = text
        if let violation = text.withUTF8(Self.violation) { throw violation }
    }

    private static func violation(in text: UnsafeBufferPointer<UInt8>) -> Violation? {
        guard let start = text.baseAddress else { return nil }
        let directives = text.indices.count {
            text[$0] == 0x25 && text[$0...].starts(with: "%TAG".utf8)
        }
        guard directives <= Self.tagDirectivesMax else {
            let sentence = "the file has more than \(Self.tagDirectivesMax) %TAG directives"
            return Violation(line: 1, column: 1, sentence: sentence)
        }
        let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
        defer { parser.deallocate() }
        yaml_parser_initialize(parser)
        defer { yaml_parser_delete(parser) }
        // As Yams does; the detection of an encoding would also skip a byte order mark.
        yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
        yaml_parser_set_input_string(parser, start, text.count)
        var tree = ExpandedTree()
        var event = yaml_event_t()
        while yaml_parser_parse(parser, &event) == 1 {
            defer { yaml_event_delete(&event) }
            if event.type == YAML_DOCUMENT_END_EVENT || event.type == YAML_STREAM_END_EVENT {
                break
            }
            tree.add(event)
            if let sentence = tree.excess {
                let mark = event.start_mark
                return Violation(line: mark.line + 1, column: mark.column + 1, sentence: sentence)
            }
        }
        return nil
    }
}

/// The size of a document so far, as if its aliases were written out.
private struct ExpandedTree {
    private typealias Name = UnsafeMutablePointer<yaml_char_t>?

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

    mutating func add(_ event: yaml_event_t) {
        switch event.type {
        case YAML_SCALAR_EVENT:
            self.begin(anchor: event.data.scalar.anchor, tag: event.data.scalar.tag)
            self.total.bytes += event.data.scalar.length
            self.end()
        case YAML_SEQUENCE_START_EVENT:
            self.begin(anchor: event.data.sequence_start.anchor, tag: event.data.sequence_start.tag)
        case YAML_MAPPING_START_EVENT:
            self.begin(anchor: event.data.mapping_start.anchor, tag: event.data.mapping_start.tag)
        case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT:
            self.end()
        case YAML_ALIAS_EVENT:
            guard let size = self.anchors[String(cString: event.data.alias.anchor)] else { return }
            self.total.values += size.values
            self.total.bytes += size.bytes
            self.total.depth = max(self.total.depth, self.open.count + size.depth)
        default: break
        }
    }

    private mutating func begin(anchor: Name, tag: Name) {
        self.open.append((anchor.map { String(cString: $0) }, self.total))
        self.total.values += 1
        self.total.bytes += tag.map { String(cString: $0).utf8.count } ?? 0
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
