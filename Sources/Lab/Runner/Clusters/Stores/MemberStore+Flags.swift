package import ClusterModel

/// etcd 3.6 gave its experimental flags new names, and 3.7 removed the old ones. `ternd` accepts both.
extension MemberStore {
    /// Its release, if it is etcd.
    var etcdRelease: EtcdRelease? { self.kind == .etcd ? EtcdRelease(self.version) : nil }

    /// A flag under the name that this store accepts; etcd combines repeated `--feature-gates`.
    package func translated(_ flag: ServerFlag) -> ServerFlag {
        self.etcdRelease?.replacement(for: flag) ?? flag
    }

    /// On a release without `--feature-gates`, the older flags for its gates, and then the gates that have none.
    func splittingGates(of flag: ServerFlag) -> [ServerFlag] {
        guard flag.name == "feature-gates", self.etcdRelease?.lacks(flag: flag.name) == true else {
            return [flag]
        }
        var flags: [ServerFlag] = []
        var rest: [Substring] = []
        for gate in flag.value.split(separator: ",") {
            if let older = ReleaseTable.gates.first(where: { gate.hasPrefix("\($0.value)=") }) {
                flags.append(ServerFlag(older.key, String(gate.dropFirst(older.value.count + 1))))
            } else {
                rest.append(gate)
            }
        }
        return flags + (rest.isEmpty ? [] : [ServerFlag(flag.name, rest.joined(separator: ","))])
    }

    /// The arguments with which this store checks a member's flags and exits.
    package func trialArguments(for member: ResolvedMember) -> [String] {
        // The lab sets it in the environment, and an older `ternd` may not know the version.
        let version = self.kind == .tern ? member.setting("compat-version") : nil
        return member.extraFlags.map { self.translated($0).argument }
            + (version.map { ["--compat-version=\($0)"] } ?? []) + ["--version"]
    }
}
