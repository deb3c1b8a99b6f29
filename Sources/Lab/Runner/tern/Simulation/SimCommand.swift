import ArgumentParser
import Glibc
import Lab
import Platform
import Simulator
import Verdicts

/// Runs clusters of the store in simulated time.
struct SimCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sim",
        abstract: "Runs the store's own cores in simulated time, with everything going wrong.",
        discussion: """
            One seed decides a whole run, and replays bit for bit. Ends with 0 when every property \
            held, 1 when one was broken, 2 when the run of a single seed does not tell, 64 for a \
            command line that makes no sense.
            """,
        example: "tern sim --seeds 100 --jobs 2",
        subcommands: [SimShrinkCommand.self]
    )

    @Option(help: "The one seed to run.")
    var seed: UInt64?

    @Option(help: "How many seeds to run, each in its own cluster.")
    var seeds: UInt64?

    @Option(help: "The first of them; drawn from the system's randomness unless given.")
    var first: UInt64?

    @Option(help: "How many processes run at the same time.")
    var jobs = 1

    @OptionGroup var fixed: SimShape

    @Option(help: "The directory to tell the one seed's run in, as tern run does: new or empty.")
    var trace: String?

    @Flag(help: "Print what the seed drew, and run nothing.")
    var options = false

    @OptionGroup var format: OutputOptions

    @Flag(help: .hidden)
    var piece = false

    func validate() throws {
        if self.seed != nil, self.seeds != nil {
            throw ValidationError("--seed runs one seed and --seeds many: choose one of them")
        }
        if let seeds, !(1...1_000_000_000).contains(seeds) {
            throw ValidationError("--seeds must be between 1 and 1000000000, not \(seeds)")
        }
        if let first, first > UInt64.max - (self.seeds ?? 0) {
            throw ValidationError("--first \(first) leaves no room for so many seeds")
        }
        if self.jobs < 1 { throw ValidationError("--jobs must be at least 1, not \(self.jobs)") }
        if self.seeds != nil, self.trace != nil || self.options {
            throw ValidationError("--trace and --options speak of one seed")
        }
        if self.seeds == nil, self.format.output == .json {
            throw ValidationError("--output json speaks of many seeds: add --seeds N")
        }
    }

    func run() async throws {
        if let count = self.seeds {
            let first = self.first ?? Entropy.seed() >> 1
            return self.piece ? self.runPiece(first, count) : try await self.runBatch(first, count)
        }
        try self.runOne(self.seed ?? Entropy.seed())
    }

    private func runOne(_ seed: UInt64) throws {
        let shape = self.fixed.shape
        var options = shape.options(seed)
        if self.options {
            return print(options.fields.map { "\($0.name): \($0.value)" }.joined(separator: "\n"))
        }
        let directory = try self.trace.map { try RunDirectory.create(told: $0, name: "") }
        options.recordsWorld = directory != nil
        let result = Simulation.run(options)
        if let directory { try result.write(to: directory, arguments: shape.arguments) }
        print(SimulationText.report(result, arguments: shape.arguments))
        if let directory { print("report: \(directory.report)") }
        throw ExitCode(result.status.exitCode)
    }

    private func runPiece(_ first: UInt64, _ count: UInt64) {
        SimulationBatch.runPiece(first: first, count: count, self.fixed.shape.options) { line in
            print(line)
        }
    }

    private func runBatch(_ first: UInt64, _ count: UInt64) async throws {
        Readers.endWhenGone()
        let isText = self.format.output == .text
        if isText { print("\(count) seeds from \(first) on, \(self.jobs) at a time") }
        let arguments = self.fixed.shape.arguments
        let batch = SimulationBatch(
            first: first,
            count: count,
            jobs: self.jobs,
            arguments: arguments
        )
        let summary = try await batch.run { summary, piece in
            for (seed, sentence) in piece.failures { note("  seed \(seed): \(sentence)") }
            note("  \(summary.text)")
        }
        let listing = SimulationListing(summary, first: first) { seed in
            (["tern", "sim", "--seed", "\(seed)"] + arguments).joined(separator: " ")
        }
        print(try self.format.show(listing, as: Self.text(summary, listing)))
        if !summary.failures.isEmpty { throw ExitCode(1) }
    }

    private static func text(
        _ summary: SimulationBatch.Summary,
        _ listing: SimulationListing
    ) -> String {
        var lines = [CoverageText(summary.coverage, seeds: summary.seeds).text, "", summary.text]
        for failure in listing.failures {
            lines.append("seed \(failure.seed): \(failure.sentence)")
            lines.append("  replay: \(failure.replay)")
        }
        return lines.joined(separator: "\n")
    }
}
