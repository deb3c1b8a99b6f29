import ClusterCommands
import Clusters
package import Experiments
import Foundation
import Histories
import Platform
package import Reports
import Verdicts

/// Joins the folders of a search's shards into one, with copies of the files that its report links to.
package struct ShardMerger {
    private struct Source {
        let name: String
        let path: String
        let set: RunSet
        let record: SearchRecord

        init(_ name: String) throws {
            guard let (set, path) = try RunSet.named(name) else {
                throw UnfitExperiment(
                    description:
                        "\(name) has no \(RunSet.fileName); give the --out folder of each shard"
                )
            }
            guard let record = set.search else {
                throw UnfitExperiment(description: "\(name) is not a shard of tern explore --shard")
            }
            (self.name, self.path, self.set, self.record) = (name, path, set, record)
        }
    }

    package let directory: RunDirectory
    private let sources: [Source]
    private var merged: RunSet

    /// Reads at least one shard, and makes the directory.
    package init(_ names: [String], out: String?) throws {
        // A shard that ended before its first report counts as missing.
        let reported = names.distinct.filter {
            !Files.isDirectory($0) || Files.exists("\($0)/\(RunSet.fileName)")
        }
        let sources = try (reported.isEmpty ? names : reported).map(Source.init)
        for source in sources {
            guard let difference = source.record.difference(from: sources[0].record) else {
                continue
            }
            throw UnfitExperiment(
                description:
                    "\(source.name) is of another search than \(sources[0].name) (\(difference))"
            )
        }
        self.sources = sources
        self.directory = try RunDirectory.create(told: out, name: "merge")
        self.merged = RunSet(
            experiment: "explore",
            reproduce: ShellWord.line(
                try ["tern", "merge"] + names.map { Files.exists($0) ? try Files.absolute($0) : $0 }
            ),
            planned: 0
        )
        self.merged.notes = Set(names).subtracting(reported).sorted().map {
            "\($0) has no \(RunSet.fileName), and was left out."
        }
    }

    /// Writes the reports.
    package mutating func merge() throws -> any SetResult {
        let sets = self.sources.map(\.set)
        self.merged.environment = sets[0].environment
        self.merged.faultKinds = sets.flatMap { $0.faultKinds ?? [] }.distinct
        self.merged.excludedKinds = sets[0].excludedKinds
        self.merged.unrequestedKinds = sets[0].unrequestedKinds
        self.merged.hasClusterFile = sets[0].hasClusterFile
        self.merged.notes += sets.flatMap(\.notes).distinct
        // Each says that something was never checked, which one shard can disprove.
        self.merged.caveats = sets[0].caveats?.filter { caveat in
            sets.allSatisfy { $0.caveats?.contains(caveat) == true }
        }
        let attempts = Dictionary(grouping: self.sources, by: \.record.shard.number)
        let shards = 1...self.sources[0].record.shard.count
        self.merged.missingShards = shards.filter { attempts[$0] == nil }
        self.merged.unfinishedShards = shards.filter {
            attempts[$0]?.contains(where: \.set.isComplete) == false
        }
        // The faults are not counted by seed, so those of a repeated shard would count twice.
        if attempts.count == sets.count {
            self.merged.faultCounts = sets.compactMap(\.faultCounts).reduce([:]) {
                $0.merging($1, uniquingKeysWith: +)
            }
            self.merged.skipCounts = sets.compactMap(\.skipCounts).reduce([:]) {
                $0.merging($1, uniquingKeysWith: +)
            }
        }
        self.mergeRuns()
        self.mergeFindings()
        return try self.merged.report.write(to: self.directory)
    }

    /// A seed that ran twice counts once, with its worse verdict.
    private mutating func mergeRuns() {
        var chosen: [UInt64: (source: Int, run: Int)] = [:]
        for (sourceIndex, source) in self.sources.enumerated() {
            for (runIndex, run) in source.set.runs.enumerated() {
                let seed = run.seed ?? 0
                let known = chosen[seed].map { self.sources[$0.source].set.runs[$0.run].weight }
                if let known, known >= run.weight { continue }
                chosen[seed] = (sourceIndex, runIndex)
            }
        }
        for (_, place) in chosen.sorted(by: { $0.key < $1.key }) {
            let source = self.sources[place.source]
            var run = source.set.runs[place.run]
            if let kept = run.directory {
                run.directory = self.copy(kept, of: source, to: kept) ? kept : nil
            }
            self.merged.runs.append(run)
        }
        self.merged.planned = chosen.count
    }

    /// Each symptom gets the first occurrence in any shard, and the folder with the smallest experiment.
    private mutating func mergeFindings() {
        let all = self.sources.flatMap { source in
            (source.set.findings ?? []).map { (finding: $0, source: source) }
        }
        .sorted { $0.finding.foundAfter < $1.finding.foundAfter }
        let groups = Dictionary(grouping: all, by: \.finding.symptom)
        var findings: [SearchFinding] = []
        for symptom in all.map(\.finding.symptom).distinct {
            let group = groups[symptom, default: []]
            let smallest = group.min {
                ($0.finding.size ?? [.max]).lexicographicallyPrecedes($1.finding.size ?? [.max])
            }
            guard let (first, _) = group.first, let smallest else { continue }
            var finding = smallest.finding
            (finding.sentence, finding.foundAfter) = (first.sentence, first.foundAfter)
            finding.seeds = group.flatMap(\.finding.seeds).distinct
            if group.contains(where: { $0.finding.isUnconfirmed != true }) {
                finding.isUnconfirmed = nil
            }
            finding.kinds = group.flatMap(\.finding.kinds).distinct
            finding.directory = Symptom.folder(for: symptom, number: findings.count + 1)
            self.copy(smallest.finding.directory, of: smallest.source, to: finding.directory)
            self.adjustPaths(
                in: finding.directory,
                copiedFrom: "\(smallest.source.path)/\(smallest.finding.directory)"
            )
            findings.append(finding)
        }
        self.merged.findings = findings
    }

    /// An experiment names its cluster file relative to its own folder.
    private mutating func adjustPaths(in folder: String, copiedFrom original: String) {
        for name in ["experiment.yaml", "original.yaml"] where Files.isFile("\(original)/\(name)") {
            do {
                _ = try Experiment.load("\(original)/\(name)").writeShared(
                    to: self.directory.file("\(folder)/\(name)")
                )
            } catch {
                self.merged.notes.append(
                    "Check the paths in \(folder)/\(name) before a replay: \(error)"
                )
            }
        }
    }

    /// Returns false, and leaves a note, if a shard's folder cannot be copied.
    @discardableResult
    private mutating func copy(_ folder: String, of source: Source, to destination: String) -> Bool
    {
        do {
            let path = self.directory.file(destination)
            try Files.makeDirectories(Files.parent(of: path))
            try FileManager.default.copyItem(atPath: "\(source.path)/\(folder)", toPath: path)
            return true
        } catch {
            self.merged.notes.append(
                "\(source.name)/\(folder) could not be copied: \(error.localizedDescription)"
            )
            return false
        }
    }
}

extension RunSample {
    /// Decides between two runs of one seed: the verdict that a search counts, and then whether it has files.
    fileprivate var weight: (verdict: Int, files: Int) {
        let counted = self.isDamagedByDesign == true ? .holds : self.verdict
        let order: [RunStatus] = [.holds, .inconclusive, .violated]
        return (order.firstIndex(of: counted) ?? 0, self.directory == nil ? 0 : 1)
    }
}
