package import Workloads

/// What is fixed of a run whatever its seed draws, as a command line says it.
package struct SwarmShape: Hashable, Sendable {
    /// The workloads that the simulator can serve, which has no apiserver, lock service or system.
    package static let workloads: [WorkloadOptions.Kind] = [
        .register, .kubernetes, .watch, .lease, .users, .transactions,
    ]

    /// The members that the cluster is founded with, 1 to 7.
    package var voters: Int?
    package var clients: Int?
    package var workload: WorkloadOptions.Kind?
    /// For how many simulated seconds things go wrong.
    package var seconds: Int?
    /// How many operations there are to be before that ends.
    package var operations: Int?
    /// Which of the runs with the drawn options it is.
    package var run: Int?
    package var without: [SwarmPart] = []

    /// Everything is as it is drawn.
    package init() {}

    package func options(_ seed: UInt64) -> SwarmOptions {
        var options = SwarmOptions(drawnFrom: seed)
        if let voters { options.voters = voters }
        if let clients { options.clients = clients }
        if let workload { options.workload.kind = workload }
        if let seconds { options.faultPhase = Int64(seconds) * 1_000_000_000 }
        if let operations { options.operations = operations }
        if let run { options.run = UInt64(run) }
        for part in self.without { options.leaveOut(part) }
        return options
    }

    package var arguments: [String] {
        let given = [
            ("--voters", self.voters), ("--clients", self.clients), ("--seconds", self.seconds),
            ("--operations", self.operations), ("--run", self.run),
        ]
        let names = self.without.map(\.name).joined(separator: ",")
        return given.flatMap { name, value in value.map { [name, "\($0)"] } ?? [] }
            + (self.workload.map { ["--workload", $0.rawValue] } ?? [])
            + (names.isEmpty ? [] : ["--without", names])
    }
}
