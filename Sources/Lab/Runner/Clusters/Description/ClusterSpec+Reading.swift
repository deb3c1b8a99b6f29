import Basics

extension ClusterSpec {
    /// Reads a cluster file; throws everything that is wrong in it, with its places.
    package static func load(_ path: String) throws(YAMLError) -> ClusterSpec {
        let draft = try StrictYAML.draft(
            StrictYAML.text(ofFile: path),
            file: path,
            as: .object(ClusterDescription.cluster)
        )
        var problems = draft.problems
        let spec = ClusterSpec(draft.value, file: path, &problems)
        guard !problems.isEmpty else { return spec }
        throw YAMLError(problems + spec.laterProblems(besides: problems, misfits: draft.problems))
    }

    /// Reads a cluster file's text; `file` is the name that problems carry.
    package init(parsing text: String, file: String) throws(YAMLError) {
        let draft = try StrictYAML.draft(
            text,
            file: file,
            as: .object(ClusterDescription.cluster)
        )
        var problems = draft.problems
        self.init(draft.value, file: file, &problems)
        guard problems.isEmpty else { throw YAMLError(problems) }
    }

    /// Reads a value that fits `ClusterDescription.cluster`, where it says anything.
    private init(_ value: YAMLValue, file: String, _ problems: inout [YAMLProblem]) {
        self.init(
            file: file,
            name: value["name"]?.string ?? "",
            token: value["token"]?.string,
            initialState: value["initialState"].flatMap(Self.word) ?? .new,
            store: StoreSpec(value["store"]),
            members: [],
            basePorts: value["ports"].flatMap(PortPair.init),
            links: value["links"].flatMap(Self.word),
            scheme: value["scheme"].flatMap(Self.word) ?? (value["tls"] == nil ? .http : .https),
            // What was mistyped is taken for auto, so that no mistakes are told that follow from it.
            tls: value["tls"].map { _ in .auto },
            users: value["users"].flatMap(Self.word),
            client: value["client"].map(ClientFiles.init),
            systemd: SystemdSpec(value["systemd"]),
            stateDirectory: value["stateDirectory"]?.string,
            launcher: value["launcher"].flatMap(Self.word),
            copiesBinary: value["copyBinary"]?.boolean ?? false,
            positions: [:]
        )
        Self.collectPositions(of: value, "", into: &self.positions)
        self.members = Self.members(of: value, &problems)
        problems += self.contradictions()
    }

    /// What would else be told only once the rest is mended: contradictions in what is derived, and
    /// flags that the store refuses.
    ///
    /// Where something about the members' places did not fit its key, what is derived from them is in
    /// doubt, and only the flags are judged.
    private func laterProblems(
        besides problems: [YAMLProblem],
        misfits: [YAMLProblem]
    ) -> [YAMLProblem] {
        guard !self.members.isEmpty else { return [] }
        let outermost = self.positions.filter { !$0.key.contains(".") }
        let areInDoubt = misfits.contains { misfit in
            let above = outermost.filter { $0.value.line <= misfit.position.line }
            let key = above.max { $0.value.line < $1.value.line }?.key ?? "members"
            return ["members", "ports", "links", "scheme"].contains(key)
        }
        let flags = self.positions.filter { $0.key.contains("flags.") }.map(\.value)
        let lines = Set(problems.map(\.position.line))
        do {
            _ = try self.resolve(ResolutionOptions(needsBinary: false))
            return []
        } catch {
            return ((error as? YAMLError)?.problems ?? []).filter { problem in
                !lines.contains(problem.position.line)
                    && (!areInDoubt || flags.contains(problem.position))
            }
        }
    }

    private static func members(
        of value: YAMLValue,
        _ problems: inout [YAMLProblem]
    ) -> [MemberSpec] {
        if let count = value["members"]?.integer {
            return (1...max(1, count)).map { MemberSpec(name: "n\($0)") }
        }
        let kind = StoreSpec(value["store"]).kind
        return value["members"]?.items.map { MemberSpec($0, kind: kind, &problems) } ?? []
    }

    /// A word of an enumeration; the description has already refused all others.
    static func word<Word: RawRepresentable<String>>(_ value: YAMLValue) -> Word? {
        value.string.flatMap(Word.init(rawValue:))
    }

