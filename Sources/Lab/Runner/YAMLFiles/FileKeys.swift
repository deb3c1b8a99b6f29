import Faults
package import Basics

/// The keys of a mapping in a file: its schema, how to read it into `Input`, and how to write it from `Output`.
package struct FileKeys<Input, Output>: Sendable {
    package typealias Reader = @Sendable (inout Input, YAMLValue, inout [YAMLProblem]) -> Void
    package typealias Writer = @Sendable (Output) -> JSONText?

    package private(set) var object: YAMLObject
    private var keys: [(field: YAMLField, read: Reader, write: Writer)] = []

    package init(_ name: String, _ summary: String, _ declare: (inout Self) -> Void) {
        self.object = YAMLObject(name, summary, [])
        declare(&self)
        self.object.fields = self.keys.map(\.field)
    }

    /// Adds a key whose reading can find problems that its shape cannot express.
    package mutating func add(
        _ name: String,
        _ shape: YAMLShape,
        required: Bool = false,
        _ summary: String,
        check: @escaping Reader,
        write: @escaping Writer = { _ in nil }
    ) {
        self.keys.append((YAMLField(name, shape, required: required, summary), check, write))
    }

    /// Adds a key; a value that does not fit its shape reaches `read` as null.
    package mutating func add(
        _ name: String,
        _ shape: YAMLShape,
        required: Bool = false,
        _ summary: String,
        read: @escaping @Sendable (inout Input, YAMLValue) -> Void = { _, _ in },
        write: @escaping Writer = { _ in nil }
    ) {
        self.add(
            name,
            shape,
            required: required,
            summary,
            check: { input, value, _ in read(&input, value) },
            write: write
        )
    }

    package var shape: YAMLShape { .object(self.object) }

    /// Applies the keys that a mapping has to `defaults`, in the order of the table.
    package func read(
        _ mapping: YAMLValue,
        over defaults: Input,
        _ problems: inout [YAMLProblem]
    ) -> Input {
        var input = defaults
        for key in self.keys {
            if let value = mapping[key.field.key] { key.read(&input, value, &problems) }
        }
        return input
    }

    package func document(_ output: Output) -> JSONText {
        .object(self.keys.compactMap { key in key.write(output).map { (key.field.key, $0) } })
    }

    /// Adds the keys of a part of the value.
    package mutating func include<Part>(
        _ part: FileKeys<Part, Part>,
        at path: any WritableKeyPath<Input, Part> & Sendable
    ) where Input == Output {
        for key in part.keys {
            let read: Reader = { key.read(&$0[keyPath: path], $1, &$2) }
            let write: Writer = { key.write($0[keyPath: path]) }
            self.keys.append((key.field, read, write))
        }
    }
}

extension YAMLValue {
    /// A word of an enumeration; the shape has already refused all others.
    package func word<Word: RawRepresentable<String>>() -> Word? {
        self.string.flatMap(Word.init(rawValue:))
    }

    package var words: [String] { self.items.compactMap(\.scalarText) }

    package func settings<Setting>(_ make: (String, String) -> Setting) -> [Setting] {
        self.entries.map { make($0.key, $0.value.scalarText ?? "") }
    }

    package var milliseconds: Int? {
        self.duration.map { Int($0.attoseconds / 1_000_000_000_000_000) }
    }
}

extension JSONText {
    package static func word(_ word: some RawRepresentable<String>) -> JSONText {
        .string(word.rawValue)
    }

    /// Nil if there are none.
    package static func settings(_ pairs: [(String, String)]) -> JSONText? {
        pairs.isEmpty ? nil : .object(pairs.map { ($0, .string($1)) })
    }

    package static func milliseconds(_ count: Int) -> JSONText {
        .string(SpanText.whole(.milliseconds(count)))
    }
}
