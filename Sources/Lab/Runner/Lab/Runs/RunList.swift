import Foundation
import Platform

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
        let file = (try? Files.read(directory.verdict, bytesMax: Files.recordBytesMax)).flatMap {
            try? JSONDecoder().decode(VerdictFile.self, from: Data($0))
        }
        return RunSummary(
            id: id,
            verdict: file?.verdict ?? "unfinished",
            sentence: file?.sentence ?? "",
            reproduce: file?.reproduce ?? "",
            directory: directory.path
        )
    }
}
