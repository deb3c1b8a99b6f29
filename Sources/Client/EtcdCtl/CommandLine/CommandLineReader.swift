import Basics
import StoreBasics

/// Reads a command line as etcdctl does: options anywhere, `--name=value`, `--flag=false`, `-wjson`.
///
/// Like cobra, it first finds the command, and then reads all other words with that command's options.
struct CommandLineReader {
    private let program: Program
    private let root: Command

    init(_ program: Program, root: Command) {
        (self.program, self.root) = (program, root)
    }

    func read(_ words: [[UInt8]]) throws(Failure) -> Invocation {
        var invocation = Invocation(program: self.program, path: [self.root])
        var rest = words
        try self.takeCommands(from: &rest, into: &invocation)
        try self.takeArguments(rest, into: &invocation)
        if self.program != .etcdutl, !invocation.isOn(.help) {
            try invocation.addVariables()
        }
        return invocation
    }

    /// The commands that a line names by their whole names, as far as it can be read.
    func path(in words: [[UInt8]]) -> [Command] {
        // An option of the other API must not hide the command behind it.
        var root = self.root
        root.options += Command.v3.options + Command.v2.options
        var invocation = Invocation(program: self.program, path: [root])
        var rest = words
        try? self.takeCommands(from: &rest, into: &invocation)
        return invocation.path.dropFirst().prefix { words.contains(Array($0.name.utf8)) }.map(
            \.self
        )
    }

    /// Moves the names of the command and its groups from `words` to the invocation's path.
    private func takeCommands(
        from words: inout [[UInt8]],
        into invocation: inout Invocation
    ) throws(Failure) {
        while !invocation.command.commands.isEmpty {
            let (index, unknown) = self.findName(in: words, for: invocation)
            let group = invocation.command
            // `--prefix get k` names no command, since `get` counts as the option's value.
            if index.flatMap({ group.command(named: words[$0].text) }) == nil,
                let (option, _) = unknown.first(where: { group.command(named: $0.value) != nil }
                )
            {
                throw Failure(
                    unknown: .option,
                    "unknown flag: \(option); if it is a flag of the command, put it after the last word"
                        + " of the command's name"
                )
            }
            guard let index else { return }
            try self.take(command: words.remove(at: index).text, into: &invocation)
        }
    }

    /// The first word that is neither an option nor an option's value, and the options before it that the
    /// group does not know.
    ///
    /// As in cobra, such an option takes the next word unless it has a value attached.
    private func findName(
        in words: [[UInt8]],
        for group: Invocation
    ) -> (index: Int?, unknown: [(option: String, value: String)]) {
        var unknown: [(option: String, value: String)] = []
        var rest = words[...]
        while let word = rest.popFirst() {
            if ["", "-", "--"].contains(word.text) { continue }
            guard Self.isOption(word) else { return (rest.startIndex - 1, unknown) }
            do {
                var scratch = group
                try self.take(option: word, from: &rest, into: &scratch)
            } catch {
                // A wrong value is reported when the line is read with the command's options.
                guard error.unknown == .option, !word.contains(UInt8(ascii: "=")),
                    word.count == 2 || word[1] == UInt8(ascii: "-"), let value = rest.popFirst()
                else { continue }
                unknown.append((word.text, value.text))
            }
        }
        return (nil, unknown)
    }

    private func takeArguments(
        _ words: [[UInt8]],
        into invocation: inout Invocation
    ) throws(Failure) {
        var rest = words[...]
        while let word = rest.popFirst() {
            if invocation.separator == nil, word == Array("--".utf8) {
                invocation.separator = invocation.operands.count
            } else if invocation.separator == nil, Self.isOption(word) {
                try self.take(option: word, from: &rest, into: &invocation)
            } else if invocation.command.commands.isEmpty {
                try self.take(operand: word, into: &invocation)
            } else {
                throw self.unknown(command: word.text, in: invocation)
            }
        }
    }

