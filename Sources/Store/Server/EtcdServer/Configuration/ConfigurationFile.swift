import Basics
import Platform
import YAMLChecks

/// etcd's configuration file: YAML whose keys are the flags' names, with a few nested groups.
///
/// Keys are known in any mixture of capitals, durations are whole nanoseconds and unknown keys do
/// nothing, all as in etcd. Better than there, unknown keys are told, and mistakes all at once.
struct ConfigurationFile {
    private(set) var values = FlagValues()
    /// The warnings, each with its place.
    private(set) var remarks: [String] = []
    private let path: String
    private var problems: [(line: Int, sentence: String)] = []
    /// By the name of their flag.
    private var settings: [String: ConfigurationSetting] = [:]
    /// The settings in places where etcd ignores them.
    private var strays: [ConfigurationSetting] = []
    /// The invalid values in those places.
    private var strayMistakes: [(flag: String, line: Int, sentence: String)] = []

    /// Reads a file; throws everything that is wrong in it.
    init(reading path: String) throws(ProgramError) {
        let bytes: [UInt8]
        do throws(PlatformError) {
            bytes = try Files.read(path, bytesMax: YAMLLimits.fileBytesMax)
        } catch {
            throw ProgramError("open \(path): \(error.reason)")
        }
        let text: String
        do throws(UndecodableText) {
            text = try TextDecoder.string(bytes)
        } catch {
            throw ProgramError("\(path):\(error.line): \(error)")
        }
        self.path = path
        let typos = YAMLTypos(in: text)
        self.problems = typos.typos.map { ($0.line, $0.sentence) }
        if let root = self.root(of: typos) { self.takeAll(root) }
        self.takeStrays()
        self.reportStrayMistakes()
        self.setValues()
        guard self.problems.isEmpty else {
            let sentences = self.problems.sorted { $0.line < $1.line }.map { line, sentence in
                line == 0 ? "\(path) \(sentence)" : "\(path):\(line): \(sentence)"
            }
            throw ProgramError(sentences.joined(separator: "; "))
        }
    }

    /// The first document, as etcd reads no other; nil when it is empty or no YAML.
    private mutating func root(of typos: YAMLTypos) -> YAMLNode? {
        do throws(YAMLComposer.Failure) {
            guard let root = try YAMLComposer.firstDocument(in: typos.mended) else { return nil }
            return root.isNull ? nil : root
        } catch {
            switch error {
            case .limit(let violation):
                self.problems.append((violation.line, violation.sentence))
            case .duplicateKeys(let line, let keys):
                let names = keys.joined(separator: ", ")
                self.problems.append((line, "\(names) is set twice; remove one"))
            case .syntax(let line, let problem):
                guard let tabs = typos.tabs else {
                    self.problems.append((line, "invalid YAML: \(problem)"))
                    return nil
                }
                self.problems.append((tabs.line, tabs.sentence))
                // Near enough to what the author means for the rest to be judged as well.
                return try? YAMLComposer.firstDocument(in: typos.mended.replacing("\t", with: " "))
            }
            return nil
        }
    }

    private mutating func takeAll(_ root: YAMLNode) {
        guard let mapping = root.mapping else {
            self.problems.append((0, "must be a mapping of flag names to values"))
            return
        }
        for (key, node) in Self.sorted(mapping) {
            let name = key.lowercased()
            if ConfigurationKeys.groups[name] != nil {
                self.takeGroup(name, node)
            } else if let flag = FlagTable.byName[ConfigurationKeys.oddKeys[name] ?? name],
                !ConfigurationKeys.commandLineOnly.contains(name)
            {
                self.take(flag, node, at: name)
            } else {
                self.remark(key, node)
            }
        }
    }

    /// A mapping's keys in the order in which the later of two spellings wins: the lower-case one.
    private static func sorted(_ mapping: [YAMLNode.Pair]) -> [(String, YAMLNode)] {
        mapping.compactMap { pair in pair.key.scalar.map { ($0.text, pair.value) } }
            .sorted { $0.0 < $1.0 }
    }

    private mutating func takeGroup(_ name: String, _ node: YAMLNode) {
        if node.isNull { return }
        guard let mapping = node.mapping, let keys = ConfigurationKeys.groups[name] else {
            self.problems.append((node.line, "\(name) must be a mapping"))
            return
        }
        for (key, value) in Self.sorted(mapping) {
            let place = "\(name).\(key.lowercased())"
            if ConfigurationKeys.groups[place] != nil {
                self.takeGroup(place, value)
            } else if let flag = keys[key.lowercased()].flatMap({ FlagTable.byName[$0] }) {
                self.take(flag, value, at: place)
            } else {
                self.remark("\(name).\(key)", value)
            }
        }
    }

    private mutating func remark(_ key: String, _ node: YAMLNode) {
        self.warn(node.line, "unknown setting \(key) is ignored")
    }

    private mutating func warn(_ line: Int, _ sentence: String) {
        self.remarks.append("\(self.path):\(line): \(sentence)")
    }

