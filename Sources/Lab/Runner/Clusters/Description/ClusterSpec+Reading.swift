package import YAMLFiles
import Basics
import ClusterModel

extension ClusterSpec {
    /// Reads a cluster file; throws everything that is wrong in it, with its places, or its unset variables.
    package static func load(_ path: String) throws(YAMLError) -> ClusterSpec {
        let draft = try StrictYAML.draft(
            StrictYAML.text(ofFile: path),
            file: path,
            as: ClusterDescription.cluster.shape
        )
        var problems = draft.problems
        let spec = ClusterSpec(draft.value, file: path, &problems)
        guard problems.isEmpty else {
            throw YAMLError(
                problems + spec.laterProblems(besides: problems, misfits: draft.problems)
            )
        }
        try EnvironmentDescription.require(draft.value.inheritedVariables)
        return spec
    }

    /// Reads a cluster file's text; `file` is the name that problems carry.
    package init(parsing text: String, file: String) throws(YAMLError) {
        let draft = try StrictYAML.draft(
            text,
            file: file,
            as: ClusterDescription.cluster.shape
        )
        var problems = draft.problems
        self.init(draft.value, file: file, &problems)
        guard problems.isEmpty else { throw YAMLError(problems) }
    }

    /// Reads a value that fits `ClusterDescription.cluster`, where it says anything.
    private init(_ value: YAMLValue, file: String, _ problems: inout [YAMLProblem]) {
        let defaults = ClusterSpec(file: file, scheme: value["tls"] == nil ? .http : .https)
        self = ClusterDescription.cluster.read(value, over: defaults, &problems)
        Self.collectPositions(of: value, "", into: &self.positions)
        if value.isMapping, value["members"] == nil, value["system"] == nil, problems.isEmpty {
            problems.append(value.problem("the cluster needs the key \"members\""))
        }
        problems += self.addSystem()
        problems += self.contradictions()
    }

    /// Problems that would otherwise show only once the rest is fixed: conflicting derived values, and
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

    mutating func readMembers(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        if let count = value.integer {
            self.members = (1...max(1, count)).map { MemberSpec(name: "n\($0)") }
        }
        for item in value.items {
            var member = ClusterDescription.member.read(item, over: MemberSpec(name: ""), &problems)
            if item["store"]?["kind"] == nil { member.store?.kind = self.store.kind }
            self.members.append(member)
        }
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

extension MemberSpec {
    var ports: PortPair? {
        guard let client = self.clientPort, let peer = self.peerPort else { return nil }
        return PortPair(client: client, peer: peer)
    }

    /// Only a kind, a binary or a version makes the store the member's own.
    mutating func readStore(_ value: YAMLValue, _ problems: inout [YAMLProblem]) {
        let store = ClusterDescription.store.read(value, over: StoreSpec(), &problems)
        (self.flags, self.environment) = (store.flags, store.environment)
        if let flags = value["terndFlags"] {
            problems.append(
                flags.problem("terndFlags belongs to the cluster's store; give this member flags")
            )
        }
        if let release = value["release"] {
            problems.append(
                release.problem(
                    "release belongs to the cluster's store; give this member a version"
                )
            )
        }
        if let profile = value["profile"] {
            problems.append(
                profile.problem("a profile belongs to the cluster's store, not to a member's")
            )
        } else if ["kind", "binary", "version"].contains(where: { value[$0] != nil }) {
            self.store = store
        }
    }
}

extension YAMLValue {
    var oneOrMore: [YAMLValue] { self.isList ? self.items : [self] }

    /// A URL, or a list of them.
    func urls(_ problems: inout [YAMLProblem]) -> (first: MemberURL?, rest: [MemberURL]) {
        let urls = self.oneOrMore.compactMap { $0.url(&problems) }
        return (urls.first, Array(urls.dropFirst()))
    }

    func url(_ problems: inout [YAMLProblem]) -> MemberURL? {
        guard let text = self.string else { return nil }
        do throws(MemberURL.ParseError) {
            return try MemberURL(member: text)
        } catch {
            problems.append(self.problem("\"\(text)\" is not a valid member URL: \(error)"))
            return nil
        }
    }
}