    private static func collectPositions(
        of value: YAMLValue,
        _ path: String,
        into positions: inout [String: SourcePosition]
    ) {
        let prefix = path.isEmpty ? "" : path + "."
        for entry in value.entries {
            // A problem with a value is best shown at the value, but a mapping's begins a line later.
            let isBlock = entry.value.isMapping || entry.value.isList
            positions[prefix + entry.key] = isBlock ? entry.position : entry.value.position
            Self.collectPositions(of: entry.value, prefix + entry.key, into: &positions)
        }
        for (index, item) in value.items.enumerated() {
            positions[prefix + "\(index)"] = item.position
            Self.collectPositions(of: item, prefix + "\(index)", into: &positions)
        }
    }
}

extension StoreSpec {
    fileprivate init(_ value: YAMLValue?) {
        self.init()
        guard let value else { return }
        self.kind = value["kind"].flatMap(ClusterSpec.word) ?? .etcd
        self.binary = value["binary"]?.string
        self.version = value["version"]?.string
        self.flags = [ServerFlag](value["flags"])
        self.environment = [EnvironmentVariable](value["environment"])
    }
}

extension [ServerFlag] {
    fileprivate init(_ value: YAMLValue?) {
        self = (value?.entries ?? []).map { ServerFlag($0.key, $0.value.scalarText ?? "") }
    }
}

extension [EnvironmentVariable] {
    fileprivate init(_ value: YAMLValue?) {
        self = (value?.entries ?? []).map { EnvironmentVariable($0.key, $0.value.scalarText ?? "") }
    }
}

extension ClientFiles {
    fileprivate init(_ value: YAMLValue) {
        self.init(
            cacert: value["cacert"]?.string,
            cert: value["cert"]?.string,
            key: value["key"]?.string
        )
    }
}

extension PortPair {
    fileprivate init?(_ value: YAMLValue) {
        guard let client = value["client"]?.integer, let peer = value["peer"]?.integer else {
            return nil
        }
        self.init(client: client, peer: peer)
    }
}

extension MemberSpec {
    fileprivate init(_ value: YAMLValue, kind: StoreKind, _ problems: inout [YAMLProblem]) {
        self.init(
            name: value["name"]?.string ?? "",
            host: value["host"]?.string,
            address: value["address"]?.string,
            clientPort: value["ports"]?["client"]?.integer,
            peerPort: value["ports"]?["peer"]?.integer,
            dataDirectory: value["dataDirectory"]?.string,
            flags: [ServerFlag](value["flags"]),
            environment: [EnvironmentVariable](value["environment"]),
            client: value["client"].map(ClientFiles.init)
        )
        self.unit = value["unit"]?.string.map { $0.hasSuffix(".service") ? $0 : "\($0).service" }
        if let written = value["store"] {
            var store = StoreSpec(written)
            if written["kind"] == nil { store.kind = kind }
            self.flags = store.flags + self.flags
            self.environment = store.environment + self.environment
            if ["kind", "binary", "version"].contains(where: { written[$0] != nil }) {
                self.store = store
            }
        }
        self.urls = URLs(
            listenClient: Self.url(value["urls"]?["listenClient"], &problems),
            advertiseClient: Self.url(value["urls"]?["advertiseClient"], &problems),
            listenPeer: Self.url(value["urls"]?["listenPeer"], &problems),
            advertisePeer: Self.url(value["urls"]?["advertisePeer"], &problems)
        )
    }

    private static func url(_ value: YAMLValue?, _ problems: inout [YAMLProblem]) -> MemberURL? {
        guard let value, let text = value.string else { return nil }
        do throws(MemberURL.Flaw) {
            return try MemberURL(member: text)
        } catch {
            problems.append(value.problem("\"\(text)\" is not a valid member URL: \(error)"))
            return nil
        }
    }
}

extension SystemdSpec {
    fileprivate init(_ value: YAMLValue?) {
        self.init()
        guard let value else { return }
        self.restart = value["restart"].flatMap(ClusterSpec.word)
        self.restartDelayMilliseconds = Self.milliseconds(value["restartDelay"])
        self.startLimitBurst = value["startLimitBurst"]?.integer
        self.startLimitIntervalMilliseconds = Self.milliseconds(value["startLimitInterval"])
        self.timeoutStopMilliseconds = Self.milliseconds(value["timeoutStop"])
        self.killSignal = value["killSignal"]?.string
        self.openFilesMax = value["openFiles"]?.integer
        self.user = value["user"]?.string
        self.group = value["group"]?.string
        self.watchdogMilliseconds = Self.milliseconds(value["watchdog"])
        self.isHardened = value["hardening"]?.boolean
    }

    private static func milliseconds(_ value: YAMLValue?) -> Int? {
        value?.duration.map { duration in
            let (seconds, attoseconds) = duration.components
            return Int(seconds) * 1000 + Int(attoseconds / 1_000_000_000_000_000)
        }
    }
}
