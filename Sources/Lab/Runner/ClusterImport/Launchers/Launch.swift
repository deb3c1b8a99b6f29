import ClusterModel
import Clusters
import YAMLFiles

/// A command as a launcher runs it, on its way from a unit or a pod through shells and containers to etcd.
struct Launch {
    private static let depthMax = 8
    static let shells: Set = ["sh", "bash", "ash", "dash", "ksh", "zsh"]
    private static let runtimes: Set = ["docker", "podman", "nerdctl"]
    /// The programs that run the rest of their command line, and a prompt.
    private static let wrappers: Set = [
        "exec", "sudo", "nohup", "nice", "ionice", "chrt", "taskset", "numactl", "setpriv",
        "setsid",
        "tini", "dumb-init", "gosu", "su-exec", "busybox", "command", "time", "$",
    ]
    /// The scripts of well-known images and packages that pass their arguments and variables to etcd.
    private static let knownScripts = [
        "/opt/bitnami/scripts/etcd/run.sh", "/usr/lib/coreos/etcd-wrapper",
        "/usr/lib/flatcar/etcd-wrapper",
    ]

    /// The name of its unit, service or pod.
    var name: String
    var position: SourcePosition
    var words: [String] = []
    var variables: Variables
    /// The files of ConfigMaps, by their path in the container.
    var mounts: [String: Input.File] = [:]
    var storage = Storage.hostOrContainer
    /// The files that it reads if they exist, and that were not given.
    var missingFiles: [(path: String, position: SourcePosition)] = []
    var release: String?
    /// The number of processes, if the launcher starts several from one definition.
    var replicas: Int?
    var memoryLimit: Int?
    /// The limits of its systemd unit, and the directives of `[Service]` that the import does not read.
    var limits: UnitLimits?
    var unreadDirectives: Set<String> = []
    /// Whether its unit takes every exit for a success.
    var ignoresFailure = false
    /// The container of a pod, which has the probes, and the pod's grace period.
    var podContainer: YAMLValue?
    var gracePeriod: Duration?
    /// The flags that the import assumes for a distribution; empty for other launchers.
    var builtInFlags: [String] = []
    /// Whether it may have a liveness probe that the input does not show.
    var hasUnknownProbe = false
    /// Whether it belongs to the control plane of a Kubernetes cluster.
    var isControlPlane = false
    /// Whether its members find each other at run time, so that only the user knows their number.
    var findsMembers = false
    /// Whether neither a command nor an image names etcd, so that only its settings can show it.
    var assumesEtcd = false
    /// Whether a script that the input does not show runs etcd, and may change its settings.
    var runsKnownScript = false
    /// Whether its script may run another command in its place, or none.
    var isChosenAtRunTime = false
    var depth = 0

    init(_ name: String, at position: SourcePosition, _ input: Input) {
        self.name = name
        self.position = position
        self.variables = Variables(supplied: input.supplied)
    }

    /// Whether an image's name says that it is etcd, and not a tool such as etcd-backup.
    static func isEtcd(image: String) -> Bool {
        Self.repository(of: image).fileName
            .wholeMatch(of: /(.*-)?etcd(-(amd64|arm64|arm|server))?/) != nil
    }

    /// An image without its digest and its tag, which may name etcd as the backend of another program.
    static func repository(of image: String) -> String {
        String(image.prefix { $0 != "@" }).replacing(/:[^\/]*$/, with: "")
    }

    /// Takes the release from an image's tag or a program's path.
    mutating func noteRelease(in text: String) {
        let match = text.firstMatch(of: /(?::|^|etcd[-_\/])v?([23]\.\d+(?:\.\d+)?)/)
        self.release = match.map { String($0.1) } ?? self.release
    }

    /// Sets a shell's positional parameters.
    mutating func pass(_ arguments: [String]) {
        let all = arguments.map { "\(Variables.elementSeparator)\($0)" }.joined()
        for (name, value) in zip(["@"] + (1...9).map(String.init), [all] + arguments) {
            self.variables.set(name, value, at: self.position, exports: false)
        }
    }

    mutating func descend(at position: SourcePosition) throws(YAMLError) {
        self.depth += 1
        guard self.depth > Self.depthMax else { return }
        throw YAMLError(at: position, "the scripts call each other too deeply")
    }

    /// The members that it starts: none if it runs another program, and several for a script.
    func members(_ input: inout Input) throws(YAMLError) -> [Member] {
        var launch = self
        var rest = self.words[...]
        while let word = rest.first {
            if word.fileName == "env" {
                rest = launch.clearVariables(by: rest.dropFirst())
                continue
            }
            let isWrapped = rest.startIndex > 0
            let isOption = isWrapped && word.wholeMatch(of: /-.*|[\d,:-]+/) != nil
            // As in `gosu etcd etcd`, where the first is a user.
            let isUser =
                isWrapped && word == "etcd" && rest.dropFirst().first.map(Self.isProgram) == true
            guard
                Self.wrappers.contains(word.fileName) || isOption || isUser
                    || launch.variables.assign(word, at: self.position)
            else { break }
            rest.removeFirst()
        }
        guard let program = rest.popFirst() else { return [] }
        launch.words = Array(rest)
        if Self.isEtcd(program: program), !Self.isColumn(program, before: rest) {
            launch.noteRelease(in: program)
            launch.runsKnownScript = Self.knownScripts.contains(program)
            guard let member = try Member(launch, &input) else { return [] }
            return self.assumesEtcd && !member.hasServerSetting ? [] : [member]
        }
        if Self.runtimes.contains(program.fileName) {
            return try launch.container(&input)?.members(&input) ?? []
        }
        if Self.shells.contains(program.fileName) { return try launch.membersOfShell(&input) }
        if let script = self.mounts[program]
            ?? (program.contains(/[.\/]/) ? input.script(named: program) : nil)
        {
            return try launch.members(ofScript: script.text, at: script.start, &input)
        }
        return try launch.membersBehind(program, &input)
    }

