import Experiments
import ArgumentParser
import Glibc
import Histories
import Platform
import Simulations
import Simulator

/// Runs clusters of the store in simulated time.
struct SimCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sim",
        abstract: "Test the store in a deterministic simulation with injected faults.",
        discussion: """
            The seed determines the whole run, so a run can be replayed exactly. Options that \
            you do not give are generated from the seed. Exit status: 0 if no property was \
            violated, 1 if one was, 2 if the run of a single seed is undecided, 64 for a usage \
            error.
            """,
        example: "tern sim --seeds 100 --jobs 2",
        subcommands: [SimShrinkCommand.self]
    )

    @Option(help: "Seed of a single run. (default: random)")
    var seed: UInt64?

    @Option(help: "Number of consecutive seeds to run, each with its own cluster.")
    var seeds: UInt64?

    @Option(help: "First seed for --seeds. (default: random)")
    var first: UInt64?

    @Option(help: "Number of parallel worker processes.")
    var jobs = 1

    @OptionGroup var fixed: SimShape

    @Option(help: "New or empty directory for the history and report of a single run.")
    var trace: String?

    @Flag(help: "Print the options that the seed generates, and exit.")
    var options = false

    @OptionGroup var format: OutputOptions

    @Flag(help: .hidden)
    var piece = false

    func validate() throws {
        if self.seed != nil, self.seeds != nil {
            throw ValidationError("--seed and --seeds cannot be used together")
        }
        if let seeds, !(1...1_000_000_000).contains(seeds) {
            throw ValidationError("--seeds must be between 1 and 1000000000, not \(seeds)")
        }
        if let first, first > UInt64.max - (self.seeds ?? 0) {
            throw ValidationError(
                "--first \(first) is too large: --first plus --seeds must be less than 2^64"
            )
        }
        if self.jobs < 1 { throw ValidationError("--jobs must be at least 1, not \(self.jobs)") }
        if self.seeds != nil, self.trace != nil || self.options {
            throw ValidationError(
                "--trace and --options need a single seed: use --seed, not --seeds"
            )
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
            let fields = Dictionary(
                uniqueKeysWithValues: options.fields.map { ($0.name, $0.value) }
            )
            return print(try self.format.show(fields, as: SimulationText.options(options)))
        }
        let directory = try self.trace.map { try RunDirectory.create(told: $0, name: "") }
        options.recordsWorld = directory != nil
        let result = Simulation.run(options)
        if let directory { try result.write(to: directory, arguments: shape.arguments) }
        var text = SimulationText.report(result, arguments: shape.arguments)
        if let directory { text += "\nreport: \(directory.report)" }
        let listing = SimulationRunListing(
            result,
            arguments: shape.arguments,
            report: directory?.report
        )
        print(try self.format.show(listing, as: text))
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
        if isText { print("running \(count) seeds from \(first), \(self.jobs) at a time") }
        let arguments = self.fixed.shape.arguments
        let batch = SimulationBatch(
            first: first,
            count: count,
            jobs: self.jobs,
            arguments: arguments
        )
        let summary = try await batch.run { summary, piece in
            for (seed, sentence) in piece.failures { note("  seed \(seed): \(sentence)") }
            note("  \(summary.progress)")
        }
        let listing = SimulationListing(summary, first: first) { seed in
            SimulationText.command(seed, isText ? arguments : self.fixed.argumentsAsGiven)
        }
        print(try self.format.show(listing, as: Self.text(summary, listing)))
        if !summary.failures.isEmpty { throw ExitCode(1) }
    }

    private static func text(
        _ summary: SimulationBatch.Summary,
        _ listing: SimulationListing
    ) -> String {
        var lines = [CoverageText(summary.coverage, seeds: summary.seeds).text, "", summary.text]
        // Not wrapped: `scripts/simulate` reads two lines per failure.
        for failure in listing.failures {
            lines.append("seed \(failure.seed): \(failure.sentence)")
            lines.append("  replay: \(failure.replay)")
        }
        return lines.joined(separator: "\n")
    }
}
