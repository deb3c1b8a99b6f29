public import ArgumentParser
import Simulator
public import Workloads

/// What may be fixed of a run whatever its seed says.
struct SimShape: ParsableArguments {
    @Option(help: "Number of voters at bootstrap, 1 to 7.")
    var voters: Int?

    @Option(help: "Number of clients, 1 to 1000.")
    var clients: Int?

    @Option(
        help: "Client workload: \(Self.workloadNames).",
        completion: .list(SwarmShape.workloads.map(\.rawValue)),
        transform: Self.workload(named:)
    )
    var workload: WorkloadOptions.Kind?

    @Option(help: "Minimum duration of the fault phase, in simulated seconds.")
    var seconds: Int?

    @Option(help: "Number of operations to start before the fault phase ends.")
    var operations: Int?

    @Option(help: "Run number. Each number gives a different run with the same options.")
    var run: Int?

    @Option(
        help: ArgumentHelp(
            "Comma-separated list of faults and operations to disable. The lab's names, such as power-loss, work too.",
            discussion: Self.partNames
        )
    )
    var without: String?

    func validate() throws {
        if let voters, !(1...7).contains(voters) {
            throw ValidationError("--voters must be between 1 and 7, not \(voters)")
        }
        if let clients, !(1...1_000).contains(clients) {
            throw ValidationError("--clients must be between 1 and 1000, not \(clients)")
        }
        if let seconds, !(1...100_000).contains(seconds) {
            throw ValidationError("--seconds must be between 1 and 100000, not \(seconds)")
        }
        if let operations, operations < 0 {
            throw ValidationError("--operations must be at least 0, not \(operations)")
        }
        if let run, run < 0 { throw ValidationError("--run must be at least 0, not \(run)") }
        for name in self.names where SwarmPart.all(named: name) == nil {
            throw ValidationError(
                "--without has no fault or operation named '\(name)'"
            )
        }
    }

    private static let workloadNames = SwarmShape.workloads.map(\.rawValue).joined(separator: ", ")

    private static func workload(named name: String) throws -> WorkloadOptions.Kind {
        guard let kind = WorkloadOptions.Kind(rawValue: name) else {
            throw ValidationError("use one of \(Self.workloadNames)")
        }
        if [.set, .own].contains(kind) {
            throw ValidationError("the \(name) workload needs a system; see 'tern init --system'")
        }
        guard SwarmShape.workloads.contains(kind) else {
            throw ValidationError("the \(name) workload needs a real cluster; use 'tern run'")
        }
        return kind
    }

    /// The values of `--without`, a line per group.
    private static var partNames: String {
        let groups = Dictionary(grouping: SwarmPart.allCases) { part in
            switch part {
            case .fault: "Scheduled faults"
            case .unscheduledFault: "Unscheduled faults"
            case .adminOperation: "Admin operations"
            case .loss, .repetition, .reordering, .distance: "Message faults"
            case .triggeredFaults, .partitionOnRemoval, .killNewLeader, .isolateLeader, .upgrades,
                .slowLink, .tornReconfiguration,
                .lostMinority:
                "Targeted faults"
            }
        }
        return groups.sorted { $0.key < $1.key }
            .map { "\($0.key): \($0.value.map(\.name).joined(separator: ", "))." }
            .joined(separator: "\n")
    }

    /// The arguments of `shape`, with the names after `--without` spelled as the user gave them.
    var argumentsAsGiven: [String] {
        var shape = self.shape
        shape.without = []
        let names = self.names.joined(separator: ",")
        return shape.arguments + (names.isEmpty ? [] : ["--without", names])
    }

    private var names: [Substring] { self.without?.split(separator: ",") ?? [] }

    var shape: SwarmShape {
        var shape = SwarmShape()
        shape.voters = self.voters
        shape.clients = self.clients
        shape.workload = self.workload
        shape.seconds = self.seconds
        shape.operations = self.operations
        shape.run = self.run
        shape.without = self.names.flatMap { SwarmPart.all(named: $0) ?? [] }
        return shape
    }
}

extension WorkloadOptions.Kind: ExpressibleByArgument {}