    /// Applies the options of `env`, and returns the words after them.
    private mutating func clearVariables(by words: ArraySlice<String>) -> ArraySlice<String> {
        var rest = words
        while let option = rest.first, option.hasPrefix("-") {
            rest.removeFirst()
            if ["-", "-i", "--ignore-environment"].contains(option) {
                self.variables = Variables(supplied: self.variables.supplied)
            } else if let match = option.wholeMatch(of: /(?:-u|--unset=?)(\w+)?/) {
                self.variables.set(
                    match.1.map(String.init) ?? rest.popFirst() ?? "",
                    nil,
                    at: self.position
                )
            }
        }
        return rest
    }

    private static func isEtcd(program: String) -> Bool {
        program.fileName.wholeMatch(of: /(etcd|ternd)(-v?[\d.]+|\.exe)?/) != nil
            || Self.knownScripts.contains(program)
    }

    private static func isProgram(_ word: String) -> Bool {
        Self.isEtcd(program: word) || Self.shells.union(Self.runtimes).contains(word.fileName)
    }

    /// Whether a word is a column of `ps`, such as the user etcd: a process id or the program follows it.
    private static func isColumn(_ word: String, before rest: ArraySlice<String>) -> Bool {
        let columns = rest.prefix { !$0.hasPrefix("-") }
        return !word.contains("/") && columns.contains { Int($0) != nil || Self.isProgram($0) }
    }

    /// Looks for etcd behind an unknown wrapper, or behind the prompt or the columns of a pasted line.
    private func membersBehind(
        _ program: String,
        _ input: inout Input
    ) throws(YAMLError) -> [Member] {
        guard program.wholeMatch(of: /echo|printf|p?grep|log\w*|info|debug/) == nil else {
            return []
        }
        let words = [program] + self.words
        let start = zip(words.indices, words.dropFirst()).first { index, next in
            let isEtcd =
                Self.isEtcd(program: words[index])
                || index == 0 && Placeholder.firstName(in: program) != nil
            return isEtcd && EtcdFlags.isCommon(next)
                || Self.runtimes.contains(words[index].fileName) && next == "run"
        }
        guard let index = start?.0 else { return [] }
        var launch = self
        launch.words =
            [Self.isProgram(words[index]) ? words[index] : "etcd"] + words[(index + 1)...]
        return try launch.members(&input)
    }

    /// Follows `sh -c SCRIPT NAME ARGUMENT…` or `sh FILE ARGUMENT…`.
    private func membersOfShell(_ input: inout Input) throws(YAMLError) -> [Member] {
        var launch = self
        var rest = self.words[...]
        var hasScript = false
        while let option = rest.first, option.wholeMatch(of: /[-+][a-zA-Z]+|--[a-z]*/) != nil {
            hasScript = hasScript || !option.hasPrefix("--") && option.contains("c")
            rest = rest.dropFirst(option.hasSuffix("o") ? 2 : 1)
        }
        guard hasScript, let script = rest.popFirst() else {
            launch.words =
                rest.isEmpty
                ? []
                : [
                    rest.first?.contains("/") == true
                        ? rest[rest.startIndex] : "./\(rest[rest.startIndex])"
                ] + rest.dropFirst()
            return try launch.members(&input)
        }
        launch.words = Array(rest.dropFirst())
        return try launch.members(ofScript: script, at: self.position, &input)
    }

    /// The members of all commands of a script, whose arguments are `words`.
    func members(
        ofScript text: String,
        at start: SourcePosition,
        _ input: inout Input
    ) throws(YAMLError) -> [Member] {
        var shell = self
        shell.pass(self.words)
        var members: [Member] = []
        for command in try ShellScript.commands(of: text, at: start, in: shell, &input) {
            members += try command.members(&input)
        }
        return members
    }

    /// The one member of a unit or a container.
    func member(_ input: inout Input) throws(YAMLError) -> Member? {
        try self.members(&input).usualStart(&input)
    }

    /// The complaint about a launch that should lead to etcd and does not.
    var lackOfEtcd: YAMLError {
        if self.assumesEtcd { return YAMLError(unrecognisedAt: self.position) }
        let script = self.words.prefix(3).flatMap { $0.split(whereSeparator: \.isWhitespace) }.first
        { $0.wholeMatch(of: /[\w.\/-]+\.sh/) != nil }
        return YAMLError(
            at: self.position,
            script.map { "the command runs \($0); give a copy of that script too" }
                ?? "found no etcd command here; give a copy of the script that it runs, or paste etcd's command line"
        )
    }
}

extension Input {
    /// The given script that a command names.
    fileprivate mutating func script(named path: String) -> File? {
        let isScript = self.files.contains {
            $0.name == path.fileName && ($0.kind == .script || $0.name.hasSuffix(".sh"))
        }
        return isScript ? self.file(named: path) : nil
    }
}

extension [Member] {
    /// The last of a script's alternatives for one member, with a note if the others differ from it.
    func usualStart(_ input: inout Input) -> Member? {
        guard var last = self.last else { return nil }
        if self.count > 1 { last.launch.isChosenAtRunTime = true }
        let differences = Set(self.flatMap { $0.differences(from: last) }).sorted()
        if !differences.isEmpty {
            input.note(
                "The script has \(self.count) etcd commands, which differ in \(differences.joined(separator: ", ")); the last one is copied."
            )
        }
        return last
    }
}
