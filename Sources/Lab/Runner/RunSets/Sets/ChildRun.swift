import Histories
import Runs
import Experiments
import Launchers
import Platform
import Reports
import Verdicts

/// One run of a set, in a `tern run` process of its own, whose memory and namespaces end with it.
struct ChildRun {
    let path: String
    /// Whether a hang, or a runtime error that makes the run fail, is a result whose files stay.
    var seeksSymptoms = false
    let options: RunPlan.Options
    private let relativePath: String

    init(_ options: RunPlan.Options, number: Int, in set: RunDirectory) {
        self.options = options
        self.relativePath =
            "runs/" + String(repeating: "0", count: max(0, 3 - "\(number)".count)) + "\(number)"
        self.path = set.file(self.relativePath)
    }

    private var log: String { "\(self.path).log" }

    /// Returns nil, and leaves no files, if the task is cancelled or `limit` nanoseconds pass first.
    ///
    /// A run without a verdict is inconclusive, and its sample has no directory.
    func run(within limit: Int64 = .max, meanwhile: () -> Void = {}) async throws -> RunSample? {
        guard limit > 0, !Task.isCancelled else { return nil }
        let clock = RunClock()
        let process = try await self.start()
        while process.exitStatus == nil, clock.now < limit,
            (try? await Task.sleep(for: .milliseconds(100))) != nil
        {
            meanwhile()
        }
        let isCutShort = process.exitStatus == nil && process.signal(Signals.terminate)
        let killer = Task {
            try await Task.sleep(for: .seconds(120))
            process.signal(9)
        }
        defer { killer.cancel() }
        let exit = await process.wait()
        let (directory, files) = (RunDirectory(existing: self.path), RunFiles(path: self.path))
        let isOverdue = isCutShort && self.seeksSymptoms && !Task.isCancelled
        // The history may show a violation from before the run failed or hung.
        if !Files.exists(directory.report), isOverdue || !isCutShort,
            let report = try? files.report(),
            report.status == .violated || isOverdue && report.status == .inconclusive
                || self.seeksSymptoms && !report.evaluation.analysis.runtimeErrors.isEmpty
        {
            try report.write(to: directory)
        }
        if Files.exists(directory.report) {
            var sample = try RunSample(files)
            sample.directory = self.relativePath
            if isOverdue, sample.verdict == .inconclusive {
                sample.sentence = "Inconclusive: The run did not finish in time, and was stopped."
                sample.isOverdue = true
            }
            try Files.remove(self.log)
            return sample
        }
        if isCutShort {
            if !isOverdue { try self.deleteFiles() }
            return nil
        }
        let message = try MemberLog.lastLines(50, of: self.log).first { $0.hasPrefix("tern: ") }?
            .dropFirst(6)
        return RunSample(failure: "\(message ?? "\(exit)")")
    }

    /// Runs it as one of the jobs, and counts a finding's symptom among its violations.
    func run(
        among jobs: Jobs,
        seeking symptom: String?,
        within limit: Int64,
        meanwhile: () -> Void = {}
    ) async throws -> RunSample? {
        guard var sample = try await self.run(within: limit, meanwhile: meanwhile) else {
            return nil
        }
        // Checking a long history again takes time.
        if symptom != nil || !jobs.isFixed {
            let evaluation =
                sample.directory == nil ? nil : try RunFiles(path: self.path).report().evaluation
            evaluation.map(jobs.note)
            sample.lookFor(symptom, in: evaluation)
        }
        // An interrupted replay would count as one without the violation.
        guard Task.isCancelled, sample.verdict == .inconclusive else { return sample }
        try self.deleteFiles()
        return nil
    }

    func deleteFiles() throws { try [self.path, self.log].forEach(Files.remove) }

    private func start() async throws -> ChildProcess {
        try Files.makeDirectories(Files.parent(of: self.path))
        let log = try Files.openForAppending(self.log)
        defer { Files.close(log) }
        let switches: KeyValuePairs = [
            "--keep": self.options.keepsData, "--yes": self.options.hasConsent,
            "--no-percentiles": self.options.dropsPercentiles,
        ]
        let more = ["--out", self.path] + switches.filter(\.value).map(\.key)
        var plan = ProcessPlan(
            try Executables.current(),
            self.options.arguments(seed: self.options.seed, adding: more)
        )
        plan.standardError = .descriptor(log)
        return try await ChildProcess.start(plan)
    }
}

extension RunSample {
    mutating func deleteFiles(in set: RunDirectory) throws {
        if let directory = self.directory { try Files.remove(set.file(directory)) }
        self.directory = nil
    }
}
