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

/// The files of a finding that a bug report needs, without data, keys or passwords.
struct FindingFolder {
    private static let symptomFile = "symptom.txt"

    private var finding: SearchFinding
    private let folder: RunDirectory
    private let scratch: RunDirectory

    init(_ finding: SearchFinding, in search: RunDirectory) {
        self.finding = finding
        self.folder = RunDirectory(existing: search.file(finding.directory))
        self.scratch = RunDirectory(existing: search.file("shrinking"))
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
        for name in ["history.jsonl", "verdict.json", "report.html", RunFiles.experiment] + logs {
            try Files.remove(self.folder.file(name))
            try FileManager.default.copyItem(
                atPath: "\(run)/\(name)",
                toPath: self.folder.file(name)
            )
        }
        _ = try RecordedRun(named: run).experiment.writeMovable(
            to: self.folder.file("experiment.yaml")
        )
        try self.describe()
    }

    /// Shrinks its experiment, and counts the replays that have the symptom.
    func reduce(
        within time: Int64,
        replays: Int,
        _ printer: ProgressPrinter
    ) async throws -> SearchFinding {
        var reduced = self
        defer { try? Files.remove(self.scratch.path) }
        // A search that was killed has left its own.
        try Files.remove(self.scratch.path)
        // Each try of a hang would take minutes.
        if time > 0, !Task.isCancelled, !self.finding.isHang, self.finding.isShrunk != true {
            let shrinker = try await RunShrinker(
                RecordedRun(named: self.folder.path),
                file: nil,
                launcher: nil,
                directory: self.scratch.path
            )
            if let run = try await shrinker.run(budget: time, attempts: 1).run {
                let small = try RecordedRun(named: run).experiment
                reduced.finding.shrunkTo = small.size
                reduced.finding.size = small.sizeRank
                (reduced.finding.replays, reduced.finding.reproduced) = (0, 0)
                let original = self.folder.file("original.yaml")
                if !Files.exists(original) {
                    try LocalFiles().move(self.folder.file("experiment.yaml"), to: original)
                }
                _ = try small.writeMovable(to: self.folder.file("experiment.yaml"))
            }
            reduced.finding.isShrunk = !Task.isCancelled
        }
        while reduced.finding.replays < replays {
            try Files.remove(self.scratch.path)
            var child = ChildRun(
                RunPlan.Options(argument: self.folder.file("experiment.yaml")),
                number: 1,
                in: self.scratch
            )
            child.seeksSymptoms = true
            guard let sample = try await child.run(within: child.options.hangLimit()) else { break }
            reduced.finding.replays += 1
            if try Symptom.all(ofRun: child.path, sample).contains(where: {
                $0.name == self.finding.symptom
            }) {
                reduced.finding.reproduced += 1
                if reduced.finding.reproduced == 1 { try self.fill(from: child.path) }
            }
            printer.say(
                "\(self.finding.symptom): reproduced in \(reduced.finding.reproduced) of \(Figures.quantity(reduced.finding.replays, "replay"))"
            )
        }
        try reduced.describe()
        return reduced.finding
    }

    private func describe() throws {
        func block(_ lines: [String]) -> String {
            lines.flatMap { $0.split(whereSeparator: \.isNewline) }.map { "    \($0)" }.joined(
                separator: "\n"
            )
        }
        let report = try RunFiles(path: self.folder.path).report()
        let recorded = try RecordedRun(named: self.folder.path)
        let flags = RunDetails.words(of: report.details.flags)
        let actions = recorded.experiment.workload.resolvedWeights.filter { $0.weight > 0 }
        let experiment = String(
            decoding: try Files.read(self.folder.file("experiment.yaml")),
            as: UTF8.self
        )
        let symptom = Symptom.all(in: report.judgement).first {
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
                    "\(Figures.quantity(recorded.experiment.clients, "client")) with the weights \(actions.map { "\($0.action) \($0.weight)" }.joined(separator: ", "))",
                ] + flags
            ),
            "## Faults",
            block(
                recorded.experiment.steps.isEmpty
                    ? ["none"] : recorded.experiment.steps.map(\.description)
            ),
            "## Reproduction", "With \(Release.text):",
            block([
                "\(recorded.experiment.store == .etcd ? "TERN_ETCD=/path/to/etcd " : "")tern replay . --repeat 5"
            ]),
            experiment.contains(/(?m)^cluster: .*\//)
                ? "The cluster file is not in this folder. Elsewhere, put the path of a copy into `experiment.yaml`."
                : nil,
            experiment.contains("--binary ")
                ? "Elsewhere, also change the paths after `--binary` in `experiment.yaml`." : nil,
            self.finding.shrunkTo == nil
                ? nil
                : "`original.yaml` is the experiment before shrinking, which may fail more often.",
            self.finding.counts,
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
