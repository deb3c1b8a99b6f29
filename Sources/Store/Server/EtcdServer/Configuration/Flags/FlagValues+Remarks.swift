import Basics

extension FlagValues {
    /// What a user should hear of the flags that were set: which are on their way out, which have
    /// no effect.
    var remarks: [String] {
        let deprecations = self.names.compactMap(self.deprecation)
        let idle = self.changed.compactMap { flag -> String? in
            switch flag.standing {
            case .honoured, .refused: nil
            case .notYet: "--\(flag.name) is accepted but has no effect yet"
            case .meaningless: "--\(flag.name) is accepted but does not apply to ternd"
            }
        }
        let gates = FeatureGates(self["feature-gates"]).idle.map {
            "the feature gate \($0) is accepted but has no effect yet"
        }
        return deprecations + idle + gates + self.raisedTimeouts
    }

    /// What the version shown says about a flag that it wants to be rid of.
    private func deprecation(_ name: String) -> String? {
        if FlagTable.goneIn36.contains(name) {
            return "--\(name) is deprecated in 3.5 and removed in 3.6"
        }
        guard self.compatibility != .v35 else { return nil }
        let deprecated =
            self.compatibility == .v37
            ? "--\(name) was removed in etcd 3.7, but ternd accepts it."
            : "--\(name) is deprecated in v3.6 and will be decommissioned in v3.7."
        if let new = FlagTable.graduated(name) { return "\(deprecated) Use '--\(new)' instead." }
        if let gate = FeatureGates.gate(insteadOf: name) {
            return "\(deprecated) Use '--feature-gates=\(gate)=\(self.boolean(name))' instead."
        }
        switch name {
        case "max-snapshots":
            return "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8."
        case "v2-deprecation":
            return "--v2-deprecation is deprecated and scheduled for removal in v3.8. The "
                + "default value is enforced, ignoring user input."
        default: return nil
        }
    }

    /// Less than the peers' heartbeats need would break streams that are well.
    private var raisedTimeouts: [String] {
        ["raft-read-timeout", "raft-write-timeout"].filter { name in
            self.nanoseconds(name) < ServerConfiguration.peerTimeoutMin
        }.map { "--\($0) increased to its minimum value, 5s" }
    }
}
