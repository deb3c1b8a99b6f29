import Basics
import StoreBasics

/// A line that is typed to `txn` or `watch -i`.
enum TypedLine {
    /// Its words: those in double quotes with Go's escapes, those in single quotes as they stand.
    static func words(of line: [UInt8]) throws(Failure) -> [[UInt8]] {
        var words: [[UInt8]] = []
        var rest = line.drop(while: self.isBlank)
        while let first = rest.first {
            let word: [UInt8]?
            switch first {
            case UInt8(ascii: "\""): word = GoValue.unquoted(from: &rest)
            case UInt8(ascii: "'"):
                let end = rest.dropFirst().firstIndex(of: first)
                word = end.map { Array(rest[..<$0].dropFirst()) }
                rest = rest.dropFirst((word?.count ?? 0) + 2)
            default:
                word = Array(rest.prefix { !self.isBlank($0) })
                rest = rest.drop { !self.isBlank($0) }
            }
            guard let word else {
                throw Failure(
                    "unclosed quote or invalid escape: \(line.text)",
                    .invalidInput
                )
            }
            words.append(word)
            rest = rest.drop(while: self.isBlank)
        }
        return words
    }

    /// Reads it as one of some commands.
    static func read(
        _ line: [UInt8],
        as commands: [Command],
        in program: Program
    ) throws(Failure) -> Invocation {
        let root = Command(name: "", summary: "", example: "", commands: commands)
        return try CommandLineReader(program, root: root).read(self.words(of: line))
    }

    static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
}
