import Platform

/// The root's options may also come from `ETCDCTL_NAME`; where both are there, the option counts.
extension Invocation {
    mutating func addVariables() throws(Failure) {
        var passed = [API.option, .version]
        if self.isGiven(.endpoints) { passed.append(.discovery) }
        // The lab's password and its trust are for the lab.
        if self.leavesLab { passed += Option.connection }
        for option in self.path[0].options where !passed.contains(where: { $0.name == option.name })
        {
            // A user who comes with a password has nothing to do with another's.
            if option.name == Option.password.name, self.text(.user).contains(":") { continue }
            // An old `ETCDCTL_PEERS` must not send writes of v3 elsewhere.
            for name in self.api == .v2 ? option.names : [option.name]
            where name.count > 1 && !self.isGiven(option) {
                try self.take(LabState.variable(for: name), for: option)
            }
        }
    }

    /// The members of the cluster whose variables `tern exec` or `tern env` has set; empty for none.
    static var labEndpoints: [String] {
        guard Environment.get(LabState.clusterVariable) != nil else { return [] }
        let all = Environment.get(LabState.variable(for: Option.endpoints.name)) ?? ""
        return all.split(separator: ",").map(String.init)
    }

    private var leavesLab: Bool {
        let own = Self.labEndpoints
        guard !own.isEmpty else { return false }
        return self.isGiven(.discovery)
            || self.isGiven(.endpoints)
                && !self.list(.endpoints).allSatisfy { named in
                    own.contains { $0 == named || $0.hasSuffix("://" + named) }
                }
    }

    private mutating func take(_ variable: String, for option: Option) throws(Failure) {
        guard let value = Environment.get(variable) else { return }
        do {
            try self.set(option, to: Array(value.utf8), by: variable)
        } catch {
            // etcdctl passes over it in silence, and scripts have come to run so.
            guard self.program == .etcdctl else { throw error }
            Console.note("Warning: \(error)")
        }
    }
}
