import YAMLFiles

/// A file of `NAME=value` lines, which each launcher reads in its own way.
struct VariableFile {
    enum Dialect {
        /// `EnvironmentFile=`: quotes and continued lines, but no `export`, comment after a value or expansion.
        case systemd
        /// `docker run --env-file`: the rest of the line is the value.
        case docker
        /// Compose's files, and a file whose launcher is not given: quotes, `export`, comments and expansion.
        case dotenv
    }

    /// A path that a launcher's file names.
    struct Reference {
        var path: String
        var isOptional = false
    }

    let file: Input.File
    let dialect: Dialect

    func read(into variables: inout Variables, _ input: inout Input) throws(YAMLError) {
        var lines = self.file.text.split(separator: "\n", omittingEmptySubsequences: false)[...]
        while let line = lines.popFirst() {
            let position = SourcePosition(file: self.file.path, line: lines.startIndex, column: 1)
            // All launchers ignore comments and headings.
            guard let match = line.prefixMatch(of: /\s*(export\s+)?([A-Za-z_]\w*)\s*=/) else {
                continue
            }
            let (name, rest) = (String(match.2), line[match.range.upperBound...])
            guard let value = self.dialect == .docker ? String(rest) : self.value(rest, &lines)
            else {
                throw YAMLError(at: position, "the value of \(name) has no closing quote")
            }
            if match.1 != nil, self.dialect == .systemd {
                input.note("systemd ignores the line of \(name), because it begins with export.")
                continue
            }
            let expands = self.dialect == .dotenv && rest.first != "'"
            let text =
                expands ? try ShellLexer.interpolate(value, variables, at: position, &input) : value
            variables.set(name, text, at: position)
        }
    }

    /// Reads a value, which quotes and backslashes can continue on further lines.
    private func value(_ first: Substring, _ lines: inout ArraySlice<Substring>) -> String? {
        var rest = first.drop(while: \.isWhitespace)
        var value = ""
        var quote: Character?
        /// Quotes count only at the start, and after other quotes.
        var isBare = false
        var spaces = ""
        while true {
            guard let character = rest.popFirst() else {
                guard quote != nil else { return value }
                guard let next = lines.popFirst() else { return nil }
                (value, rest) = (value + "\n", next)
                continue
            }
            if character == quote {
                quote = nil
            } else if character == "\\", quote != "'" {
                if let escaped = rest.popFirst() {
                    value.append(escaped)
                } else {
                    rest = lines.popFirst() ?? ""
                }
            } else if quote != nil {
                value.append(character)
            } else if character.isWhitespace {
                spaces.append(character)
            } else if character == "#", self.dialect == .dotenv, !spaces.isEmpty {
                return value
            } else if !isBare, "\"'".contains(character) {
                (quote, spaces) = (character, "")
            } else {
                value += (isBare ? spaces : "") + String(character)
                (isBare, spaces) = (true, "")
            }
        }
    }
}

extension VariableFile {
    /// The member that environment files describe without their unit.
    static func members(of files: [Int], _ input: inout Input) throws(YAMLError) -> [Member] {
        var launch = Launch("etcd", at: input.files[files[0]].start, input)
        launch.variables.isOpen = true
        for index in files {
            let file = VariableFile(file: input.use(index), dialect: .dotenv)
            try file.read(into: &launch.variables, &input)
        }
        // Units pass a variable such as Debian's DAEMON_ARGS to etcd.
        for (name, value, position) in launch.variables.exported
        where EtcdFlags.isCommon(value)
            || value.hasPrefix("-") && name.contains(/(ARGS|OPTS|OPTIONS|FLAGS)$/)
        {
            launch.words += ShellLexer.words(of: value)
            launch.position = position
            launch.variables.set(name, nil, at: position)
        }
        guard let member = try Member(launch, &input), member.hasServerSetting else { return [] }
        return [member]
    }
}

extension Launch {
    /// Reads the files that a launcher names, in their order.
    ///
    /// A copy may have another name, so a file that is not found by its name is the next unused one.
    mutating func read(
        _ references: [VariableFile.Reference],
        as dialect: VariableFile.Dialect,
        at position: SourcePosition,
        _ input: inout Input
    ) throws(YAMLError) {
        var files = references.map { input.file(named: $0.path) }
        for isOptional in [false, true] {
            for index in files.indices
            where files[index] == nil && references[index].isOptional == isOptional {
                files[index] = input.variableFile(for: references[index].path)
            }
        }
        for (reference, file) in zip(references, files) {
            if let file {
                try VariableFile(file: file, dialect: dialect).read(into: &self.variables, &input)
            } else if reference.isOptional {
                self.missingFiles.append((reference.path, position))
            } else {
                throw YAMLError(missing: reference.path, at: position)
            }
        }
    }
}

extension YAMLError {
    init(missing path: String, at position: SourcePosition) {
        let printable = path.replacing(/[\u{E000}-\u{E003}]/, with: "")
        self.init(at: position, "the settings are in \(printable); give a copy of that file too")
    }
}
