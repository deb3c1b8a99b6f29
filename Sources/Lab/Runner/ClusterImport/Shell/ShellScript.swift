import YAMLFiles

/// Follows a script without running it, to find the commands that it may run and their variables.
///
/// A test of known values decides its branch. Any other branch, a loop and a function may or may not run,
/// so the variables that they change are unknown afterwards.
struct ShellScript {
    private struct Block {
        enum Mode { case certain, uncertain, skipped }

        /// The word that ends it.
        let end: String
        var mode = Mode.certain
        /// The variables at the start of the current branch.
        var saved: Variables
        /// The variables that an uncertain branch has changed.
        var changed: [String: Variables.Variable] = [:]
        /// Whether an earlier branch certainly ran, or may have run.
        var isDecided = false
        var hasUncertainBranch = false
    }

    private static let blockEnds = [
        "if": "fi", "while": "done", "until": "done", "for": "done", "case": "esac",
    ]
    private static let declarations: Set = ["export", "local", "readonly", "declare"]

    /// The process that runs the script, with the script's current variables.
    private var shell: Launch
    private var blocks: [Block] = []
    /// The result of the last command; nil if it is unknown.
    private var status: Bool?
    /// The `&&`, `||` or `()` before the current command.
    private var connective: String?
    /// Whether the current branch has left the script.
    private var hasEnded = false
    private var exportsAll = false
    private var commands: [Launch] = []

    /// The commands of a script other than the shell's own, in order.
    static func commands(
        of text: String,
        at start: SourcePosition,
        in shell: Launch,
        _ input: inout Input
    ) throws(YAMLError) -> [Launch] {
        var script = ShellScript(shell: shell)
        try script.read(text, at: start, &input)
        return script.commands
    }

    private var isSkipping: Bool { self.hasEnded || self.blocks.last?.mode == .skipped }

    private mutating func read(
        _ text: String,
        at start: SourcePosition,
        _ input: inout Input
    ) throws(YAMLError) {
        try self.shell.descend(at: start)
        defer { self.shell.depth -= 1 }
        try input.spend(text.utf8.count, at: start)
        var lexer = ShellLexer(text + "\n")
        var words: [String] = []
        var position = start
        // A later assignment of the same command sees the earlier ones.
        var variables = self.shell.variables
        while let token = lexer.next(variables) {
            if words.isEmpty { position.line = start.line + lexer.lines }
            try lexer.report(at: position, to: &input)
            switch token {
            case .word(let fields, isBare: true) where words.isEmpty && self.takeKeyword(fields[0]):
                variables = self.shell.variables
            case .word(let fields, _):
                if words.last?.contains("=") != false, let first = fields.first,
                    words.first?.contains("=") != false
                {
                    variables.assign(first, at: position)
                }
                words += fields
            case .separator(let separator):
                if separator != "()" { try self.run(words, at: position, &input) }
                self.take(separator: separator)
                (words, variables) = ([], self.shell.variables)
            }
            guard self.blocks.count < 100 else {
                throw YAMLError(at: position, "the script is nested too deeply")
            }
        }
    }

    private mutating func take(separator: String) {
        switch separator {
        case "&&", "||", "()": self.connective = separator
        case "(": self.open(until: ")", if: nil)
        case ")": self.close(")")
        case ";;" where self.blocks.last?.end == "esac": self.branch(if: nil)
        case "|", "&": self.status = nil
        default: break
        }
    }

    private mutating func takeKeyword(_ word: String) -> Bool {
        switch word {
        case "if":
            self.open(until: "fi", if: self.condition)
            self.open(until: "then", if: true)
        case "then":
            self.close("then")
            if self.blocks.last?.end == "else" {
                self.branch(if: self.status)
            } else {
                self.open(until: "else", if: self.status)
            }
        case "elif" where self.blocks.last?.end == "else":
            self.leaveBranch()
            self.blocks[self.blocks.count - 1].mode =
                self.blocks.last?.isDecided == true ? .skipped : .certain
        case "else" where self.blocks.last?.end == "else": self.branch(if: true)
        case "fi":
            self.close("else")
            self.close("fi")
        case "{":
            let isFunction = self.connective == "()"
            self.open(until: "}", if: self.condition)
            // A function also sees the variables that are set after its definition.
            if isFunction { self.shell.variables.isOpen = true }
        case "done", "esac", "}": self.close(word)
        case "do": break
        default:
            guard let end = Self.blockEnds[word] else { return false }
            self.open(until: end, if: nil)
            // The rest of the line is handled as a command.
            return word == "while" || word == "until"
        }
        return true
    }

    /// Whether the current command runs, by the connective before it; nil if that is unknown.
    private var condition: Bool? {
        switch self.connective {
        case nil: true
        case "&&": self.status
        case "||": self.status.map { !$0 }
        default: nil
        }
    }

    private mutating func open(until end: String, if condition: Bool?) {
        self.connective = nil
        self.blocks.append(Block(end: end, saved: self.shell.variables, isDecided: self.isSkipping))
        self.branch(if: condition)
    }

    private mutating func branch(if condition: Bool?) {
        self.leaveBranch()
        guard var block = self.blocks.popLast() else { return }
        if block.isDecided || condition == false {
            block.mode = .skipped
        } else {
            block.mode = condition == true && !block.hasUncertainBranch ? .certain : .uncertain
            block.hasUncertainBranch = block.mode == .uncertain
            block.isDecided = condition == true
        }
        block.saved = self.shell.variables
        self.blocks.append(block)
    }

