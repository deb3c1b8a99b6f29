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

    private struct Attempt: Sendable {
        let proposal: Experiment
        let number: Int
        let child: ChildRun
        /// In nanoseconds.
        let limit: Int64
    }

    private struct Progress {
        let clock = RunClock()
        let budget: Int64
        var set: RunSet
        var result: Result
        var attempts = 0
        /// The runs in a row that ended without a verdict.
        var failures = 0

        var timeLeft: Int64 { self.budget - self.clock.now }
    }

    /// The start of its progress lines, which tells them from those of other findings.
    var label = ""
    private let printer = ProgressPrinter()
    private let recorded: RecordedRun
    private let violation: String
    private let options: RunPlan.Options
    private let directory: RunDirectory
    private let file: String
    private let jobs: Jobs

    /// Without `file`, the small experiment is written to the directory of the search.
    package init(
        _ recorded: RecordedRun,
        file: String?,
        launcher: Launcher?,
        jobs: Int?,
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
        self.jobs = try options.jobs(jobs)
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
        let original = self.recorded.experiment
        let command = "tern shrink \(ShellWord.quoted(self.recorded.path))"
        var set = RunSet(experiment: original.name, reproduce: command, planned: 0)
        set.original = try Files.absolute(self.recorded.path)
        set.sought = self.violation
        try SetReport(set).write(to: self.directory)
        self.printer.say(
            "shrinking \(self.violation) from \(original.size), for at most \(SpanText.print(budget))"
        )
        var progress = Progress(budget: budget, set: set, result: Result(violation: self.violation))
        let smallest = try await self.recorded.untilViolation.shrunk(attempts: attempts) { next in
            try await self.failingProposal(among: next, &progress)
        }
        var result = progress.result
        result.runs = progress.set.runs.count
        result.sentence =
            "No smaller experiment had the violation \(self.violation) in \(Figures.quantity(result.runs, "run"))."
        if result.file != nil {
            result.schedule = smallest.steps.map(\.description)
            let gain =
                smallest.size == original.size ? "and shorter faults" : "down from \(original.size)"
            result.sentence =
                "The violation \(self.violation) appears with \(smallest.size), \(gain)."
        }
        if !result.complete {
            result.sentence += " The search was interrupted or used up its --budget."
        }
        return result
    }

    /// Runs proposals side by side, and returns the most promising one that has the violation.
    private func failingProposal(
        among next: () -> Experiment?,
        _ progress: inout Progress
    ) async throws -> Experiment? {
        var best: Attempt?
        var running: Set<Int> = []
        try await self.jobs.perform { () -> Attempt? in
            while best == nil, progress.result.complete, let proposal = next() {
                guard let attempt = try await self.prepare(proposal, &progress) else { continue }
                running.insert(attempt.number)
                return attempt
            }
            return nil
        } work: { attempt in
            defer { try? Files.remove(Files.parent(of: attempt.child.options.argument)) }
            return try await attempt.child.run(
                among: self.jobs,
                seeking: self.recorded.symptom,
                within: attempt.limit
            )
        } finish: { attempt, sample in
            running.remove(attempt.number)
            if let sample {
                let isBest =
                    sample.violations.contains(self.violation)
                    && attempt.number < best?.number ?? .max
                if isBest { best = attempt }
                try self.record(sample, of: attempt, isBest: isBest, &progress)
            } else if progress.timeLeft <= 0 {
                progress.result.complete = false
            }
            guard let best else { return true }
            return running.contains { $0 < best.number }
        }
        if Task.isCancelled { progress.result.complete = false }
        return best?.proposal
    }

    /// Nil for an invalid proposal, as with a restore whose backup was removed.
    private func prepare(
        _ proposal: Experiment,
        _ progress: inout Progress
    ) async throws -> Attempt? {
        let number = progress.attempts + 1
        // A run is named after its file.
        let folder = self.directory.file("proposal-\(number)")
        try Files.makeDirectories(folder)
        var options = self.options
        options.argument = try proposal.write(to: "\(folder)/\(proposal.name).yaml")
        do { try await options.check() } catch let error
            where error is YAMLError || error is UnfitExperiment
        {
            try Files.remove(folder)
            return nil
        }
        progress.attempts = number
        let child = ChildRun(options, number: number, in: self.directory)
        return Attempt(proposal: proposal, number: number, child: child, limit: progress.timeLeft)
    }

    /// Only the files of the best run so far are kept.
    private func record(
        _ sample: RunSample,
        of attempt: Attempt,
        isBest: Bool,
        _ progress: inout Progress
    ) throws {
        progress.failures = sample.directory == nil ? progress.failures + 1 : 0
        guard progress.failures < SetRunner.failuresMax else {
            throw SetRunner.failure(
                of: "\(progress.failures) runs in a row",
                sample,
                in: self.directory
            )
        }
        let size = attempt.proposal.size
        var outcome = sample.verdict == .violated ? "another violation" : sample.verdict.rawValue
        if sample.violations.contains(self.violation) { outcome = "still violated" }
        self.printer.say(
            "  \(self.label)\(size): \(outcome) | at most \(SetProgress.text(ofTimeLeft: progress.timeLeft)) left"
        )
        var sample = sample
        (sample.faults, sample.sentence) = ([], "\(sample.sentence) (\(size))")
        sample.number = attempt.number
        if isBest {
            progress.result.file = try attempt.proposal.writeMovable(to: self.file)
            progress.result.run = attempt.child.path
            for index in progress.set.runs.indices {
                try progress.set.runs[index].deleteFiles(in: self.directory)
            }
        } else {
            try attempt.child.deleteFiles()
            sample.directory = nil
        }
        progress.set.runs.append(sample)
        try SetReport(progress.set).write(to: self.directory)
    }
}
