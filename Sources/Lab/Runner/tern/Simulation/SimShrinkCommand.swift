import ArgumentParser
import Simulations
import Simulator

struct SimShrinkCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shrink",
        abstract: "Minimize a failing seed.",
        usage: "tern sim shrink --seed <seed> [<options of tern sim>] [--runs <runs>]",
        discussion: """
            Reduces the duration, operations, faults, admin operations, members and clients of a \
            run for as long as it violates the same property, then prints the command for the \
            smallest failing run. Exit status: 0 on success, 1 if the seed does not fail.
            """,
        example: "tern sim shrink --seed 500998"
    )

    // The seed and what is fixed of its run are options of the command above, which reads them first.
    @ParentCommand var sim: SimCommand

    @Option(help: "Maximum number of runs to try.")
    var runs = 400

    func validate() throws {
        if self.sim.seed == nil {
            throw ValidationError("a failing seed is required: add --seed N")
        }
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
            note("seed \(seed) violates no property: nothing to minimize")
            throw ExitCode(1)
        }
        note("seed \(seed) violates \(shrinker.property)")
        try await shrinker.shrink {
            note("  still fails with \($0.arguments.joined(separator: " "))")
        }
        let replay = SimulationText.command(seed, shrinker.shape.arguments)
        let listing = Listing(
            seed: seed,
            property: shrinker.property,
            runs: shrinker.runs,
            replay: replay
        )
        print(try self.sim.format.show(listing, as: replay))
    }

    private struct Listing: Codable {
        var seed: UInt64
        var property: String
        var runs: Int
        var replay: String
    }
}