    private mutating func leaveBranch() {
        guard self.blocks.last?.mode == .uncertain, var block = self.blocks.popLast() else {
            return
        }
        for (name, variable) in self.shell.variables.all
        where !self.hasEnded && block.saved.all[name]?.value != variable.value {
            block.changed[name] = variable
        }
        (self.shell.variables, self.hasEnded, block.mode) = (block.saved, false, .certain)
        self.blocks.append(block)
    }

    private mutating func close(_ end: String) {
        guard self.blocks.last?.end == end else { return }
        self.leaveBranch()
        for (name, variable) in self.blocks.removeLast().changed {
            self.shell.variables.set(
                name,
                Placeholder.unknown(name),
                at: variable.position,
                exports: variable.isExported
            )
        }
    }

    private mutating func run(
        _ words: [String],
        at position: SourcePosition,
        _ input: inout Input
    ) throws(YAMLError) {
        guard !words.isEmpty else { return }
        guard words[0] != "function" else {
            self.connective = "()"
            if words.last == "{" { _ = self.takeKeyword("{") }
            return
        }
        let (condition, earlier, isAnd) = (self.condition, self.status, self.connective == "&&")
        self.open(until: "", if: condition)
        defer { self.close("") }
        // Each command copies the variables.
        try input.spend(self.shell.variables.all.count * 8, at: position)
        guard !self.isSkipping else { return }
        let result = Self.result(ofTest: words)
        // After an unknown result, only a false `&&` and a true `||` are certain.
        self.status = condition == true ? result : result == !isAnd ? result : earlier
        try self.perform(words, at: position, &input)
    }

    private mutating func perform(
        _ words: [String],
        at position: SourcePosition,
        _ input: inout Input
    ) throws(YAMLError) {
        var command = self.shell
        (command.words, command.position) = (words, position)
        command.words = Array(words.drop { command.variables.assign($0, at: position) })
        let arguments = command.words.dropFirst()
        switch command.words.first {
        case nil:
            for word in words {
                self.shell.variables.assign(word, at: position, exports: self.exportsAll)
            }
        case let program? where Self.declarations.contains(program):
            let exports = self.exportsAll || program == "export" || arguments.contains("-x")
            for word in arguments
            where !self.shell.variables.assign(word, at: position, exports: exports) {
                self.shell.variables.set(
                    word,
                    self.shell.variables[word],
                    at: position,
                    exports: exports
                )
            }
        case "unset": for name in arguments { self.shell.variables.set(name, nil, at: position) }
        case "read", "for":
            for name in arguments.prefix(while: { $0 != "in" }) {
                self.shell.variables.set(
                    name,
                    Placeholder.unknown(name),
                    at: position,
                    exports: false
                )
            }
        case "set": self.set(arguments, at: position)
        case "eval": try self.read(arguments.joined(separator: " "), at: position, &input)
        case ".", "source":
            let path = arguments.first ?? ""
            if let file = command.mounts[path] ?? input.file(named: path)
                ?? input.variableFile(for: path)
            {
                try self.read(file.text, at: file.start, &input)
            } else {
                self.shell.missingFiles.append((path, position))
                self.shell.variables.isOpen = true
            }
        case "cd", "pushd", "popd":
            let isCertain = !self.blocks.contains { $0.mode == .uncertain }
            let path = isCertain ? arguments.first { !$0.hasPrefix("-") } : nil
            self.shell.storage.changeDirectory(to: path ?? Placeholder.unknown("directory"))
        case "exit", "return": self.hasEnded = true
        case let program?:
            if program.hasPrefix("--") {
                input.note(
                    "Line \(position.line) of \(position.file) begins with a flag, which etcd does not get; the line before it lacks a backslash."
                )
            }
            self.shell.storage.noteMount(by: command.words)
            var launch = command
            if self.blocks.contains(where: { $0.mode == .uncertain }) {
                launch.isChosenAtRunTime = true
            }
            self.commands.append(launch)
            self.hasEnded = program == "exec" && !arguments.isEmpty
        }
    }

    private mutating func set(_ arguments: ArraySlice<String>, at position: SourcePosition) {
        if arguments.first == "--" {
            self.shell.pass(Array(arguments.dropFirst()))
        } else if let option = arguments.first(where: {
            $0.wholeMatch(of: /[-+][a-z]*a[a-z]*/) != nil
        }) {
            self.exportsAll = option.first == "-"
        } else if arguments.contains("allexport") {
            self.exportsAll = arguments.first == "-o"
        }
    }

    /// The result of `test`, `[` or `[[` on known strings; nil for any other command.
    private static func result(ofTest words: [String]) -> Bool? {
        guard ["test", "[", "[["].contains(words[0]) else { return nil }
        let written = words.dropFirst().dropLast(words[0] == "test" ? 0 : 1)
        let operands = written.compactMap(Placeholder.known)
        guard operands.count == written.count, !operands.contains(where: { $0.contains("*") })
        else { return nil }
        return switch (operands.count, operands.first, operands.dropFirst().first) {
        case (2, "-z", let text?): text.isEmpty
        case (2, "-n", let text?): !text.isEmpty
        case (3, let left?, "="), (3, let left?, "=="): left == operands[2]
        case (3, let left?, "!="): left != operands[2]
        default: nil
        }
    }
}
