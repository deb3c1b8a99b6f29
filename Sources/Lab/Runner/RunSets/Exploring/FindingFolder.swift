import Runs
import Experiments
import Launchers
import Basics
import TerminalText
import Workloads
import Histories
import ClusterModel
import ClusterCommands
import Faults
import Foundation
import Platform
import Reports
import Supervision
import YAMLFiles

/// The files of a finding that a bug report needs, without data, keys, passwords or the values of variables.
struct FindingFolder {
    /// The folder of a search that holds the runs of shrinking and replays.
    static let scratchName = "shrinking"
    private static let symptomFile = "symptom.txt"

    private var finding: SearchFinding
    private let folder: RunDirectory
    private let scratch: RunDirectory

    init(_ finding: SearchFinding, in search: RunDirectory) {
        self.finding = finding
        self.folder = RunDirectory(existing: search.file(finding.directory))
        self.scratch = RunDirectory(
            existing: search.file("\(Self.scratchName)/\(finding.directory)")
        )
    }

    /// The symptom of a finding's folder; nil for any other directory.
    static func symptom(in folder: String) throws -> String? {
        let path = "\(folder)/\(Self.symptomFile)"
        guard Files.isFile(path) else { return nil }
        return String(
            try Files.readText(path, bytesMax: Files.smallFileBytesMax).prefix { !$0.isNewline }
        )
    }

    static func deleteData(ofRun path: String) throws {
        let run = ClusterDirectory(path: path)
        try [run.dataPath, run.secretsPath].forEach(Files.remove)
    }

    /// Replaces its contents with those of a run.
    func fill(from run: String) throws {
        try Files.makeDirectories(self.folder.path)
        try Files.writeAtomically(
            "\(self.finding.symptom)\n".utf8,
            to: self.folder.file(Self.symptomFile)
        )
        // The members may have logged keys of the user's snapshot.
        let logs = try ClusterDirectory(path: run).cluster()?.hasPrivateData == true ? [] : ["logs"]
        for name in ["history.jsonl", "verdict.json", "report.html"] + logs {
            try Files.remove(self.folder.file(name))
            try FileManager.default.copyItem(
                atPath: "\(run)/\(name)",
                toPath: self.folder.file(name)
            )
        }
        try Files.writeAtomically(
            SharedYAML.text(of: Files.readText("\(run)/\(RunFiles.experiment)")).utf8,
            to: self.folder.experiment
        )
        _ = try RecordedRun(named: run).experiment.writeShared(
            to: self.folder.file("experiment.yaml")
        )
        try self.describe()
    }

    /// Shrinks its experiment, and counts the replays that have the symptom.
    ///
    /// `programs` are those of the search, whose variables have values.
    func reduce(
        programs: [Program],
        within time: Int64,
        replays: Int,
        jobs: Int,
        _ printer: ProgressPrinter
    ) async throws -> SearchFinding {
        var reduced = self
        defer { try? [self.scratch.path, self.inputPath].forEach(Files.remove) }
        // A search that was killed has left its own.
        try Files.remove(self.scratch.path)
        // Each try of a hang would take minutes.
        if time > 0, !Task.isCancelled, !self.finding.isHang, self.finding.isShrunk != true {
            var shrinker = try await RunShrinker(
                RecordedRun(named: self.folder.path, findingFile: self.writeInput(with: programs)),
                file: nil,
                launcher: nil,
                jobs: jobs,
                directory: self.scratch.path
            )
            shrinker.label = "\(self.finding.symptom.prefix(20)), "
            if let run = try await shrinker.run(budget: time, attempts: 1).run {
                let small = try RecordedRun(named: run).experiment
                reduced.finding.shrunkTo = small.size
                reduced.finding.size = small.sizeRank
                (reduced.finding.replays, reduced.finding.reproduced) = (0, 0)
                let original = self.folder.file("original.yaml")
                if !Files.exists(original) {
                    try LocalFiles().move(self.folder.file("experiment.yaml"), to: original)
                }
                _ = try small.writeShared(to: self.folder.file("experiment.yaml"))
            }
            reduced.finding.isShrunk = !Task.isCancelled
        }
        if reduced.finding.replays < replays {
            try await reduced.replay(
                self.writeInput(with: programs),
                upTo: replays,
                among: Jobs(jobs),
                printer
            )
        }
        try reduced.describe()
        return reduced.finding
    }

    private var inputPath: String { "\(self.scratch.path).input" }

    /// Writes a copy of its experiment with the values of the variables, and returns the path.
    private func writeInput(with programs: [Program]) throws -> String {
        var experiment = try Experiment.load(self.folder.file("experiment.yaml"))
        experiment.restoreVariables(from: programs)
        try Files.makeDirectories(self.inputPath)
        return try experiment.write(to: "\(self.inputPath)/experiment.yaml")
    }

