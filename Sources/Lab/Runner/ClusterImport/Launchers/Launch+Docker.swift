import YAMLFiles

extension Launch {
    /// The options of `docker run` and `podman run` that take no value.
    private static let switches: Set<Substring> = [
        "rm", "detach", "interactive", "tty", "privileged", "init", "read-only", "replace",
        "publish-all",
        "no-healthcheck", "oom-kill-disable", "quiet", "sig-proxy", "no-hosts", "rmi",
    ]
    /// The options for which the lab has its own names, addresses and directories, or that change nothing.
    private static let placement: Set<Substring> = [
        "name", "hostname", "h", "network", "net", "ip", "publish", "p", "volume", "v", "mount",
        "rm", "detach",
        "interactive", "tty", "replace", "expose",
    ]

    /// The process inside the container of `docker run …`; nil for another subcommand or another image.
    func container(_ input: inout Input) throws(YAMLError) -> Launch? {
        guard let run = self.words.prefix(4).firstIndex(of: "run") else { return nil }
        var inner = self
        try inner.descend(at: self.position)
        inner.variables = Variables(supplied: input.supplied)
        var rest = self.words[(run + 1)...]
        var (files, assignments, entrypoint, dropped) = (
            [String](), [String](), [String](), [String]()
        )
        var options: [(name: Substring, value: String)] = []
        while let word = rest.popFirst() {
            if Placeholder.unsetName(of: word) != nil, rest.first?.hasPrefix("-") == true {
                continue
            }
            guard let (name, attached) = Self.option(word) else {
                let references = files.map { VariableFile.Reference(path: $0) }
                let hasEtcd = Self.isEtcd(image: word) || Placeholder.firstName(in: word) != nil
                inner.run(entrypoint, Array(rest), ofImage: word)
                for (name, value) in options {
                    inner.storage.take(name, Placeholder.filling(value, from: input.supplied))
                }
                guard
                    hasEtcd
                        || inner.words.contains(where: { $0.fileName == "etcd" }) && !rest.isEmpty
                            && rest.first?.first != "-"
                else { return nil }
                try inner.read(references, as: .docker, at: self.position, &input)
                for word in assignments where !inner.variables.assign(word, at: self.position) {
                    inner.variables.set(
                        word,
                        self.variables[word]
                            ?? (self.variables.isOpen ? Placeholder.unknown(word) : nil),
                        at: self.position
                    )
                }
                input.dropped.formUnion(dropped)
                return inner
            }
            let value = attached ?? (Self.switches.contains(name) ? "" : rest.popFirst() ?? "")
            options.append((name, value))
            switch name {
            case "e", "env": assignments.append(value)
            case "env-file": files.append(value)
            case "restart" where value != "no":
                // The container has a policy of its own, so that of its unit does not decide.
                inner.limits = nil
                dropped.append(String(name))
            case "entrypoint": entrypoint = [value]
            case "m", "memory":
                try inner.limitMemory(to: value, in: .binary, at: self.position, &input)
            default: if !Self.placement.contains(name) { dropped.append(String(name)) }
            }
        }
        return nil
    }

    /// The name of an option, and its value if that is in the same word.
    private static func option(_ word: String) -> (name: Substring, value: String?)? {
        if word.wholeMatch(of: /-[ditPq]+/) != nil { return ("detach", nil) }
        if let match = word.wholeMatch(of: /(?s)--([\w-]+)(?:=(.*))?/) {
            return (match.1, match.2.map(String.init))
        }
        return word.wholeMatch(of: /(?s)-[dit]*(\w)=?(.+)?/).map { ($0.1, $0.2.map(String.init)) }
    }

    /// Sets the command of a container; that of an image is taken to be etcd.
    mutating func run(_ entrypoint: [String], _ arguments: [String], ofImage image: String) {
        let needsProgram = entrypoint.isEmpty && arguments.first?.hasPrefix("-") != false
        self.storage = Storage(ofImage: image)
        self.words = (needsProgram ? ["etcd"] : entrypoint) + arguments
        let repository = Self.repository(of: image)
        self.assumesEtcd = needsProgram && !repository.lowercased().contains("etcd")
        // The tag of another image, such as alpine:3.19, is no release of etcd.
        let name = image.split(separator: "@").first.map(String.init)?.fileName ?? ""
        if repository.fileName.contains("etcd") || Placeholder.firstName(in: name) != nil {
            self.noteRelease(in: name)
        } else if let word = name.firstRange(of: "etcd") {
            self.noteRelease(in: String(name[word.lowerBound...]))
        }
    }
}

extension Storage {
    /// Applies an option of `docker run`, if it is about files.
    fileprivate mutating func take(_ option: Substring, _ value: String) {
        switch option {
        case "v", "volume": self.mount(value)
        case "tmpfs": self.mount(.memory, at: String(value.prefix { $0 != ":" }))
        case "volumes-from": self.hasUnknownMounts = true
        case "w", "workdir": self.workingDirectory = value
        case "mount":
            func field(_ names: String...) -> String? {
                value.split(separator: ",").map { $0.split(separator: "=", maxSplits: 1) }
                    .first { $0.count == 2 && names.contains(String($0[0])) }.map { String($0[1]) }
            }
            self.mount(
                type: value.contains("volume-opt=type=tmpfs") ? "tmpfs" : field("type"),
                source: field("source", "src"),
                at: field("target", "destination", "dst") ?? ""
            )
        default: break
        }
    }
}
