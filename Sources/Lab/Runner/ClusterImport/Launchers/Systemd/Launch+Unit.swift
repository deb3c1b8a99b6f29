import ClusterModel
import Clusters
import YAMLFiles

/// The command, the variables and the limits that systemd makes of a unit.
extension Launch {
    /// The directives that the import reads, or that only describe the service.
    private static let readDirectives = UnitLimits.serviceKeys.union([
        "Type", "ExecStart", "Environment", "EnvironmentFile", "UnsetEnvironment",
    ])
    /// The specifiers that stand for something of the real machine, such as `%H` for its name.
    private static let machineSpecifiers = "aAbBcCdDEfgGhHlLmMoqrRsStTuUvVwWyY"

    init(service: GivenService, _ input: inout Input) throws(YAMLError) {
        self.init(service.name, at: service.place(of: "ExecStart="), input)
        var unit = UnitFile(name: service.name)
        for file in service.files { unit.sections += try Self.sections(of: file, &input) }
        for letter in Self.machineSpecifiers + (service.unit.isTemplate ? "iInN" : "") {
            unit.specifiers[letter] = Placeholder.unknown("specifier-\(letter)")
        }
        try self.readVariables(of: unit, service, &input)
        self.noteRelease(in: self.variables["ETCD_IMAGE_TAG"] ?? "")
        let assignments = unit.sections.filter { $0.name == "Service" }.flatMap(\.assignments)
        // A stray line of base64 ends in equals signs, and may be a secret.
        let keys = assignments.filter { !$0.value.allSatisfy { $0 == "=" } }.map(\.key)
        self.unreadDirectives = Set(keys.filter { $0.wholeMatch(of: /[A-Za-z][\w-]*/) != nil })
            .subtracting(Self.readDirectives)
        self.limits = UnitLimits(of: unit)
        self.readStorage(of: unit)
        let commands = unit.values("ExecStart", in: "Service")
        guard let command = commands.last else {
            input.note(
                "The input has no ExecStart=, so only its variables are copied; give the unit too."
            )
            self.words = ["etcd"]
            self.assumesEtcd = true
            self.variables.isOpen = true
            return
        }
        guard commands.count == 1 else {
            throw YAMLError(
                at: self.position,
                "a service that keeps running can have only one ExecStart=; a drop-in replaces it with an empty ExecStart= before the new one"
            )
        }
        do {
            // systemd loads no unit with a broken command, even if a drop-in replaces it.
            for other in assignments where other.key == "ExecStart" && other.value.first != "-" {
                _ = try unit.words(ofCommand: other.value)
            }
            try self.read(command, in: unit)
        } catch {
            throw YAMLError(at: self.position, error.message)
        }
    }

