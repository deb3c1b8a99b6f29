import Experiments
import Foundation
import Histories
import Platform
import Reports

/// A run as `tern ls` shows it.
package struct RunSummary: Codable, Sendable, Hashable {
    /// The run's identifier: the name of its directory.
    package var id: String
    /// `holds`, `violated` or `inconclusive`; `unfinished` without a verdict.
    package var verdict: String
    /// The verdict in one sentence; empty without one.
    package var sentence: String
    /// The command that does it again; empty without a verdict.
    package var reproduce: String
    package var directory: String
    /// The store with its version.
    ///
    /// A set lists the different values of its runs, here and below.
    package var store = ""
    /// The version of the lab.
    package var lab: String?
    package var cluster = ""
    package var flags: [String: String] = [:]

    package init(
        id: String,
        verdict: String,
        sentence: String,
        reproduce: String,
        directory: String
    ) {
        self.id = id
        self.verdict = verdict
        self.sentence = sentence
        self.reproduce = reproduce
        self.directory = directory
    }
}

package enum RunList {
    /// What of `verdict.json` a listing needs.
    private struct VerdictFile: Decodable {
        var verdict: String
        var sentence: String
        var reproduce: String
        var run: Settings?
        /// The runs of `set.json`, which has the same fields otherwise.
        var runs: [Settings]?
    }

    private struct Settings: Decodable {
        var store: String?
        var lab: String?
        var cluster: String?
        var flags: [String: String]?
    }

    /// The runs of a set.
    package static func runs(ofSet name: String) throws -> [RunSummary] {
        guard let (set, path) = try RunSet.named(name) else {
            throw UnusableFile(
                "\(name) is not a set of runs: give a directory that contains \(RunSet.fileName)"
            )
        }
        return set.runs.enumerated().map { index, run in
            var summary = RunSummary(
                id: run.directory.map { "\(name)/\($0)" } ?? "\(index + 1) (no files)",
                verdict: run.verdict.rawValue,
                sentence: run.sentence,
                reproduce: run.reproduce,
                directory: run.directory.map { "\(path)/\($0)" } ?? ""
            )
            summary.lab = run.lab
            (summary.store, summary.cluster, summary.flags) = (run.store, run.cluster, run.flags)
            return summary
        }
    }

    /// Every run under `root`, the oldest first; none when there is no such directory.
    ///
    /// Throws a sentence when a file stands in its place.
    package static func runs(under root: String = RunDirectory.root) throws -> [RunSummary] {
        for path in [Files.parent(of: root), root]
        where Files.exists(path) && !Files.isDirectory(path) {
            throw RunDirectory.Failure(
                description: "\(path) is a file, but runs are stored in a directory at that"
                    + " path; move the file, or run the command in another directory",
                exitCode: 64
            )
        }
        guard Files.isDirectory(root) else { return [] }
        return try Files.list(root).sorted()
            .filter { $0 != RunDirectory.latest && Files.isDirectory("\(root)/\($0)") }
            .map { Self.summary(of: $0, in: root) }
    }

    private static func summary(of id: String, in root: String) -> RunSummary {
        let directory = RunDirectory(existing: "\(root)/\(id)")
        // A run that was interrupted or is going on has no verdict; a broken one is none either.
        let path =
            Files.exists(directory.verdict) ? directory.verdict : directory.file(RunSet.fileName)
        let file = (try? Files.read(path, bytesMax: Files.recordBytesMax)).flatMap {
            try? JSONDecoder().decode(VerdictFile.self, from: Data($0))
        }
        var summary = RunSummary(
            id: id,
            verdict: file?.verdict ?? "unfinished",
            sentence: file?.sentence ?? "",
            reproduce: file?.reproduce ?? "",
            directory: directory.path
        )
        let runs = file?.run.map { [$0] } ?? file?.runs ?? []
        func values(_ value: (Settings) -> String?) -> [String] {
            runs.compactMap(value).filter { !$0.isEmpty }.distinct
        }
        summary.store = values(\.store).joined(separator: ", ")
        summary.lab = values(\.lab).last
        summary.cluster = values(\.cluster).joined(separator: ", ")
        for name in Set(runs.compactMap(\.flags).flatMap(\.keys)) {
            summary.flags[name] = values { $0.flags?[name] }.joined(separator: ",")
        }
        return summary
    }
}
