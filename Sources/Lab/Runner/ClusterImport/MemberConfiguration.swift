import Clusters
import YAMLFiles
import ClusterModel

/// The etcd settings in an operator's files: static pods, units, environment files and etcd's YAML.
///
/// Only the given files are read, and none that they name.
struct MemberConfiguration {
    struct Setting {
        /// In ascending order of precedence.
        enum Source: Comparable { case unitVariable, variable, flag, configurationFile }

        /// The name of its flag.
        var name: String
        var value: String
        var source: Source
        var position: SourcePosition
    }

    private(set) var settings: [Setting] = []
    /// All variables, of which the last of a name counts.
    private(set) var variables: [EnvironmentVariable] = []
    /// The etcd version in a pod's image tag.
    private(set) var version: String?
    private(set) var notes: [String] = []
    private var environmentFileCount = 0

    init(files: [String]) throws(YAMLError) {
        var units: [(file: String, lines: [Substring])] = []
        for file in files {
            let text = try StrictYAML.text(ofFile: file)
            let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
                .map { $0.drop(while: \.isWhitespace) }
            let first = lines.first { !Self.isBlank($0) }
            if lines.contains(where: { $0.hasPrefix("[Service]") }) {
                units.append((file, lines))
            } else if first == nil || first?.prefixMatch(of: /(export\s+)?\w+\s*=/) != nil {
                try self.read(environment: lines, of: file)
            } else {
                let value = try StrictYAML.parse(text, file: file)
                try value["kind"] == nil ? self.read(configuration: value) : self.read(pod: value)
            }
        }
        // A command line may refer to the variables of any file.
        for (file, lines) in units { try self.read(unit: lines, of: file) }
        if self.settings.contains(where: { $0.source == .configurationFile }) {
            if self.settings.contains(where: {
                $0.source != .configurationFile && $0.name != "config-file"
            }) {
                self.notes.append(
                    "As in etcd, the configuration file overrides all flags and variables."
                )
            }
            self.settings.removeAll { $0.source != .configurationFile }
        } else if let setting = self.settings.first(where: { $0.name == "config-file" }) {
            throw Self.error(
                setting.position,
                "etcd takes all its settings from \(setting.value); give a copy of that file"
            )
        }
    }

    private static func isBlank(_ line: Substring) -> Bool { [nil, "#", ";"].contains(line.first) }

    private static func error(_ position: SourcePosition, _ message: String) -> YAMLError {
        YAMLError([YAMLProblem(position, message)])
    }

    private mutating func add(
        _ variable: EnvironmentVariable,
        _ source: Setting.Source,
        at position: SourcePosition
    ) {
        self.variables.insert(variable, at: source == .unitVariable ? 0 : self.variables.count)
        guard variable.name.hasPrefix("ETCD_"), !variable.value.isEmpty else { return }
        let name = variable.name.dropFirst(5).lowercased().replacing("_", with: "-")
        self.settings.append(
            Setting(name: name, value: variable.value, source: source, position: position)
        )
    }

    /// Takes the flags after the last mention of the program, which skips those of a container runtime.
    private mutating func add(command: [(word: String, position: SourcePosition)]) {
        let program = command.indices.last { index in
            command[index].word.wholeMatch(of: /([^\s=]*\/)?(etcd|ternd)/) != nil
                && (index == 0 || command[index - 1].word.wholeMatch(of: /--[\w-]+/) == nil)
        }
        // As in docker run -e NAME=value, or env NAME=value.
        for (word, position) in command {
            guard let match = word.wholeMatch(of: /(?:--env=)?((?:ETCD_|GO)[A-Z0-9_]+)=(.*)/) else {
                continue
            }
            self.add(EnvironmentVariable(String(match.1), String(match.2)), .variable, at: position)
        }
        var rest = command.dropFirst(program.map { $0 + 1 } ?? 0)
        while let (word, position) = rest.popFirst() {
            guard let flag = word.wholeMatch(of: /(?s)--?([a-z][\w-]*)(?:=(.*))?/) else { continue }
            // A secret may begin with a dash.
            let isSecret = flag.1.hasSuffix("token") || flag.1.hasSuffix("password")
            let hasValue = rest.first.map { isSecret || !$0.word.hasPrefix("-") } ?? false
            let value =
                flag.2.map(String.init)
                ?? (hasValue ? rest.removeFirst().word : "true")
            self.settings.append(
                Setting(name: String(flag.1), value: value, source: .flag, position: position)
            )
        }
    }

