package import ClusterModel
import Platform

extension MemberStore {
    /// Finds the store that an upgrade asks for by kind, by executable, or by both.
    package static func find(kind: StoreKind?, binary: String?) throws -> MemberStore {
        let search = StoreBinary.SearchPath.current
        guard let binary else {
            let found = try StoreBinary.find(kind ?? .etcd, asWritten: nil, in: search)
            return MemberStore(kind: kind ?? .etcd, binary: found.path, version: found.version)
        }
        guard let path = Executables.find(binary, path: search.environment["PATH"]),
            Files.isFile(path)
        else {
            throw ClustersError(
                "cannot run \"\(binary)\"",
                "there is no such executable",
                exitCode: 64
            )
        }
        let output = try BriefCommand.output(of: path, ["--version"])
        return try MemberStore(
            binary: StoreBinary.absolute(path),
            kind: kind,
            versionOutput: output
        )
    }

    /// The store that printed this for `--version`, which must be of `kind` if that is given.
    package init(binary: String, kind: StoreKind?, versionOutput output: String) throws {
        func refusal(_ reason: String) -> ClustersError {
            ClustersError("--binary \(binary)", reason, exitCode: 64)
        }
        guard let version = StoreBinary.version(inOutput: output, of: .etcd) else {
            throw refusal("it is neither etcd nor ternd")
        }
        let found: StoreKind =
            StoreBinary.version(inOutput: output, of: .tern) == nil ? .etcd : .tern
        guard kind == nil || kind == found else {
            throw refusal("its kind is \(found.rawValue); omit --store")
        }
        self.init(kind: found, binary: binary, version: version)
    }

    /// The store's complaint about a member's flags; nil when it accepts them.
    package func objection(to member: ResolvedMember) throws -> String? {
        let arguments = self.trialArguments(for: member)
        let output = try BriefCommand.output(of: self.binary, arguments)
        guard StoreBinary.version(inOutput: output, of: self.kind) == nil else { return nil }
        return String(output.prefix { !$0.isNewline })
    }
}
