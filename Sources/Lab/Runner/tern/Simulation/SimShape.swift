public import ArgumentParser
import Simulator
public import Workloads

/// What may be fixed of a run whatever its seed says.
struct SimShape: ParsableArguments {
    @Option(help: "The members that a cluster is founded with, 1 to 7; drawn unless given.")
    var voters: Int?

    @Option(help: "How many clients there are, at least 1.")
    var clients: Int?

    @Option(help: "What the clients do; drawn unless given.")
    var workload: WorkloadOptions.Kind?

    @Option(help: "For how many simulated seconds faults happen.")
    var seconds: Int?

    @Option(help: "How many operations there are to be before the faults end.")
    var operations: Int?

    @Option(help: "Which of the runs with the drawn options it is: others happen otherwise.")
    var run: Int?

    @Option(
        help: """
            What does not happen, with commas between: hazards, faults (as fault-pause) and chores by \
            the names that --options shows; ambushes, wedges, regicide, exile, \
            upgrades, loss, repetition, reordering.
            """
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
        for name in self.names where SwarmPart(name: name) == nil {
            throw ValidationError(
                "--without knows no \(name): name what --options shows, and faults as fault-pause"
            )
        }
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
        shape.without = self.names.compactMap { SwarmPart(name: $0) }
        return shape
    }
}

extension WorkloadOptions.Kind: ExpressibleByArgument {}
