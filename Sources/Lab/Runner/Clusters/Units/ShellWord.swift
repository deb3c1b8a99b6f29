package enum ShellWord {
    /// The words as one command line.
    package static func line(_ words: [String]) -> String {
        words.map(Self.quoted).joined(separator: " ")
    }

    /// The word as a shell reads it back: in quotes where it needs them.
    package static func quoted(_ word: String) -> String {
        // A shell sees code points, also where two of them make one character.
        let isPlain = word.unicodeScalars.allSatisfy {
            $0.properties.isAlphabetic || $0.properties.numericType != nil
                || "-_./:,=@%+±".unicodeScalars.contains($0)
        }
        guard !isPlain || word.isEmpty else { return word }
        let inside = word.unicodeScalars.map { scalar -> String in
            scalar == "'" ? #"'\''"# : String(Character(scalar))
        }
        return "'\(inside.joined())'"
    }
}
