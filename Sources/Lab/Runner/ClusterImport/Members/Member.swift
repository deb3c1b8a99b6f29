import ClusterModel
import YAMLFiles

/// The settings of one etcd process, read as etcd reads them.
///
/// A configuration file replaces all others. Otherwise a flag overrides its variable, as it did before etcd 3.4, which refuses both together.
struct Member {
    struct Setting {
        var value: String
        var position: SourcePosition
        /// The name of the variable that it comes from; nil for a flag or a key of the configuration file.
        var variable: String?
    }

    var launch: Launch
    /// By the name of their flag.
    private(set) var settings: [String: Setting] = [:]
    private(set) var hasConfigurationFile = false

    /// `launch.words` are etcd's arguments; nil if they start no member, as those of a proxy do.
    init?(_ launch: Launch, _ input: inout Input) throws(YAMLError) {
        guard !["gateway", "grpc-proxy"].contains(launch.words.first) else { return nil }
        self.launch = launch
        for (name, value, position) in launch.variables.exported
        where name.hasPrefix("ETCD_") && Placeholder.known(value) != "" {
            let flag = name.dropFirst(5).lowercased().replacing("_", with: "-")
            self.settings[flag] = Setting(value: value, position: position, variable: name)
        }
        try self.readArguments(&input)
        let isQuery = ["version", "help", "h"].contains {
            self.settings[$0].map { $0.variable == nil } == true
        }
        guard !isQuery, !["on", "readonly"].contains(self["proxy"]) else { return nil }
        if let file = self.settings["config-file"] {
            try self.readConfiguration(named: file, &input)
        }
        for (name, setting) in self.settings {
            self.settings[name]?.value = Placeholder.filling(setting.value, from: input.supplied)
        }
    }

    init(configuration document: YAMLValue, _ input: Input) {
        self.launch = Launch(document["name"]?.text ?? "etcd", at: document.position, input)
        self.read(document, supplied: input.supplied)
    }

    subscript(name: String) -> String? {
        self.settings[name].flatMap { $0.value.isEmpty ? nil : $0.value }
    }

    /// Gives the flags that are assumed for a distribution the form that they have from etcd 3.6 on.
    mutating func modernizeBuiltInFlags() {
        for (name, setting) in self.settings.sorted(by: { $0.key < $1.key }) {
            let old = ServerFlag(name, setting.value)
            let isRepeatedByUser = self.launch.words.count { $0 == old.argument } > 1
            guard self.launch.builtInFlags.contains(old.argument), !isRepeatedByUser,
                let new = ReleaseTable.newest?.replacement(for: old)
            else { continue }
            self.settings[name] = nil
            if self[new.name] == nil {
                self.settings[new.name] = Setting(value: new.value, position: setting.position)
            } else if let gate = ReleaseTable.gates[name], self[new.name]?.contains(gate) == false {
                self.settings[new.name]?.value += ",\(new.value)"
            }
        }
    }

    /// The tuning and the TLS settings that another member has with another value, or lacks.
    func differences(from other: Member) -> [String] {
        let tuning = Set(self.settings.keys).union(other.settings.keys).filter {
            EtcdFlags.isTuning($0) && self[$0] != other[$0]
        }
        return tuning
            + ["cert-file", "peer-cert-file"].filter { (self[$0] == nil) != (other[$0] == nil) }
    }

