import CYAMLEvents

package struct YAMLEvent {
    package enum Kind {
        case scalar(String, isPlain: Bool)
        case alias(String)
        case sequenceStart
        case mappingStart
        case collectionEnd
    }

    package let kind: Kind
    package let anchor: String?
    package let tag: String?
    /// From 1.
    package let line: Int
    let column: Int
}

/// Reads YAML text as LibYAML's events.
package final class YAMLEventParser {
    package struct SyntaxError: Error {
        /// From 1.
        package let line: Int
        package let problem: String
    }

    private let parser: OpaquePointer

    package init(_ text: String) {
        self.parser = tern_yaml_open(text, text.utf8.count)
    }

    deinit { tern_yaml_close(self.parser) }

    /// Returns nil at the end of a document.
    package func next() throws(SyntaxError) -> YAMLEvent? {
        let event = tern_yaml_next(self.parser)
        let bytes = UnsafeBufferPointer(start: event.text, count: event.length)
        let text = String(decoding: bytes, as: UTF8.self)
        let kind: YAMLEvent.Kind
        switch event.kind {
        case .TernYAMLScalar: kind = .scalar(text, isPlain: event.is_plain)
        case .TernYAMLAlias: kind = .alias(text)
        case .TernYAMLSequenceStart: kind = .sequenceStart
        case .TernYAMLMappingStart: kind = .mappingStart
        case .TernYAMLCollectionEnd: kind = .collectionEnd
        case .TernYAMLDocumentEnd: return nil
        case .TernYAMLError: throw SyntaxError(line: event.line, problem: text)
        }
        return YAMLEvent(
            kind: kind,
            anchor: event.anchor.map { String(cString: $0) },
            tag: event.tag.map { String(cString: $0) },
            line: event.line,
            column: event.column
        )
    }
}