    private static func isOption(_ word: [UInt8]) -> Bool {
        word.count > 1 && word[0] == UInt8(ascii: "-")
    }

    private func take(command word: String, into invocation: inout Invocation) throws(Failure) {
        if let command = invocation.command.command(named: word) {
            invocation.path.append(command)
        } else if "help".hasPrefix(word) {
            invocation.values[Option.help.name] = [Array("true".utf8)]
        } else {
            throw self.unknown(command: word, in: invocation)
        }
    }

    private func unknown(command word: String, in invocation: Invocation) -> Failure {
        let group = "\(self.program) \(invocation.name)".trimmed
        let names = invocation.command.commands.map(\.name)
        // `delete` is far from `del` by its letters.
        let hint = Suggestion.clause(for: names.first(where: word.hasPrefix) ?? word, in: names)
        return Failure(
            unknown: .command,
            "unknown command \(GoValue.quoted(word)) for \"\(group)\""
                + (hint.isEmpty ? "; \(group) --help lists them" : hint)
        )
    }

    private func take(operand: [UInt8], into invocation: inout Invocation) throws(Failure) {
        // Pasted from a page that made one long dash of two, it would be taken for the end of a range.
        let text = operand.text
        if invocation.separator == nil, text.first == "–" || text.first == "—" {
            let name = text.dropFirst().prefix { $0 != "=" }
            if invocation.options.contains(where: { $0.name == name }) {
                throw Failure("\(text) begins with a typographic dash; type --\(text.dropFirst())")
            }
        }
        invocation.operands.append(operand)
    }

    private func take(
        option word: [UInt8],
        from rest: inout ArraySlice<[UInt8]>,
        into invocation: inout Invocation
    ) throws(Failure) {
        let isLong = word[1] == UInt8(ascii: "-")
        var body = word.dropFirst(isLong ? 2 : 1)
        let options = invocation.options
        func option(_ name: ArraySlice<UInt8>) -> Option? {
            options.first { $0.names.contains(Array(name).text) }
        }
        let whole = body.prefix { $0 != UInt8(ascii: "=") }
        // Tutorials write `-keys-only`; what is no long name is letters, each an option.
        let isOneName = isLong || option(whole) != nil
        repeat {
            let name = isOneName ? whole : body.prefix(1)
            guard let option = option(name) else {
                throw Self.unknown(Array(whole).text, isLong: isLong, among: options)
            }
            body = body.dropFirst(name.count)
            var value = Array("true".utf8)
            if body.first == UInt8(ascii: "=") {
                (value, body) = (Array(body.dropFirst()), [])
            } else if option.kind != .boolean {
                guard let next = body.isEmpty ? rest.popFirst() : Array(body) else {
                    throw Failure("flag needs an argument: \(word.text)")
                }
                (value, body) = (next, [])
            }
            try invocation.set(option, to: value, by: "\"\(option.spellings[0])\" flag")
        } while !body.isEmpty
    }

    private static func unknown(_ name: String, isLong: Bool, among options: [Option]) -> Failure {
        let problem =
            isLong
            ? "unknown flag: --\(name)" : "unknown shorthand flag: '\(name.prefix(1))' in -\(name)"
        // API v3 selects the output format with -w; API v2 and tern select it with -o.
        let format = options.first { ["write-out", "output"].contains($0.name) }
        if let format, ["o", "output", "w", "write-out"].contains(name.prefix { $0 != "=" }) {
            var failure = Failure(
                unknown: .option,
                "\(problem); use -\(format.name.prefix(1)) json"
            )
            failure.hasRemedy = true
            return failure
        }
        let hint = Suggestion.clause(for: "--\(name)", in: options.map { "--\($0.name)" })
        let dash = isLong ? "" : "; put -- before a key or value that starts with a dash"
        return Failure(unknown: .option, problem + (hint.isEmpty ? dash : hint))
    }

}