    private mutating func take(_ flag: Flag, _ node: YAMLNode, at place: String) {
        let isStray = ConfigurationKeys.isStray(place, for: flag.name)
        do throws(ConfigurationSetting.Mistake) {
            guard let setting = try ConfigurationSetting(flag, node, at: place) else { return }
            // An empty text leaves a default alone, but etcd derives its IDs from an empty token too.
            if setting.value.isEmpty, flag.name != "initial-cluster-token" {
                guard ["name", "auth-token"].contains(flag.name) else { return }
                return self.warn(
                    node.line,
                    "\(place) is empty, so ternd uses \"\(flag.initial)\", which etcd does not"
                )
            }
            if isStray {
                self.strays.append(setting)
            } else {
                self.settings[flag.name] = setting
            }
        } catch {
            guard isStray else { return self.problems.append((node.line, error.sentence)) }
            self.strayMistakes.append((flag.name, node.line, error.sentence))
        }
    }

    /// Applies the stray keys that no proper key overrides, because a member may rely on them.
    private mutating func takeStrays() {
        let proper = self.settings
        let given = Set(proper.keys).union(self.strays.map(\.flag))
        for stray in self.strays {
            let pair = ConfigurationKeys.pairs.first { $0.contains(stray.flag) } ?? []
            if let setting = proper[stray.flag] {
                self.compare(stray, with: setting)
            } else if let missing = pair.first(where: { !given.contains($0) }) {
                self.warn(stray.line, "\(stray.place) has no \(missing), and is ignored as in etcd")
            } else {
                self.settings[stray.flag] = stray
                let remedy = ConfigurationKeys.nestedPlace(of: stray.flag).map {
                    "; move it to \($0)"
                }
                self.warn(
                    stray.line,
                    "ternd applies \(stray.place), but etcd ignores it here\(remedy ?? "")"
                )
            }
        }
    }

    /// Ignores invalid stray keys, unless the member relies on valid ones.
    ///
    /// Otherwise a member could serve with a stray certificate, but without the check of clients beside it.
    private mutating func reportStrayMistakes() {
        let reliesOnStrays = self.strays.contains { self.settings[$0.flag]?.place == $0.place }
        for (flag, line, sentence) in self.strayMistakes {
            if reliesOnStrays, self.settings[flag] == nil {
                self.problems.append((line, sentence))
            } else {
                self.warn(line, "\(sentence); it is ignored, as in etcd")
            }
        }
    }

    /// Refuses two values between which etcd and ternd 0.4.0 choose differently.
    private mutating func compare(_ stray: ConfigurationSetting, with proper: ConfigurationSetting)
    {
        guard stray.value != proper.value else { return }
        let conflict = "\(stray.place) contradicts \(proper.place) in line \(proper.line)"
        // Up to 0.4.0, the last key in alphabetical order won.
        if stray.place > proper.place {
            self.problems.append((stray.line, "\(conflict), which etcd uses; remove one"))
        } else {
            self.warn(stray.line, "\(conflict), and is ignored as in etcd")
        }
    }

    private mutating func setValues() {
        for (flag, setting) in self.settings.sorted(by: { $0.key < $1.key }) {
            self.values.set(flag, setting.value)
            guard let former = setting.formerValue else { continue }
            if flag == "data-dir" || flag == "wal-dir" {
                self.keepDirectory(of: setting, former: former, suffix: "")
            } else if flag == "name", self.settings["data-dir"] == nil {
                self.keepDirectory(of: setting, former: former, suffix: ".etcd")
            }
            if flag == "name" { self.keepListedName(setting, former: former) }
            // Quotes around the present text would take a member out of a directory that was kept.
            guard self.values[flag] == setting.value else { continue }
            self.warn(
                setting.line,
                "ternd 0.4.0 read \(setting.place) differently; write the intended text in quotes"
            )
        }
    }

    /// Keeps the name that 0.4.0 read, if `initial-cluster` lists the member only under that name.
    private mutating func keepListedName(_ setting: ConfigurationSetting, former: String) {
        let members = self.settings["initial-cluster"]?.value.split(separator: ",") ?? []
        let names = members.map { String($0.prefix { $0 != "=" }) }
        guard names.contains(former), !names.contains(setting.value) else { return }
        // The name also chooses the default directory.
        if self.settings["data-dir"] == nil, Self.mayHaveData("\(setting.value).etcd") { return }
        self.values.set("name", former)
        self.warn(
            setting.line,
            "the member is called \(former), as in initial-cluster; write name: \"\(former)\""
        )
    }

    private static func mayHaveData(_ path: String) -> Bool {
        Files.isDirectory(path) && (try? Files.list(path))?.isEmpty != true
    }

    /// Keeps a member in the directory that 0.4.0 derived from a setting, so that it does not start empty.
    private mutating func keepDirectory(
        of setting: ConfigurationSetting,
        former: String,
        suffix: String
    ) {
        let (old, new) = (former + suffix, setting.value + suffix)
        guard Self.mayHaveData(old) else { return }
        if Self.mayHaveData(new) {
            let sentence =
                "\(setting.place) means the directory \(new), but ternd 0.4.0 used \(old), and both"
                + " have files; write the intended text in quotes"
            return self.problems.append((setting.line, sentence))
        }
        self.values.set(setting.flag, former)
        self.warn(
            setting.line,
            "the member stays in \(old), which has its data; write \(setting.place): \"\(former)\""
        )
    }
}
