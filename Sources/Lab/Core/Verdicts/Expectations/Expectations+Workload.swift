package import Workloads

extension Expectations {
    /// Turns on the checks that a workload's requests are meant for, and turns off the others.
    package mutating func cover(_ workload: WorkloadOptions) {
        self.users = !workload.users.isEmpty
        self.watch = workload.kinds.contains(where: \.hasWatches)
        self.lease = workload.kinds.contains(where: \.hasLeases)
        self.adoptReadRules(of: workload)
    }

    /// Sets the rules for a workload's reads, which no experiment can override.
    package mutating func adoptReadRules(of workload: WorkloadOptions) {
        self.apiReads = workload.kind.needsAPIServers
        // An apiserver may answer a read at a resourceVersion from its cache.
        self.serializableReadsMayBeStale = workload.kind.needsAPIServers
    }
}
