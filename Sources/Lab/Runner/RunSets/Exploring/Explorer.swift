import Timelines
import Histories
import LabEvents
import Runs
package import Experiments
import Basics
import ClusterCommands
import ClusterModel
import Clusters
import Faults
import Platform
package import Reports
import TerminalText
import Verdicts

/// Runs the experiments of consecutive seeds, and groups their violations by symptom.
package struct Explorer: Sendable {
    package struct Limits: Sendable {
        /// Nil for no end, from a random seed or that of the resumed search.
        package var seeds: ClosedRange<UInt64>?
        package var shard = SearchRecord.Shard.whole
        /// The time after which no run starts, and the time to shrink each finding, in nanoseconds.
        package var time: Int64?
        package var shrinkTime: Int64 = 0
        /// Nil to follow the machine.
        package var jobs: Int?
        package var replays = 0

        package init(seeds: ClosedRange<UInt64>?) { self.seeds = seeds }
    }

    private struct Result: Sendable {
        let seed: UInt64
        let child: ChildRun
        var sample: RunSample
        let symptoms: [Symptom]
        let hasCheckedIsolation: Bool
        /// Nil if the run left no history.
        let analysis: RunAnalysis?
    }

    /// The files of this many inconclusive runs are kept, and of this many runs of each finding.
    private static let keptRuns = (inconclusive: 10, violated: 3)

    package var directory: RunDirectory { self.folder.directory }
    private let folder: SearchFolder
    private let record: SearchRecord
    private let seeds: ClosedRange<UInt64>
    private let space: SearchSpace
    private let limits: Limits
    private let jobs: Jobs
    private let printer = ProgressPrinter()

    package init(_ space: SearchSpace, _ limits: Limits, out: String?, resumes: Bool = false) throws
    {
        self.space = space
        self.limits = limits
        self.jobs = Jobs(limits.jobs ?? (space.obstacleToJobs == nil ? nil : 1))
        self.folder = try SearchFolder(out: out, resumes: resumes)
        let first = self.folder.earlier?.search?.firstSeed ?? UInt64.random(in: 1...999_999) * 1_000
        self.seeds = limits.seeds ?? first ... .max
        var settings = try space.settingsByName()
        if self.seeds.upperBound < .max { settings["last seed"] = "\(self.seeds.upperBound)" }
        self.record = SearchRecord(
            settings: settings,
            firstSeed: self.seeds.lowerBound,
            shard: limits.shard
        )
        try self.folder.check(self.record)
    }

    /// Updates the reports as it goes; cancelling the task returns the results so far.
    package func run() async throws -> any SetResult {
        var set = self.folder.earlier ?? self.emptySet()
        Self.dropFailedRuns(from: &set)
        try set.report.write(to: self.directory)
        self.announce(after: set.runs.count)
        do { try await self.search(&set) } catch {
            _ = try? set.report.write(to: self.directory)
            throw error
        }
        try set.report.write(to: self.directory)
        try await self.reduceFindings(of: &set)
        if Task.isCancelled {
            let path = ShellWord.quoted(Screen.shortened(path: self.directory.path))
            self.printer.say("to continue, repeat your command with --resume --out \(path)")
        }
        return try set.report.write(to: self.directory)
    }

    /// The findings share the jobs.
    private func reduceFindings(of set: inout RunSet) async throws {
        defer { try? Files.remove(self.directory.file(FindingFolder.scratchName)) }
        let findings = set.findings ?? []
        let unfinished = findings.count { $0.isShrunk != true || $0.replays < self.limits.replays }
        let share = max(1, self.jobs.count / max(1, unfinished))
        var indices = findings.indices.makeIterator()
        try await self.jobs.perform {
            indices.next()
        } work: { index -> Swift.Result<SearchFinding, any Error> in
            do {
                let folder = FindingFolder(findings[index], in: self.directory)
                return .success(
                    try await folder.reduce(
                        programs: self.space.programs,
                        within: self.limits.shrinkTime,
                        replays: self.limits.replays,
                        jobs: share,
                        self.printer
                    )
                )
            } catch { return .failure(error) }
        } finish: { index, result in
            do { set.findings?[index] = try result.get() } catch {
                set.notes.append("\(findings[index].directory) could not be shrunk: \(error)")
            }
            try set.report.write(to: self.directory)
            return true
        }
        // After an interruption, the rest still get their final number of runs.
        for index in indices { try? FindingFolder(findings[index], in: self.directory).describe() }
    }

    /// A resumed search tries the seeds again that gave no verdict, as after a repair of the machine.
    private static func dropFailedRuns(from set: inout RunSet) {
        func hasFailed(_ run: RunSample) -> Bool { run.failure != nil && run.isOverdue != true }
        let failed = set.runs.filter(hasFailed)
        guard let reason = failed.first?.failure else { return }
        set.runs.removeAll(where: hasFailed)
        set.notes.append(
            "The resumed search repeats \(Figures.quantity(failed.count, "run")) that had failed, the first with: \(reason)"
        )
    }

    private func emptySet() -> RunSet {
        var set = RunSet(
            experiment: "explore",
            reproduce: self.command(until: self.seeds.lowerBound),
            planned: 1
        )
        set.findings = []
        set.search = self.record
        set.faultKinds = self.space.faultKinds.map(\.rawValue)
        set.excludedKinds = self.space.excludedKinds.map(\.rawValue)
        set.unrequestedKinds = self.space.unrequestedKinds.map(\.rawValue)
        set.hasClusterFile = self.space.cluster != nil
        set.environment = self.space.environment
        set.caveats = self.space.promises.map {
            $0.isolation == nil ? [.uncheckedFailover] : [.uncheckedIsolation, .uncheckedFailover]
        }
        set.notes = self.space.notes
        return set
    }

    private func announce(after finishedRuns: Int) {
        let first = self.seeds.lowerBound + UInt64(self.limits.shard.number - 1)
        self.printer.say(
            "search \(self.directory.id) on \(self.space.storeName): first seed \(first), \(self.jobs.isFixed ? "" : "up to ")\(self.jobs.limit) at a time"
        )
        if self.space.substitutesStore {
            self.printer.say("note: \(Caveat.substituteStore.sentence)")
        }
        if self.limits.jobs == nil, let reason = self.space.obstacleToJobs {
            self.printer.say("the runs take turns, because \(reason); --jobs overrides that")
        }
        if self.folder.earlier != nil {
            self.printer.say("resuming after \(Figures.quantity(finishedRuns, "run"))")
        }
        let (time, replays) = (self.limits.shrinkTime, self.limits.replays)
        let work = [
            time > 0 ? "\(SpanText.print(time)) of shrinking" : nil,
            replays > 0 ? Figures.quantity(replays, "replay") : nil,
        ].compactMap(\.self)
        if !work.isEmpty {
            self.printer.say("each finding then takes up to \(work.joined(separator: " and "))")
        }
    }

    private func search(_ set: inout RunSet) async throws {
        let (clock, earlierTime) = (RunClock(), set.search?.elapsed ?? 0)
        var queue = SeedQueue(self.seeds, of: self.limits.shard, continuing: set)
        var (failures, pace, memory) = (0, ReportPace(), SearchMemory())
        func take() -> (seed: UInt64, number: Int)? {
            let next = queue.take(hasTime: earlierTime + clock.now < self.limits.time ?? .max)
            (set.planned, set.reproduce) = (queue.planned, self.command(until: queue.lastSeed))
            return next
        }
        // One seed is planned ahead, so that the search is unfinished wherever it is cut off.
        var ahead = take()
        try await self.jobs.perform {
            let run = failures < SetRunner.failuresMax ? ahead.take() ?? take() : nil
            return run.map { (seed: $0.seed, number: $0.number, memory: memory) }
        } work: { run in
            try await self.run(seed: run.seed, number: run.number, memory: run.memory)
        } finish: { _, result in
            guard let result else { return true }
            if let analysis = result.analysis, self.space.learns {
                let logs = RunLogs(of: RunFiles(path: result.child.path), history: analysis.history)
                memory.learn(from: analysis, logs: logs.timedLines(last: SearchMemory.linesMax))
            }
            let (time, findings) = (earlierTime + clock.now, set.findings?.count)
            try self.add(result, to: &set, at: time)
            set.search?.elapsed = time
            if failures < SetRunner.failuresMax {
                failures = result.sample.experiment.isEmpty ? failures + 1 : 0
                if failures == SetRunner.failuresMax {
                    set.notes.append("The search ended after \(failures) runs in a row had failed.")
                }
            }
            ahead = ahead ?? take()
            try pace.write(set, to: self.directory, isUrgent: set.findings?.count != findings)
            let confirmed = set.findings?.count { $0.isUnconfirmed != true }
            self.printProgress(result, findings: confirmed ?? 0, at: time)
            if failures == SetRunner.failuresMax, set.findings?.isEmpty == true {
                throw SetRunner.failure(
                    of: "\(failures) runs in a row",
                    result.sample,
                    in: self.directory
                )
            }
            return true
        }
    }

    private func printProgress(_ result: Result, findings: Int, at time: Int64) {
        let symptom = result.symptoms.first.map { ($0.issue == nil ? "" : "like ") + $0.name }
        let left =
            self.limits.time.map { " | \(SetProgress.text(ofTimeLeft: $0 - time)) left" } ?? ""
        self.printer.say(
            "seed \(result.seed): \(symptom ?? result.sample.verdict.rawValue) | \(Figures.quantity(findings, "finding"))\(left)"
        )
    }

    /// A time limit is replaced by the last seed that was reached.
    private func command(until reached: UInt64) -> String {
        let last = self.limits.time == nil ? self.seeds.upperBound : reached
        var words = ["--seeds", "\(self.seeds.lowerBound)..\(last)"]
        if self.limits.shard != .whole { words += ["--shard", "\(self.limits.shard)"] }
        return self.space.command(adding: words)
    }

    /// Nil if the task is cancelled before the run has shown anything, so that a resumed search repeats the seed.
    private func run(seed: UInt64, number: Int, memory: SearchMemory) async throws -> Result? {
        try Files.makeDirectories(self.directory.file("experiments"))
        let file = try self.space.writeExperiment(
            seed: seed,
            to: self.directory.file("experiments/seed-\(seed).yaml"),
            memory: memory
        )
        var child = ChildRun(RunPlan.Options(argument: file), number: number, in: self.directory)
        child.seeksSymptoms = true
        // An earlier attempt may have been killed during this run.
        try child.deleteFiles()
        let limit = try child.options.hangLimit()
        let finished = try await child.run(within: limit)
        guard finished != nil || !Task.isCancelled else { return nil }
        var sample =
            finished
            ?? RunSample(
                failure: "it took more than \(SpanText.print(limit))"
            )
        (sample.number, sample.seed) = (number, seed)
        if finished == nil { sample.isOverdue = true }
        if sample.directory == nil { sample.sentence += " (seed \(seed))" }
        try FindingFolder.deleteData(ofRun: child.path)
        let evaluation =
            sample.directory == nil ? nil : try? RunFiles(path: child.path).report().evaluation
        evaluation.map(self.jobs.note)
        if let evaluation { Self.setAsideSharedEvidence(of: evaluation, in: &sample) }
        let coverage = evaluation.map { DigestComparison(of: $0.analysis.history).coverage }
        if coverage?.isEmpty == false { sample.comparedMembers = coverage }
        let symptoms = Symptom.all(in: evaluation, sample).filter { !$0.mayFollow }
        if Task.isCancelled, symptoms.isEmpty, sample.verdict == .inconclusive {
            try child.deleteFiles()
            return nil
        }
        if symptoms.isEmpty, sample.verdict != .holds, evaluation?.analysis.damageByDesign != nil {
            sample.isDamagedByDesign = true
        }
        let isolation = evaluation?.results.first {
            $0.name == .isolation && $0.status != .inconclusive
        }
        return Result(
            seed: seed,
            child: child,
            sample: sample,
            symptoms: symptoms,
            hasCheckedIsolation: isolation != nil,
            analysis: evaluation?.analysis
        )
    }

    /// A search needs a required text or a second holder in only one run, so the others are judged without them.
    private static func setAsideSharedEvidence(
        of evaluation: RunEvaluation,
        in sample: inout RunSample
    ) {
        let history = evaluation.analysis.history
        guard let recorded = Expectations.recorded(in: history)?.expectations else { return }
        var expectations = recorded
        if !recorded.requiredLogs.isEmpty {
            let unlogged = history.unlogged(among: recorded.requiredLogs)
            sample.unloggedTexts = unlogged.map(\.text)
            if !unlogged.isEmpty { expectations.requiredLogs = [] }
        }
        if recorded.exclusive {
            let check = evaluation.analysis.exclusivity
            if check.lacksOnlySecondHolder { expectations.exclusive = false }
            if check.lacksOnlySecondHolder || check.hasSecondHolder {
                sample.hasSecondHolder = check.hasSecondHolder
            }
        }
        guard sample.verdict == .inconclusive, sample.isOverdue != true, expectations != recorded
        else { return }
        let lenient = RunEvaluation(of: history, against: expectations)
        (sample.verdict, sample.sentence) = (lenient.status, lenient.sentence)
    }

    private func add(_ result: Result, to set: inout RunSet, at time: Int64) throws {
        set.countFaults(of: result.sample)
        set.count(skipped: result.analysis?.skipReasons ?? [])
        if result.hasCheckedIsolation { set.caveats?.removeAll { $0.kind == .uncheckedIsolation } }
        var (sample, findings) = (result.sample, set.findings ?? [])
        (sample.faults, sample.samples, sample.remarks) = ([], nil, nil)
        var isKept =
            sample.verdict == .inconclusive && result.symptoms.isEmpty
            && !set.keepsInconclusiveRuns(Self.keptRuns.inconclusive)
        if sample.verdict == .violated, result.symptoms.isEmpty, sample.isDamagedByDesign != true {
            isKept = true
        }
        for symptom in result.symptoms {
            let index = findings.firstIndex { $0.symptom == symptom.name } ?? findings.count
            if index == findings.count {
                var finding = SearchFinding(
                    symptom: symptom.name,
                    sentence: symptom.sentence,
                    foundAfter: time,
                    directory: Symptom.folder(for: symptom.name, number: index + 1)
                )
                (finding.issue, finding.issueTitle) = (symptom.issue?.number, symptom.issue?.title)
                findings.append(finding)
            }
            // Another kind of violation under one label may be another bug.
            let isNewKind = !findings[index].kinds.contains(symptom.kind)
            if isNewKind { findings[index].kinds.append(symptom.kind) }
            findings[index].add(
                seed: result.seed,
                wasOverloaded: result.analysis?.wasLabLate ?? true
            )
            if findings[index].seeds.count == 1 {
                findings[index].size = try? RecordedRun(named: result.child.path).experiment
                    .sizeRank
                do {
                    try FindingFolder(findings[index], in: self.directory).fill(
                        from: result.child.path
                    )
                } catch { set.notes.append("\(findings[index].directory) is incomplete: \(error)") }
            }
            isKept = isKept || isNewKind || findings[index].seeds.count <= Self.keptRuns.violated
        }
        if !isKept {
            try result.child.deleteFiles()
            sample.directory = nil
        }
        set.findings = findings
        set.runs.append(sample)
    }
}