    /// Its messages quote no line, because that may have a secret.
    private static func sections(
        of file: Input.File,
        _ input: inout Input
    ) throws(YAMLError) -> [UnitFile.Section] {
        var unit = UnitFile(name: file.name)
        let ignored: [UnitFileError]
        do { ignored = try unit.read(file.text) } catch {
            throw YAMLError(
                at: SourcePosition(file: file.path, line: error.line, column: 1),
                "a section is written as [Name]"
            )
        }
        let lines = file.text.split(separator: "\n", omittingEmptySubsequences: false)
        let spaced = lines.firstIndex { $0.wholeMatch(of: /\s*[^#;\s].*\\[ \t]+/) != nil }
        if let spaced {
            input.note(
                "Line \(spaced + 1) of \(file.path) has a space after its backslash, so systemd does not continue it."
            )
        }
        let keys = unit.sections.filter { $0.name == "Service" }.flatMap(\.assignments).map(\.key)
        if let flag = keys.lazy.compactMap({ $0.prefixMatch(of: /--?[a-z][\w-]*/) }).first {
            input.note(
                "systemd ignores the line of \(flag.0) in \(file.path) and any after it, because the line before it does not end in a backslash."
            )
        }
        if let line = ignored.first?.line {
            input.note(
                "systemd ignores line \(line) of \(file.path), which is no Key=value in a section; if it continues a command, the line before it lacks a backslash."
            )
        }
        return unit.sections
    }

    private mutating func readStorage(of unit: UnitFile) {
        self.storage = Storage.host
        let hasPrivateTmp = ["PrivateTmp", "DynamicUser"].contains { directive in
            let value = unit.values(directive, in: "Service").last ?? "no"
            return !["no", "false", "off", "0"].contains(value.lowercased())
        }
        if hasPrivateTmp { self.storage.mount(.unknown, at: "/var/tmp") }
        self.storage.workingDirectory = unit.values("WorkingDirectory", in: "Service").last.flatMap
        {
            try? unit.expandingSpecifiers(String($0.trimmingPrefix("-")), in: "WorkingDirectory")
        }
        func fields(of directive: String) -> [[String]] {
            unit.words(ofList: directive).words.map {
                $0.trimmingPrefix("-").split(separator: ":").map(String.init)
            }.filter { !$0.isEmpty }
        }
        for entry in fields(of: "TemporaryFileSystem") { self.storage.mount(.memory, at: entry[0]) }
        // These two bring directories of the host back into such a file system.
        for entry in fields(of: "StateDirectory") {
            self.storage.mount(.disk, at: "/var/lib/\(entry[0])")
        }
        for entry in fields(of: "BindPaths") {
            let target = entry.dropFirst().first ?? entry[0]
            self.storage.mount(Storage.host.medium(of: entry[0]), at: target)
        }
        for line in unit.values("ExecStartPre", in: "Service") {
            let text = (try? unit.expandingSpecifiers(line, in: "ExecStartPre")) ?? line
            for command in text.drop(while: { "-+!@:".contains($0) }).split(whereSeparator: {
                ";&|".contains($0)
            }) {
                let words = command.split { $0.isWhitespace || "'\"".contains($0) }
                self.storage.noteMount(by: words.map(String.init))
            }
        }
    }

    private mutating func readVariables(
        of unit: UnitFile,
        _ service: GivenService,
        _ input: inout Input
    ) throws(YAMLError) {
        let position = service.place(of: "Environment=")
        let (variables, ignored) = unit.environment()
        for variable in variables {
            self.variables.set(variable.name, variable.value, at: position)
        }
        if let problem = ignored.first {
            input.note("systemd ignores a part of \(service.name): \(problem.message).")
        }
        var references: [VariableFile.Reference] = []
        for value in unit.values("EnvironmentFile", in: "Service") {
            let written = String(value.trimmingPrefix("-"))
            guard written.hasPrefix("/") || written.hasPrefix("%"),
                let path = try? unit.expandingSpecifiers(written, in: "EnvironmentFile")
            else {
                input.note(
                    "systemd ignores an EnvironmentFile= of \(service.name), which is no absolute path."
                )
                continue
            }
            references.append(VariableFile.Reference(path: path, isOptional: written != value))
        }
        try self.read(references, as: .systemd, at: service.place(of: "EnvironmentFile"), &input)
        for word in unit.words(ofList: "UnsetEnvironment").words {
            // With a value, only that assignment is removed.
            let name = String(word.prefix { $0 != "=" })
            if word == name || word == "\(name)=\(self.variables[name] ?? "")" {
                self.variables.set(name, nil, at: position)
            }
        }
    }

    private mutating func read(_ command: String, in unit: UnitFile) throws(UnitFileError) {
        let words = try unit.words(ofCommand: command)
        let first = words.first ?? ""
        let prefix = first.prefix { "-@+!:".contains($0) }
        self.ignoresFailure = prefix.contains("-")
        var arguments = Array(words.dropFirst())
        if !prefix.contains(":") {
            arguments = try unit.expanding(arguments, value: self.variables.text(of:))
        }
        // With @, the second word is the name that the process gets.
        self.words =
            [String(first[prefix.endIndex...])] + arguments.dropFirst(prefix.contains("@") ? 1 : 0)
    }
}
