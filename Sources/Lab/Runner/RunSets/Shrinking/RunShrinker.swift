import Histories
import TerminalText
import YAMLFiles
import Runs
import Experiments
package import ClusterModel
import Clusters
import Faults
import Platform
import Reports

/// Searches for a smaller experiment that has the violation of a recorded run.
package struct RunShrinker: Sendable {
    package struct Result: Sendable, Encodable {
        package var violation: String
        /// The small experiment; nil if no smaller one had the violation.
        package var file: String?
        /// The directory of its run.
        package var run: String?
        package var sentence = ""
        package var schedule: [String] = []
        /// The number of runs that were tried.
        package var runs = 0
        /// Whether the search ended by itself.
        package var complete = true
    }

    private let recorded: RecordedRun
    private let violation: String
    private let options: RunPlan.Options
    private let directory: RunDirectory
    private let file: String

    /// Without `file`, the small experiment is written to the directory of the search.
    package init(
        _ recorded: RecordedRun,
        file: String?,
        launcher: Launcher?,
        directory: String? = nil
    ) async throws {
        guard let violation = recorded.violation else {
            throw UnfitExperiment(description: "\(recorded.path) has no violation to shrink")
        }
        if let file, Files.exists(file) || !Files.isDirectory(Files.parent(of: file)) {
            throw UnfitExperiment(
                description: "cannot create \(file): specify a new file in an existing directory"
            )
        }
        var options = recorded.options
        options.launcher = launcher
        try await options.check()
        self.recorded = recorded
        self.violation = violation
        self.options = options
        self.directory = try RunDirectory.create(
            told: directory,
            name: "\(recorded.experiment.name)-shrink"
        )
        self.file = file ?? self.directory.file("experiment.shrunk.yaml")
    }

    /// Searches for at most `budget` nanoseconds.
    ///
    /// Cancelling the task returns the best result so far.
    package func run(budget: Int64, attempts: Int) async throws -> Result {
        let (printer, clock, original) = (ProgressPrinter(), RunClock(), self.recorded.experiment)
        var result = Result(violation: self.violation)
        let command = "tern shrink \(ShellWord.quoted(self.recorded.path))"
        var set = RunSet(experiment: original.name, reproduce: command, planned: 0)
        set.original = try Files.absolute(self.recorded.path)
        set.sought = self.violation
        try SetReport(set).write(to: self.directory)
        var failures = 0
        printer.say(
            "shrinking \(self.violation) from \(original.size), for at most \(SpanText.print(budget))"
        )
        let smallest = try await self.recorded.untilViolation.shrunk(attempts: attempts) {
            proposal in
            var options = self.options
            options.argument = try proposal.write(to: self.directory.file("\(original.name).yaml"))
            defer { try? Files.remove(options.argument) }
            // A proposal may be invalid, as with a restore whose backup was removed.
            do { try await options.check() } catch let error
                where error is YAMLError || error is UnfitExperiment
            { return false }
            let child = ChildRun(options, number: set.runs.count + 1, in: self.directory)
            guard var sample = try await child.run(within: budget - clock.now) else {
                result.complete = false
                return nil
            }
            failures = sample.directory == nil ? failures + 1 : 0
            guard failures < SetRunner.failuresMax else {
                throw SetRunner.failure(of: "\(failures) runs in a row", sample, in: self.directory)
            }
            try sample.lookFor(self.recorded.symptom, inRun: child.path)
            let fails = sample.violations.contains(self.violation)
            let outcome =
                fails
                ? "still violated"
                : sample.verdict == .violated ? "another violation" : sample.verdict.rawValue
            printer.say(
                "  \(proposal.size): \(outcome) | at most \(SetRunner.text(ofTimeLeft: budget - clock.now)) left"
            )
            (sample.faults, sample.sentence) = ([], "\(sample.sentence) (\(proposal.size))")
            if fails {
                (result.file, result.run) = (try proposal.writeMovable(to: self.file), child.path)
                for index in set.runs.indices {
                    try set.runs[index].deleteFiles(in: self.directory)
                }
            } else {
                try child.deleteFiles()
                sample.directory = nil
            }
            set.runs.append(sample)
            try SetReport(set).write(to: self.directory)
            return fails
        }
        result.runs = set.runs.count
        result.sentence =
            "No smaller experiment had the violation \(self.violation) in \(Figures.quantity(result.runs, "run"))."
        if result.file != nil {
            result.schedule = smallest.steps.map(\.description)
            result.sentence =
                "The violation \(self.violation) appears with \(smallest.size), down from \(original.size)."
        }
        if !result.complete {
            result.sentence += " The search was interrupted or used up its --budget."
        }
        return result
    }
}
