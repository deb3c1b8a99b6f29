import Faults
import Foundation
package import Histories
package import LabEvents
package import Verdicts

/// Several runs that are reported together.
package struct RunSet: Sendable, Codable {
    package static let fileName = "set.json"
    private static let currentVersion = 1

    private var version = Self.currentVersion
    package var experiment: String
    /// The command that repeats the set.
    package var reproduce: String
    /// The number of runs that were requested.
    package var planned: Int
    package var limits: [PercentileLimit] = []
    /// The kind of violation that a replay looks for.
    package var sought: String?
    /// The assignment that selected the executable of a search, as the start of a command.
    package var environment: String?
    /// The directory of the run that is replayed or shrunk.
    package var original: String?
    package var notes: [String] = []
    /// Those that concern the set as a whole.
    package var caveats: [Caveat]?
    /// The distinct findings of `tern explore`; nil for any other set.
    package var findings: [SearchFinding]?
    /// The number of faults of each kind that took effect in a search; nil for other sets and older files.
    package var faultCounts: [String: Int]?
    /// The kinds of fault that the clusters of a search support; nil for other sets and older files.
    package var faultKinds: [String]?
    /// The kinds that the user left out, and those that the search draws only on request.
    package var excludedKinds: [String]?
    package var unrequestedKinds: [String]?
    /// The number of steps that a search skipped, by their `SkipReason`.
    package var skipCounts: [String: Int]?
    /// Whether all runs of a search use a cluster file that the user named.
    package var hasClusterFile: Bool?
    /// Nil for other sets, merged searches and older files.
    package var search: SearchRecord?
    /// The numbers of the shards that a merged search lacks, and of those that did not run all their seeds.
    package var missingShards: [Int]?
    package var unfinishedShards: [Int]?
    /// The worst verdict of the searches in a comparison, whose findings its runs may not show.
    package var searchVerdict: RunStatus?
    /// In the order in which they ran.
    package var runs: [RunSample] = []

    package init(experiment: String, reproduce: String, planned: Int) {
        self.experiment = experiment
        self.reproduce = reproduce
        self.planned = planned
    }

    /// The set that a user names by directory, by ID or as `latest`; nil if the name is not that of a set.
    package static func named(_ name: String) throws(UnusableFile) -> (set: RunSet, path: String)? {
        for files in RunFiles.candidates(for: name) {
            if files.hasHistory { return nil }
            guard let text = files.text(Self.fileName) else { continue }
            guard let set = try? JSONDecoder().decode(RunSet.self, from: Data(text.utf8)),
                set.isValid
            else {
                throw UnusableFile(
                    "\(files.path)/\(Self.fileName) is damaged, or from a later version of tern"
                )
            }
            return (set, files.path)
        }
        return nil
    }

    package mutating func countFaults(of run: RunSample) {
        var counts = self.faultCounts ?? [:]
        for sample in run.faults {
            let kind = (try? Fault(parsing: sample.fault))?.kind.rawValue
            counts[kind ?? sample.fault, default: 0] += 1
        }
        self.faultCounts = counts
    }

    package mutating func count(skipped reasons: [SkipReason]) {
        self.skipCounts = reasons.reduce(into: self.skipCounts ?? [:]) {
            $0[$1.rawValue, default: 0] += 1
        }
    }

    /// Whether it has the files of at least this many inconclusive runs; it looks no further than that.
    package func keepsInconclusiveRuns(_ count: Int) -> Bool {
        var missing = count
        for run in self.runs where run.verdict == .inconclusive && run.directory != nil {
            missing -= 1
            if missing == 0 { return true }
        }
        return false
    }

    /// Whether its runs are the attempts of `tern shrink`, whose number is not planned.
    var isShrink: Bool { self.sought != nil && self.planned == 0 }

    /// Whether only some runs have the share of failed requests that an application sees.
    var mixesVersions: Bool {
        Set(self.runs.filter { $0.failedRequests != nil }.map { $0.applicationRequests == nil })
            .count > 1
    }

    /// The same set with a share of failed requests that means the same in every run.
    var withOneShareOfFailures: RunSet {
        guard self.mixesVersions else { return self }
        var set = self
        for run in set.runs.indices {
            set.runs[run].applicationRequests = nil
            for fault in set.runs[run].faults.indices {
                set.runs[run].faults[fault].applicationRequests = nil
            }
        }
        return set
    }

    /// A search is continued and merged, so its counts must not overflow, and its folders must lie within it.
    private var isValidSearch: Bool {
        guard let search = self.search else { return true }
        let findings = self.findings ?? []
        var counts = findings.flatMap { [$0.replays, $0.reproduced] }
        counts += (self.faultCounts ?? [:]).values
        counts += (self.skipCounts ?? [:]).values
        let folders = findings.map(\.directory) + self.runs.compactMap(\.directory)
        return search.isValid && counts.allSatisfy { (0..<1 << 32).contains($0) }
            && !folders.contains { $0.split(separator: "/").contains("..") }
    }

    private var isValid: Bool {
        self.version == Self.currentVersion && self.isValidSearch
            && self.limits.allSatisfy { (1...99).contains($0.percent) }
            && self.runs.allSatisfy {
                $0.faults.allSatisfy {
                    $0.times.values.allSatisfy { $0 >= 0 && $0 < Int64.max / 2 }
                }
                    && [$0.rolledBackWrites, $0.silentWatchers].allSatisfy {
                        (0..<1 << 32).contains($0 ?? 0)
                    }
            }
    }

    /// The path of its first kept run with the violation; of the original run if that did not return.
    func violatedRun(below path: String) -> String? {
        let runs = self.runs.filter { run in
            self.sought.map { run.violations.contains($0) } ?? (run.verdict == .violated)
        }
        return runs.compactMap(\.directory).first.map { "\(path)/\($0)" } ?? self.original
    }

    /// Assigns the runs to variants by the settings in which they differ.
    package mutating func groupBySettings() {
        let flags = Set(self.runs.flatMap(\.flags.keys)).sorted()
        let settings = self.runs.map { run in
            // Two cluster files of a set may give their clusters the same name.
            let cluster = run.variant.first { $0.hasPrefix("cluster=") } ?? "cluster=\(run.cluster)"
            return ["experiment=\(run.experiment)", cluster, "store=\(run.storeName)"]
                + flags.map { "\($0)=\(run.flags[$0] ?? "default")" }
        }
        guard let first = settings.first else { return }
        let differing = first.indices.filter { key in settings.contains { $0[key] != first[key] } }
        for index in self.runs.indices {
            self.runs[index].variant = differing.map { settings[index][$0] }
        }
    }
}
