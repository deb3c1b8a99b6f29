import YAMLFiles

/// The variables that a process or a script sees.
struct Variables {
    struct Variable: Equatable {
        var value: String
        var position: SourcePosition
        /// Whether it is in the environment, and not only in the shell.
        var isExported = true
    }

    /// Separates the elements of a shell's array in a value.
    static let elementSeparator: Character = "\u{E003}"

    private(set) var all: [String: Variable] = [:]
    /// The values of `--set`, which override all others.
    let supplied: [String: String]
    /// Whether variables may exist that the input does not show, as in a user's shell.
    var isOpen = false

    init(supplied: [String: String]) { self.supplied = supplied }

    subscript(name: String) -> String? { self.supplied[name] ?? self.all[name]?.value }

    /// The value of a variable, or a placeholder.
    func text(of name: String) -> String {
        self[name]
            ?? (self.isOpen || name == "HOSTNAME"
                ? Placeholder.unknown(name) : Placeholder.unset(name))
    }

    mutating func set(
        _ name: String,
        _ value: String?,
        at position: SourcePosition,
        exports: Bool = true
    ) {
        let isExported = exports || self.all[name]?.isExported == true
        self.all[name] = value.map {
            Variable(value: $0, position: position, isExported: isExported)
        }
    }

    /// Sets a variable from `NAME=value`; false if the word has another form.
    @discardableResult
    mutating func assign(_ word: String, at position: SourcePosition, exports: Bool = true) -> Bool
    {
        guard let match = word.wholeMatch(of: /(?s)([A-Za-z_]\w*)(\+?)=(.*)/) else { return false }
        let name = String(match.1)
        self.set(
            name,
            (match.2.isEmpty ? "" : self[name] ?? "") + match.3,
            at: position,
            exports: exports
        )
        return true
    }

    /// The environment of a process.
    var exported: [(name: String, value: String, position: SourcePosition)] {
        Set(self.all.filter(\.value.isExported).keys).union(self.supplied.keys).sorted().map {
            ($0, self[$0] ?? "", self.all[$0]?.position ?? .none(in: "--set"))
        }
    }
}