    private mutating func replay(
        _ file: String,
        upTo count: Int,
        among jobs: Jobs,
        _ printer: ProgressPrinter
    ) async throws {
        try Files.remove(self.scratch.path)
        let options = RunPlan.Options(argument: file)
        let (symptom, limit) = (self.finding.symptom, try options.hangLimit())
        var numbers = (self.finding.replays..<count).makeIterator()
        try await jobs.perform { [scratch = self.scratch] () -> ChildRun? in
            var child = numbers.next().map { ChildRun(options, number: $0 + 1, in: scratch) }
            child?.seeksSymptoms = true
            return child
        } work: { child in
            try await child.run(among: jobs, seeking: symptom, within: limit)
        } finish: { child, sample in
            guard let sample else { return false }
            // A replay that could not start says nothing about the symptom.
            if let failure = sample.failure {
                printer.say("\(symptom): a replay failed, and is not counted: \(failure)")
                return true
            }
            let hasSymptom = sample.violations.contains(symptom)
            self.finding.addReplay(hasSymptom: hasSymptom)
            if hasSymptom, self.finding.reproduced == 1 { try self.fill(from: child.path) }
            try child.deleteFiles()
            printer.say(
                "\(symptom): reproduced in \(self.finding.reproduced) of \(Figures.quantity(self.finding.replays, "replay"))"
            )
            return true
        }
    }

    func describe() throws {
        func block(_ lines: [String]) -> String {
            lines.flatMap { $0.split(whereSeparator: \.isNewline) }.map { "    \($0)" }.joined(
                separator: "\n"
            )
        }
        let report = try RunFiles(path: self.folder.path).report()
        let recorded = try RecordedRun(named: self.folder.path)
        let flags = RunDetails.words(of: report.details.flags)
        let actions = recorded.experiment.workload.resolvedWeights.filter { $0.weight > 0 }
        let weights = actions.map { "\($0.action) \($0.weight)" }.joined(separator: ", ")
        let load = recorded.experiment.own == nil ? "the weights \(weights)" : "your own workload"
        let clients = "\(Figures.quantity(recorded.experiment.clients, "client")) with \(load)"
        let experiment = String(
            decoding: try Files.read(self.folder.file("experiment.yaml")),
            as: UTF8.self
        )
        let symptom = Symptom.all(in: report.evaluation).first {
            $0.name == self.finding.symptom
        }
        let knowsReleases = report.history.hasEtcdAPI
        var stores: [String] = []
        for store in report.history.stores() where knowsReleases {
            let name =
                "\(store.kind?.has(.etcdRelease) == true ? "etcd" : "ternd as etcd") \(store.version)"
            if !stores.contains(name) { stores.append(name) }
        }
        let label =
            self.finding.issue.map {
                "The symptom resembles https://github.com/etcd-io/etcd/issues/\($0); the cause may differ."
            } ?? "It has no label. Tern's docs/lab/known-bugs.md also lists bugs that get none."
        let variables = recorded.experiment.inheritedVariables.distinct
        let parts: [String?] = [
            "# \(stores.count > 1 ? stores.joined(separator: " and ") : recorded.store): \(self.finding.title)",
            block(
                symptom.map { [$0.sentence, $0.detail] } ?? [self.finding.sentence]
            ),
            knowsReleases ? label : nil,
            "## Configuration",
            block(
                [
                    "\(Figures.quantity(report.history.members.count, "member")), security: \(report.details.security)",
                    recorded.experiment.hasWorkload ? clients : "no workload",
                ] + recorded.experiment.programs.map { "program: \($0.text)" } + flags
            ),
            "## Faults",
            block(
                recorded.experiment.steps.isEmpty
                    ? ["none"] : recorded.experiment.steps.map(\.description)
            ),
            "## Reproduction",
            variables.isEmpty
                ? nil
                : "First set \(variables.joined(separator: ", ")), or write their values into `experiment.yaml`.",
            "With \(Release.text):",
            block([
                "\(recorded.experiment.store == .etcd ? "TERN_ETCD=/path/to/etcd " : "")tern replay . --repeat 5"
            ]),
            experiment.contains(/(?m)^cluster: .*\//)
                ? "The cluster file is not in this folder. Elsewhere, put the path of a copy into `experiment.yaml`."
                : nil,
            recorded.experiment.own == nil
                ? nil
                : "Nor are the generator and the checker; `workload.directory` leads to them.",
            experiment.contains("--binary ")
                ? "Elsewhere, also change the paths after `--binary` in `experiment.yaml`." : nil,
            self.finding.shrunkTo == nil
                ? nil
                : "`original.yaml` is the experiment before shrinking, which may fail more often.",
            self.finding.counts,
            self.finding.isUnconfirmed == true
                ? "This is no finding yet: the machine was overloaded, and no replay has confirmed the hang."
                : nil,
            "`report.html` shows the run, and `history.jsonl` has every request and response of the workload.",
            recorded.experiment.isAudited
                ? "The audit runs on a healthy cluster, and its requests are not recorded." : nil,
        ]
        try Files.writeAtomically(
            (parts.compactMap(\.self).joined(separator: "\n\n") + "\n").utf8,
            to: self.folder.file("README.md")
        )
    }
}
