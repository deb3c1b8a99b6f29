import ClusterModel
import Clusters
import YAMLFiles

extension Launch {
    /// The directives that the import reads, or that only describe the service.
    private static let readDirectives: Set = [
        "Type", "ExecStart", "Environment", "EnvironmentFile", "UnsetEnvironment", "MemoryMax",
        "MemoryLimit",
    ]

    /// The member of each service.
    static func members(ofUnits files: [Int], _ input: inout Input) throws(YAMLError) -> [Member] {
        let units = files.map { input.use($0) }
        var members: [Member] = []
        for launch in try Self.services(in: units, &input) {
            guard let member = try launch.member(&input) else { throw launch.lackOfEtcd }
            members.append(member)
        }
        return members
    }

    /// A launch for each service among the given files, with all drop-ins in the order of their names.
    private static func services(
        in all: [Input.File],
        _ input: inout Input
    ) throws(YAMLError) -> [Launch] {
        func isService(_ file: Input.File) -> Bool {
            file.name.hasSuffix(".service")
                || !file.name.hasSuffix(".conf") && file.text.contains("ExecStart")
        }
        let dropIns = all.filter { !isService($0) }.sorted { $0.name < $1.name }
        let services = all.filter(isService)
        func belongs(_ dropIn: Input.File, to service: Input.File) -> Bool {
            services.count == 1 || dropIn.path.hasSuffix("\(service.name).d/\(dropIn.name)")
        }
        for dropIn in dropIns
        where services.count > 1 && !services.contains(where: { belongs(dropIn, to: $0) }) {
            throw YAMLError(
                at: dropIn.start,
                "there are several units; put this drop-in in the directory of its own, such as \(services[0].name).d"
            )
        }
        let groups = services.map { service in
            [service] + dropIns.filter { belongs($0, to: service) }
        }
        var launches: [Launch] = []
        for files in groups.isEmpty && !dropIns.isEmpty ? [dropIns] : groups {
            launches.append(try Launch(service: files, &input))
        }
        return launches
    }

    private init(service files: [Input.File], _ input: inout Input) throws(YAMLError) {
        /// The last line that begins with a text.
        func place(of start: String) -> SourcePosition {
            let places = files.compactMap { file in
                file.text.split(separator: "\n", omittingEmptySubsequences: false).lastIndex {
                    $0.drop(while: \.isWhitespace).hasPrefix(start)
                }
                .map { SourcePosition(file: file.path, line: $0 + 1, column: 1) }
            }
            return places.last ?? files[0].start
        }
        let name = files[0].name.hasSuffix(".service") ? files[0].name : "etcd.service"
        self.init(name, at: place(of: "ExecStart="), input)
        var unit = UnitFile(name: name)
        for file in files { unit.sections += try Self.sections(of: file) }
        let references = try unit.decoding(at: place(of: "EnvironmentFile")) {
            unit throws(UnitFileError) in
            var paths: [String] = []
            for value in unit.values("EnvironmentFile", in: "Service") {
                paths.append(try unit.expandingSpecifiers(value, in: "EnvironmentFile"))
            }
            return paths.map {
                VariableFile.Reference(
                    path: String($0.trimmingPrefix("-")),
                    isOptional: $0.first == "-"
                )
            }
        }
        let position = place(of: "Environment=")
        for variable in try unit.decoding(
            at: position,
            { unit throws(UnitFileError) in try unit.environment() }
        ) {
            self.variables.set(variable.name, variable.value, at: position)
        }
        try self.read(references, as: .systemd, at: place(of: "EnvironmentFile"), &input)
        for word in unit.values("UnsetEnvironment", in: "Service").flatMap(ShellLexer.words(of:)) {
            // With a value, only that assignment is removed.
            let name = String(word.prefix { $0 != "=" })
            if word == name || word == "\(name)=\(self.variables[name] ?? "")" {
                self.variables.set(name, nil, at: position)
            }
        }
        self.noteRelease(in: self.variables["ETCD_IMAGE_TAG"] ?? "")
        let limits = ["MemoryMax", "MemoryLimit"].compactMap { key in
            unit.value(key, in: "Service").map { (key, $0) }
        }
        if let (key, limit) = limits.first, limit != "infinity" {
            if limit.hasSuffix("%") {
                input.dropped.insert(key)
            } else {
                try self.limitMemory(to: limit, in: .binary, at: place(of: key), &input)
            }
        }
        // A stray line of base64 ends in equals signs, and may be a secret.
        let keys = unit.sections.filter { $0.name == "Service" }.flatMap(\.assignments)
            .filter { $0.key.hasPrefix("--") || !$0.value.allSatisfy { $0 == "=" } }.map(\.key)
        if let flag = keys.first(where: { $0.hasPrefix("--") }) {
            input.note(
                "systemd ignores the line of \(flag.prefix { !$0.isWhitespace }) and any after it, because the line before it lacks a backslash."
            )
        }
        input.dropped.formUnion(
            keys.map { String($0.prefix { !$0.isWhitespace }) }.filter {
                !Self.readDirectives.contains($0)
            }
        )
        guard let command = unit.value("ExecStart", in: "Service") else {
            input.note(
                "The input has no ExecStart=, so only its variables are copied; give the unit too."
            )
            self.words = ["etcd"]
            self.assumesEtcd = true
            return
        }
        self.words = try self.arguments(of: command, in: unit)
    }

    /// A specifier such as `%H` stands for something of the real machine.
    private static func sections(of file: Input.File) throws(YAMLError) -> [UnitFile.Section] {
        let text = file.text.replacing(/%([%nNpij])|%([A-Za-z])/) {
            $0.2.map { Placeholder.unknown("specifier-\($0)") } ?? String($0.0)
        }
        do { return try UnitFile(parsing: text, name: file.name).sections } catch {
            // The message may quote the line, and with it a secret.
            throw YAMLError(
                at: SourcePosition(file: file.path, line: max(1, error.line), column: 1),
                "expected a section or Key=value; if this continues a command, the line before it lacks a backslash at its end"
            )
        }
    }

    private func arguments(of command: String, in unit: UnitFile) throws(YAMLError) -> [String] {
        let prefix = command.prefix { "-@+!:".contains($0) }
        let variables = self.variables
        return try unit.decoding(at: self.position) { unit throws(UnitFileError) in
            let words = try unit.words(of: String(command[prefix.endIndex...]), in: "ExecStart")
            // With @, the second word is the name that the process gets.
            let arguments = Array(words.dropFirst(prefix.contains("@") ? 2 : 1))
            return try words.prefix(1)
                + (prefix.contains(":")
                    ? arguments : unit.expanding(arguments, value: variables.text(of:)))
        }
    }
}

extension UnitFile {
    fileprivate func decoding<Value>(
        at position: SourcePosition,
        _ body: (UnitFile) throws(UnitFileError) -> Value
    ) throws(YAMLError) -> Value {
        do { return try body(self) } catch {
            let isAssignment = error.message.hasSuffix("NAME=value")
            throw YAMLError(
                at: position,
                isAssignment
                    ? "a word of Environment= is not of the form NAME=value; quote a value that has spaces"
                    : error.message
            )
        }
    }
}
