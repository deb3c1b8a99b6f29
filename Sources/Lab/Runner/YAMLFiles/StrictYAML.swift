import Basics
import Platform
import YAMLChecks
import Yams

/// Reads YAML (and therefore JSON) files that people write, refusing whatever is not understood.
///
/// A mistyped key that is silently ignored is the most expensive kind of mistake in a lab: the
/// experiment runs, and says nothing about what its author meant. So every key and value must be
/// known, and all problems of a file are reported together, each with its place.
package enum StrictYAML {
    /// Reads a text and checks it against `shape`, and throws all its problems together; `file` is the
    /// name that they carry.
    package static func parse(
        _ text: String,
        file: String,
        as shape: YAMLShape
    ) throws(YAMLError) -> YAMLValue {
        let draft = try Self.draft(text, file: file, as: shape)
        guard draft.problems.isEmpty else { throw YAMLError(draft.problems) }
        return draft.value
    }

    /// Reads as much of a text as fits `shape`, so that what is left can be judged as well and all
    /// mistakes are told at once.
    ///
    /// Throws when nothing can be said of the rest: no YAML at all, or a file of another kind.
    package static func draft(
        _ text: String,
        file: String,
        as shape: YAMLShape
    ) throws(YAMLError) -> YAMLDraft {
        var draft = try YAMLDraft(reading: text, file: file)
        try FileKind.refuse(draft.value, file: file, as: shape)
        draft.fit(shape)
        return draft
    }

    /// The contents of a file; throws one sentence when there is none or it is no text.
    package static func text(ofFile path: String) throws(YAMLError) -> String {
        guard Files.exists(path) else { throw Self.unusable(path, "there is no file \(path)") }
        guard !Files.isDirectory(path) else {
            throw Self.unusable(path, "\(path) is a directory; specify a file in it")
        }
        let bytes: [UInt8]
        do throws(PlatformError) {
            bytes = try Files.read(path, bytesMax: YAMLLimits.fileBytesMax)
        } catch {
            let isTooLarge = error.code == 0
            throw Self.unusable(
                path,
                isTooLarge ? "\(error)" : "\(path) cannot be read; check its permissions"
            )
        }
        do throws(UndecodableText) {
            return try TextDecoder.string(bytes)
        } catch {
            let place = SourcePosition(file: path, line: error.line, column: error.column)
            throw YAMLError([YAMLProblem(place, error.description)])
        }
    }

    /// An error about a whole file, whose sentence names it.
    private static func unusable(_ path: String, _ sentence: String) -> YAMLError {
        YAMLError([YAMLProblem(.none(in: path), sentence)])
    }

    /// Reads a text without checking its shape.
    package static func parse(_ text: String, file: String) throws(YAMLError) -> YAMLValue {
        let draft = try YAMLDraft(reading: text, file: file)
        guard draft.problems.isEmpty else { throw YAMLError(draft.problems) }
        return draft.value
    }
}

/// Turns the library's nodes into ours, with YAML 1.2's idea of what a plain scalar means.
struct NodeReader {
    let file: String
    var problems: [YAMLProblem] = []

    init(file: String) {
        self.file = file
    }

    mutating func value(of node: Node, near: SourcePosition) -> YAMLValue {
        let position =
            node.mark.map { SourcePosition(file: self.file, line: $0.line, column: $0.column) }
            ?? near
        guard self.problems.isEmpty else { return YAMLValue(.null, at: position) }
        switch node {
        case .scalar(let scalar):
            return Self.value(of: scalar, at: position)
        case .sequence(let sequence):
            let items = sequence.map { self.value(of: $0, near: position) }
            return YAMLValue(.list(items), at: position)
        case .mapping(let mapping):
            return YAMLValue(.mapping(self.entries(of: mapping, position)), at: position)
        case .alias:
            self.problems.append(YAMLProblem(position, "an alias cannot refer to itself"))
            return YAMLValue(.null, at: position)
        }
    }

    private mutating func entries(
        of mapping: Node.Mapping,
        _ near: SourcePosition
    ) -> [YAMLEntry] {
        var entries: [YAMLEntry] = []
        var merged: [YAMLEntry] = []
        for (keyNode, valueNode) in mapping {
            let key = self.value(of: keyNode, near: near)
            let value = self.value(of: valueNode, near: key.position)
            guard let text = key.scalarText else {
                if self.problems.isEmpty {
                    self.problems.append(
                        key.problem("expected a word as key, found \(key.summary)")
                    )
                }
                continue
            }
            guard text == "<<", keyNode.scalar?.style == .plain else {
                entries.append(YAMLEntry(key: text, at: key.position, value: value))
                continue
            }
            let sources = value.isList ? value.items : [value]
            if self.problems.isEmpty, !sources.allSatisfy(\.isMapping) {
                self.problems.append(
                    key.problem("the merge key << takes a mapping or a list of mappings")
                )
            }
            merged += sources.flatMap(\.entries)
        }
        // A mapping's own keys override merged ones, and an earlier source overrides a later one.
        var keys = Set(entries.map(\.key))
        return entries + merged.filter { keys.insert($0.key).inserted }
    }

    private static func value(of scalar: Node.Scalar, at position: SourcePosition) -> YAMLValue {
        let text = scalar.string
        let isPlain = scalar.style == .plain || scalar.style == .any
        guard isPlain, scalar.tag.description != "tag:yaml.org,2002:str" else {
            return YAMLValue(.string(text), text: text, at: position)
        }
        return YAMLValue(Self.content(ofPlain: text), text: text, at: position)
    }

    /// The core schema of YAML 1.2 (chapter 10.3.2), without octal and hexadecimal numbers.
    private static func content(ofPlain text: String) -> YAMLValue.Content {
        switch text {
        case "", "~", "null", "Null", "NULL": return .null
        case "true", "True", "TRUE": return .boolean(true)
        case "false", "False", "FALSE": return .boolean(false)
        default: break
        }
        guard let first = text.utf8.first, Self.beginsNumber(first) else { return .string(text) }
        if let integer = Int(text) { return .integer(integer) }
        let isDecimal = text.utf8.allSatisfy { byte in
            Self.beginsNumber(byte) || byte == UInt8(ascii: "e") || byte == UInt8(ascii: "E")
        }
        if isDecimal, let number = Double(text), number.isFinite { return .number(number) }
        return .string(text)
    }

    private static func beginsNumber(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || "+-.".utf8.contains(byte)
    }
}