    private mutating func readArguments(_ input: inout Input) throws(YAMLError) {
        var rest = self.launch.words[...]
        var previous = "the program"
        var doubled: [String] = []
        while let word = rest.popFirst() {
            guard let flag = word.wholeMatch(of: /(?s)--?([a-z][\w-]*)(?:=(.*))?/) else {
                try self.skip(word, after: previous, &input)
                continue
            }
            let name = String(flag.1)
            // A flag that the import does not know may take no value, but a secret may begin with dashes.
            let isSecret = name.hasSuffix("token") || name.hasSuffix("password")
            let takesNext =
                flag.2 == nil && !EtcdFlags.isSwitch(name)
                && (isSecret || rest.first?.hasPrefix("--") == false)
            let value = flag.2.map(String.init) ?? (takesNext ? rest.popFirst() : nil) ?? "true"
            if self.settings[name]?.variable != nil, EtcdFlags.isCommon(word) {
                doubled.append(name)
            }
            // etcd combines repeated --feature-gates.
            let earlier =
                name == "feature-gates" && self.settings[name]?.variable == nil
                ? self[name].map { "\($0)," } : nil
            self.settings[name] = Setting(
                value: (earlier ?? "") + value,
                position: self.launch.position
            )
            previous = "--\(name)"
        }
        guard !doubled.isEmpty else { return }
        input.note(
            "Both a flag and a variable set \(doubled.joined(separator: ", ")); the copy follows the flag, but etcd 3.4 and later refuse to start with both."
        )
    }

    /// Throws for a word that is no flag, unless it is an unset variable.
    private func skip(
        _ word: String,
        after previous: String,
        _ input: inout Input
    ) throws(YAMLError) {
        if let name = Placeholder.unsetName(of: word) {
            return input.note("Nothing in the input sets \(name), so it adds no flag.")
        }
        guard !word.allSatisfy(\.isWhitespace), word != "--" else { return }
        let problem =
            if word.first != "-", let name = Placeholder.firstName(in: word) {
                "the command line \(Placeholder.complaint(about: name))"
            } else {
                "etcd would refuse the argument after \(previous), which is not of the form --name=value"
            }
        throw YAMLError(at: self.launch.position, problem)
    }

    private mutating func readConfiguration(
        named setting: Setting,
        _ input: inout Input
    ) throws(YAMLError) {
        let path = setting.value
        guard let file = self.launch.mounts[path] ?? input.configurationFile(for: path) else {
            let namesake = input.files.first {
                $0.name == path.fileName && $0.path != setting.position.file
            }
            guard let namesake else { throw YAMLError(missing: path, at: setting.position) }
            throw YAMLError(
                at: namesake.start,
                "found no setting of etcd in YAML here; give a copy of the file that --config-file names"
            )
        }
        if self.settings.count > 1 {
            input.note("As in etcd, the configuration file overrides all flags and variables.")
        }
        self.settings = [:]
        self.hasConfigurationFile = true
        guard !file.isEmpty, let document = try file.documents().first else {
            return input.note(
                "The configuration file \(file.name) has no settings, so etcd runs with its defaults."
            )
        }
        self.read(document, supplied: input.supplied)
    }

    private mutating func read(_ document: YAMLValue, supplied: [String: String]) {
        for entry in document.entries {
            let prefix = ["client-transport-security": "", "peer-transport-security": "peer-"][
                entry.key
            ]
            for leaf in prefix == nil ? [entry] : entry.value.entries {
                let name = (prefix ?? "") + leaf.key
                let value = Placeholder.filling(
                    Self.flagValue(leaf.value, isSwitch: EtcdFlags.isSwitch(name)),
                    from: supplied
                )
                let isNanoseconds = EtcdFlags.isDuration(name) && Int(value) != nil
                self.settings[name] = Setting(
                    value: value + (isNanoseconds ? "ns" : ""),
                    position: leaf.position
                )
            }
        }
    }

    /// etcd reads YAML 1.1, in which `yes` is true and numbers may have underscores.
    private static func flagValue(_ value: YAMLValue, isSwitch: Bool) -> String {
        guard let text = value.scalarText else { return value.words.joined(separator: ",") }
        if let number = value.integer ?? Int(text.replacing("_", with: "")) { return "\(number)" }
        let truth = ["yes": "true", "on": "true", "no": "false", "off": "false"][text.lowercased()]
        return isSwitch ? truth ?? text : text
    }
}
