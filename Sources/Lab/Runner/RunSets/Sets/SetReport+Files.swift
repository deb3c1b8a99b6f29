package import Experiments
import ClusterCommands
import Clusters
import Histories
import Platform
package import Reports

extension SetResult {
    @discardableResult
    package func write(to directory: RunDirectory) throws -> Self {
        for form in ReportForm.allCases {
            let name = form == .json ? RunSet.fileName : form.fileName
            try Files.writeAtomically(Array(self.text(as: form).utf8), to: directory.file(name))
        }
        return self
    }
}

extension SetReport {
    /// Compares recorded runs and sets, and writes the reports to `out` or to a new directory.
    package static func comparing(
        _ names: [String],
        out: String?
    ) throws -> (SetReport, RunDirectory) {
        var runs: [(sample: RunSample, path: String?, source: String)] = []
        var (sets, notes) = (Set<String>(), [String]())
        var sources: [String] = []
        var searchVerdict: RunStatus?
        for name in names {
            let found = try RunSet.named(name)
            let files = try found.map { RunFiles(path: $0.path) } ?? RunFiles(named: name)
            let path = files.resolvedPath
            guard !sources.contains(path) else {
                throw UnfitExperiment(description: "\(name) is given twice")
            }
            sources.append(path)
            guard let set = found?.set else {
                runs.append((try RunSample(files), path, name))
                continue
            }
            sets.insert(name)
            let report = set.report
            if report.status != .holds { notes.append("The set \(name) was \(report.sentence)") }
            if let verdict = set.findings == nil ? set.searchVerdict : report.status {
                searchVerdict = verdict.combined(with: searchVerdict ?? .holds)
            }
            for run in set.runs where !run.experiment.isEmpty {
                runs.append(
                    (run, run.directory.map { RunFiles(path: "\(path)/\($0)").resolvedPath }, name)
                )
            }
        }
        // A run that counted twice would make a difference look significant.
        var seen: Set<String> = []
        runs = runs.filter {
            seen.insert($0.path ?? $0.sample.reproduce + $0.sample.sentence).inserted
        }
        guard runs.count > 1 else {
            throw UnfitExperiment(description: "a comparison needs at least two runs")
        }
        let directory = try RunDirectory.create(told: out, name: "compare")
        let base = RunFiles(path: directory.path).resolvedPath
        let words = sources.map { ShellWord.quoted(Screen.shortened(path: $0)) }
        var set = RunSet(
            experiment: runs.map(\.sample.experiment).distinct.joined(separator: ", "),
            reproduce: "tern compare \(words.joined(separator: " "))",
            planned: runs.count
        )
        for (var sample, path, _) in runs {
            sample.directory = path.map { Self.relative($0, to: base) }
            set.runs.append(sample)
        }
        set.notes = notes
        set.searchVerdict = searchVerdict
        set.groupBySettings()
        // Two runs, or several sets, with equal settings are still the sides of the comparison.
        let all = Set(runs.map(\.source))
        let sides = runs.map { all.count == 2 || sets.contains($0.source) ? $0.source : "others" }
        let variants = set.runs.map(\.variant)
        if Set(zip(variants, sides).map { $0 + [$1] }).count > Set(variants).count {
            for (index, side) in sides.enumerated() {
                set.runs[index].variant.append("from=\(side)")
            }
        }
        return (try SetReport(set).write(to: directory), directory)
    }

    private static func relative(_ path: String, to base: String) -> String {
        let (path, base) = (path.split(separator: "/"), base.split(separator: "/"))
        let shared = zip(path, base).prefix { $0 == $1 }.count
        return (base[shared...].map { _ in ".." } + path[shared...]).joined(separator: "/")
    }
}
