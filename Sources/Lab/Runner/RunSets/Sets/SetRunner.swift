import Histories
import Runs
package import Experiments
import ClusterCommands
import ClusterModel
import Clusters
import Platform
package import Reports
import Supervision
import TerminalText
import Verdicts

/// Runs the variants of an experiment in turn, for several rounds.
package struct SetRunner: Sendable {
    package static let runsMax = 10_000
    private static let variantsMax = 32
    /// The number of consecutive runs without a verdict that ends a set.
    static let failuresMax = 3
    /// A soak test keeps the files of this many inconclusive runs, and the times of this many runs.
    private static let soakLimits = (directories: 3, samples: 200)

    private struct Variant {
        var settings: [String] = []
        var options: RunPlan.Options
    }

    package let directory: RunDirectory
    private let variants: [Variant]
    private let start: RunSet
    /// The duration of one run's load, in nanoseconds; nil if it depends on the cluster.
    private let duration: Int64?
    private let jobs: Jobs
    private var isSoak = false
    /// Whether ternd runs because this machine has no etcd.
    private var substitutesStore = false
    /// The store of the run that is replayed.
    private var originalStore: String?
    /// The symptom of the finding that is replayed.
    private var symptom: String?

    /// Checks every variant, and makes the set's directory.
    ///
    /// Without `rounds`, a soak test has as many as possible, and any other set has one.
    package init(
        _ options: RunPlan.Options,
        rounds: Int?,
        variations: [Variation],
        untilViolation: Bool,
        jobs: Int?
    ) async throws {
        let experiment = try options.experiment()
        let seed = options.seed(for: experiment)
        var base = options
        (base.seed, base.dropsPercentiles) = (seed, true)
        var variants = try Self.variants(of: base, variations)
        let rounds = rounds ?? (untilViolation ? Self.runsMax / variants.count : 1)
        try Self.check(rounds: rounds, variants: variants.count)
        for (index, variant) in variants.enumerated() {
            guard let installed = try await variant.options.check() else {
                var options = variant.options
                _ = try options.experimentAndCluster()
                if options.substitutesStore { self.substitutesStore = true }
                continue
            }
            guard variant.options.flags.isEmpty else {
                throw UnfitExperiment(
                    description:
                        "the flags of the installed cluster \(installed.name) cannot be set or varied"
                )
            }
            guard experiment.disturbance != .none else { continue }
            // The runs have no terminal to ask at.
            try Consent(isGiven: options.hasConsent).require(
                "Inject the faults of \(experiment.name) in \(Figures.quantity(rounds, "run"))",
                on: installed
            )
            variants[index].options.hasConsent = true
        }
        // The command refuses --jobs for a set that compares times.
        self.jobs = untilViolation && variations.isEmpty ? try options.jobs(jobs) : Jobs(1)
        let more =
            ["--repeat", "\(rounds)"] + variations.flatMap { ["--vary", "\($0)"] }
            + (untilViolation ? ["--until-violation"] : [])
            + (jobs.map { ["--jobs", "\($0)"] } ?? [])
        var set = RunSet(
            experiment: experiment.name,
            reproduce: options.command(seed: seed, adding: more),
            planned: rounds * variants.count
        )
        set.limits = experiment.expectations.percentiles
        self.directory = try RunDirectory.create(told: options.directory, name: experiment.name)
        self.variants = variants
        self.start = set
        self.duration = Self.fixedDuration(of: experiment)
        self.isSoak = untilViolation
    }

    /// Repeats a recorded run with its seed; `options` are the run's, with the user's changes.
    package init(
        replaying recorded: RecordedRun,
        _ options: RunPlan.Options,
        rounds: Int,
        jobs: Int?
    ) async throws {
        try Self.check(rounds: rounds, variants: 1)
        try await options.check()
        self.jobs = try options.jobs(rounds == 1 ? 1 : jobs)
        let experiment = recorded.experiment
        let words =
            ["tern", "replay", recorded.path, "--repeat", "\(rounds)"]
            + options.arguments(seed: nil).dropFirst(2)
        var set = RunSet(
            experiment: experiment.name,
            reproduce: words.map(ShellWord.quoted).joined(separator: " "),
            planned: rounds
        )
        set.original = try Files.absolute(recorded.path)
        set.sought = recorded.violation
        self.directory = try RunDirectory.create(
            told: options.directory,
            name: "\(experiment.name)-replay"
        )
        var options = options
        options.argument = try experiment.write(to: self.directory.file("\(experiment.name).yaml"))
        self.variants = [Variant(options: options)]
        self.start = set
        self.duration = Self.fixedDuration(of: experiment)
        self.originalStore = recorded.store
        self.symptom = recorded.symptom
    }

    private static func fixedDuration(of experiment: Experiment) -> Int64? {
        if experiment.extendsLoad || experiment.disturbance == .assessment { return nil }
        return experiment.duration
    }

    private static func check(rounds: Int, variants: Int) throws {
        guard rounds < 1 || rounds > Self.runsMax / variants else { return }
        throw UnfitExperiment(
            description: "--repeat must be from 1 to \(Self.runsMax / variants), not \(rounds)"
        )
    }

    private static func variants(
        of options: RunPlan.Options,
        _ variations: [Variation]
    ) throws -> [Variant] {
        var taken = Set(options.flags.map { "flags.\($0.name)" })
        taken.formUnion(options.settings.map { "settings.\($0.name)" })
        if options.store != nil { taken.insert("store") }
        if options.endpointCheck != nil { taken.insert("endpoint-check") }
        if options.cluster != nil { taken.insert("cluster") }
        return try variations.reduce([Variant(options: options)]) { variants, variation in
            guard taken.insert(variation.key).inserted else {
                throw UnfitExperiment(
                    description: "\(variation.key) is set twice; give all its values in one --vary"
                )
            }
            guard variants.count * variation.values.count <= Self.variantsMax else {
                throw UnfitExperiment(
                    description:
                        "a set has at most \(Self.variantsMax) variants; give --vary fewer values"
                )
            }
            return try variants.flatMap { variant in
                try variation.values.map { value in
                    var variant = variant
                    variant.settings.append(variation.label(value))
                    try variation.apply(value, to: &variant.options)
                    return variant
                }
            }
        }
    }

    /// Runs the set, and updates its reports as it goes.
    ///
    /// Cancelling the task returns the finished runs.
    package func run() async throws -> SetReport {
        var set = self.start
        let jobs = min(self.jobs.limit, set.planned)
        let progress = SetProgress(
            planned: set.planned,
            jobs: min(self.jobs.count, set.planned),
            load: self.duration,
            mayEndEarly: self.isSoak
        )
        defer { progress.clear() }
        progress.announce(self.directory.id, jobsMax: jobs)
        if self.substitutesStore { progress.note(Caveat.substituteStore.sentence) }
        if jobs > 1 {
            set.notes.append(
                "Up to \(jobs) runs shared the machine, which lengthens their times; --jobs 1 avoids that."
            )
        }
        try SetReport(set).write(to: self.directory)
        do { try await self.run(&set, progress) } catch {
            _ = try? SetReport(set).write(to: self.directory)
            throw error
        }
        return try SetReport(set).write(to: self.directory)
    }

    private func run(_ set: inout RunSet, _ progress: SetProgress) async throws {
        var indices = (0..<set.planned).makeIterator()
        var (failures, isOver, pace) = (0, false, ReportPace())
        try await self.jobs.perform {
            indices.next()
        } work: { index in
            let child = self.child(ofRun: index)
            let limit = child.seeksSymptoms ? try child.options.hangLimit() : .max
            return try await child.run(among: self.jobs, seeking: self.symptom, within: limit) {
                progress.redraw(self.jobs.limit > 1 ? nil : self.title(ofRun: index))
            }
        } finish: { index, sample in
            guard var sample else { return false }
            sample.variant = self.variant(ofRun: index).settings
            if index != set.runs.count { sample.number = index + 1 }
            failures = sample.directory == nil ? failures + 1 : 0
            try self.add(sample, of: self.child(ofRun: index), to: &set)
            isOver = isOver || self.isSoak && sample.verdict == .violated
            if isOver { set.planned = set.runs.count }
            try pace.write(set, to: self.directory, isUrgent: !self.isSoak)
            // A variant that cannot start is a mistake in the request.
            if !isOver, failures >= (index < self.variants.count ? 1 : Self.failuresMax) {
                throw Self.failure(of: self.title(ofRun: index), sample, in: self.directory)
            }
            progress.finish(
                self.title(ofRun: index),
                sample.verdict,
                isLast: set.runs.count == set.planned
            )
            return !isOver
        }
    }

    private func title(ofRun index: Int) -> String {
        let words = ["run \(index + 1)/\(self.start.planned)"] + self.variant(ofRun: index).settings
        return words.joined(separator: " ")
    }

    private func child(ofRun index: Int) -> ChildRun {
        var child = ChildRun(
            self.variant(ofRun: index).options,
            number: index + 1,
            in: self.directory
        )
        child.seeksSymptoms = self.symptom != nil
        return child
    }

    /// All variants of a round have one seed, and each round starts with the next variant.
    private func variant(ofRun index: Int) -> Variant {
        let round = index / self.variants.count
        var variant = self.variants[(index + round) % self.variants.count]
        variant.options.seed = variant.options.seed.map { $0 &+ UInt64(round) }
        return variant
    }

    private func add(_ sample: RunSample, of child: ChildRun, to set: inout RunSet) throws {
        func note(_ sentence: String) {
            if !set.notes.contains(sentence) { set.notes.append(sentence) }
        }
        set.runs.append(sample)
        if let store = self.originalStore, !sample.store.isEmpty, sample.storeName != store {
            note("The original run used \(store), and the replay \(sample.storeName).")
        }
        guard self.isSoak else { return }
        let isSurplus =
            sample.verdict == .inconclusive
            && set.keepsInconclusiveRuns(Self.soakLimits.directories + 1)
        if sample.verdict == .holds || isSurplus {
            try child.deleteFiles()
            set.runs[set.runs.count - 1].directory = nil
        }
        if set.limits.isEmpty, set.runs.count > Self.soakLimits.samples {
            set.runs[set.runs.count - Self.soakLimits.samples - 1].faults = []
            set.runs[set.runs.count - Self.soakLimits.samples - 1].samples = nil
            set.runs[set.runs.count - Self.soakLimits.samples - 1].serviceSamples = nil
            note("The times are those of the last \(Self.soakLimits.samples) runs.")
        }
    }

    /// The error that ends a set after a run without a verdict.
    static func failure(
        of title: String,
        _ sample: RunSample,
        in directory: RunDirectory
    ) -> ControlError {
        let reason = sample.failure ?? sample.sentence
        return ControlError(
            "\(title) failed: \(reason)\nthe results so far are in \(Screen.shortened(path: directory.path))"
        )
    }
}
