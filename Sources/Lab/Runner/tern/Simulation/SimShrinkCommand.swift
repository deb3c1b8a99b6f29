import ArgumentParser
import Lab
import Simulator

struct SimShrinkCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shrink",
        abstract: "Leaves out of a failing run what it fails without.",
        usage: "tern sim shrink --seed <seed> [<options of tern sim>] [--runs <runs>]",
        discussion: """
            Takes away seconds, operations, faults, chores, members and clients as long as the same \
            property breaks. Ends with 0 when it did, 1 when the seed does not fail.
            """,
        example: "tern sim shrink --seed 500998"
    )

    // The seed and what is fixed of its run are options of the command above, which reads them first.
    @ParentCommand var sim: SimCommand

    @Option(help: "How many runs it may take.")
    var runs = 400

    func validate() throws {
        if self.sim.seed == nil { throw ValidationError("name the seed that fails: --seed N") }
        if self.runs < 1 { throw ValidationError("--runs must be at least 1, not \(self.runs)") }
    }

    func run() async throws {
        guard let seed = self.sim.seed else { throw ExitCode(64) }
        var budget = SimulationShrinker.Budget()
        budget.total = self.runs
        let shrinker = try await SimulationShrinker(seed, self.sim.fixed.shape, budget: budget) {
            try await SimulationBatch.brokenProperty(of: seed, in: $0)
        }
        guard var shrinker else {
            note("seed \(seed) breaks no property: there is nothing to make smaller")
            throw ExitCode(1)
        }
        note("\(shrinker.property) breaks")
        try await shrinker.shrink { note("  still with \($0.arguments.joined(separator: " "))") }
        let words = ["tern", "sim", "--seed", "\(seed)"] + shrinker.shape.arguments
        print(words.joined(separator: " "))
    }
}