    private mutating func read(environment lines: [Substring], of file: String) throws(YAMLError) {
        self.environmentFileCount += 1
        var rest = lines[...]
        while var line = rest.popFirst() {
            guard !Self.isBlank(line) else { continue }
            let position = SourcePosition(file: file, line: rest.startIndex, column: 1)
            while line.last == "\\", let next = rest.popFirst() {
                line.removeLast()
                line += next
            }
            guard
                let match = line.wholeMatch(
                    of:
                        /(?:export\s+)?(\w+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^"'].*?)?)(?:\s+#.*|\s*)/
                )
            else {
                throw Self.error(
                    position,
                    "expected NAME=value, with any quotes closed on the same line"
                )
            }
            self.add(
                EnvironmentVariable(String(match.1), String(match.2 ?? match.3 ?? match.4 ?? "")),
                .variable,
                at: position
            )
        }
    }

    private mutating func read(unit lines: [Substring], of file: String) throws(YAMLError) {
        func position(_ key: String) -> SourcePosition {
            SourcePosition(
                file: file,
                line: (lines.lastIndex { $0.hasPrefix(key) } ?? 0) + 1,
                column: 1
            )
        }
        var key = "Environment="
        let environmentFiles: [String]
        do throws(UnitFileError) {
            // Specifiers such as %H only make names and paths, which are dropped.
            let unit = try UnitFile(
                parsing: lines.joined(separator: "\n").replacing("%", with: "%%"),
                name: file
            )
            environmentFiles = unit.values("EnvironmentFile", in: "Service")
            for variable in try unit.environment() {
                self.add(variable, .unitVariable, at: position(key))
            }
            let ignored = unit.sections.flatMap(\.assignments).map(\.key).filter {
                $0.wholeMatch(of: /--[a-z-]+|Nice|(CPU|Memory|IO)\w+/) != nil
            }
            if !ignored.isEmpty {
                self.notes.append(
                    "These lines of the unit are not copied: \(ignored.joined(separator: ", "))."
                )
            }
            key = "ExecStart="
            let words = try unit.expanding(
                unit.words(of: unit.value("ExecStart", in: "Service") ?? "", in: "ExecStart"),
                environment: self.variables
            )
            self.add(command: Self.withoutShell(words).map { ($0, position(key)) })
        } catch {
            throw Self.error(
                error.line > 0
                    ? SourcePosition(file: file, line: error.line, column: 1) : position(key),
                error.message
            )
        }
        if (1..<max(1, environmentFiles.count)).contains(self.environmentFileCount) {
            self.notes.append(
                "The unit has \(environmentFiles.count) environment files, and not all were given; settings may be missing."
            )
        }
        for path in environmentFiles where self.environmentFileCount == 0 {
            guard path.first == "-",
                self.settings.contains(where: {
                    $0.name == "initial-cluster" || $0.source == .configurationFile
                })
            else {
                throw Self.error(
                    position("EnvironmentFile"),
                    "the settings are in \(path.trimmingPrefix("-").replacing("%%", with: "%")); give a copy of that file too"
                )
            }
            self.notes.append("The unit's optional environment file was not given.")
        }
    }

    /// The words of a command, or of its script if it is `sh -c SCRIPT`.
    private static func withoutShell(_ words: [String]) -> [String] {
        guard words.count > 2, words[0].hasSuffix("sh"), words[1].hasSuffix("c") else {
            return words
        }
        return words[2].filter { !"\"'\\".contains($0) }.split(whereSeparator: \.isWhitespace).map(
            String.init
        )
    }

    private mutating func read(pod: YAMLValue) throws(YAMLError) {
        let containers = pod["spec"]?["containers"]?.items ?? []
        guard
            let container = containers.first(where: { $0["name"]?.string == "etcd" })
                ?? containers.first(where: { $0["image"]?.string?.contains("etcd") == true })
        else {
            throw Self.error(
                pod["kind"]?.position ?? pod.position,
                "expected a Pod with an etcd container, such as /etc/kubernetes/manifests/etcd.yaml"
            )
        }
        self.version = container["image"]?.string?.firstMatch(of: /:v?(\d+\.\d+\.\d+)/).map {
            String($0.1)
        }
        if container["resources"]?["limits"] != nil {
            self.notes.append("The container's resource limits are not copied.")
        }
        for item in container["env"]?.items ?? [] {
            guard let name = item["name"]?.string else { continue }
            self.add(
                EnvironmentVariable(name, item["value"]?.scalarText ?? "$(\(name))"),
                .variable,
                at: item.position
            )
        }
        let items = (container["command"]?.items ?? []) + (container["args"]?.items ?? [])
        let words = Self.withoutShell(items.map(\.text))
        self.add(command: words.enumerated().map { ($1, items[min($0, items.count - 1)].position) })
    }

    /// etcd reads YAML 1.1, in which `yes` is true and numbers may have underscores.
    private static func flagValue(_ value: YAMLValue) -> String {
        guard let text = value.scalarText else { return value.words.joined(separator: ",") }
        if let number = value.integer ?? Int(text.replacing("_", with: "")) { return "\(number)" }
        return ["yes": "true", "on": "true", "no": "false", "off": "false"][text.lowercased()]
            ?? text
    }

    private mutating func read(configuration: YAMLValue) throws(YAMLError) {
        guard
            ["name", "data-dir", "initial-cluster", "listen-client-urls"].contains(where: {
                configuration[$0] != nil
            })
        else {
            throw Self.error(
                configuration.position,
                "expected a static pod, a systemd unit, an environment file or etcd's configuration file"
            )
        }
        for entry in configuration.entries {
            let prefix = ["client-transport-security": "", "peer-transport-security": "peer-"][
                entry.key
            ]
            for leaf in prefix == nil ? [entry] : entry.value.entries {
                let value = Self.flagValue(leaf.value)
                guard !value.isEmpty else { continue }
                self.settings.append(
                    Setting(
                        name: (prefix ?? "") + leaf.key,
                        value: value,
                        source: .configurationFile,
                        position: leaf.position
                    )
                )
            }
        }
    }
}
