import Foundation

/// A run that is Inconclusive only because the lab was late, as on a busy machine.
///
/// `BuiltTool.run` throws it, and `scripts/run-tests` repeats a test that has no other issue. Any further
/// reason for doubt could be a hang of the store, so it leaves the result to the test.
package struct LateRun: Error, CustomStringConvertible {
    private struct Verdict: Decodable {
        var verdict: String
        var sentence: String
        var undecidedReasons: [String]

        var isLate: Bool {
            self.verdict == "inconclusive" && self.undecidedReasons == ["harnessDelay"]
        }
    }

    private struct RunSet: Decodable {
        struct Run: Decodable {
            var verdict: String
            var directory: String?
            var isOverdue: Bool?

            /// True if it holds, or if it ended in time and its directory was kept.
            var isExplained: Bool {
                self.verdict == "holds" || self.directory != nil && self.isOverdue != true
            }
        }

        var runs: [Run]
    }

    /// Starts with the marker that `scripts/testing/results.py` looks for.
    package let description: String

    /// Nil unless a run below the directory was late, and every other run since `start` was late or holds.
    init?(below directory: String, since start: Date) {
        var late: Verdict?
        let paths = (try? FileManager.default.subpathsOfDirectory(atPath: directory)) ?? []
        for path in paths {
            let file = URL(filePath: directory).appending(path: path)
            let attributes = try? FileManager.default.attributesOfItem(atPath: file.path)
            guard let changed = attributes?[.modificationDate] as? Date, changed >= start else {
                continue
            }
            if file.lastPathComponent == "set.json" {
                guard let set: RunSet = Self.read(file), set.runs.allSatisfy(\.isExplained) else {
                    return nil
                }
            } else if file.lastPathComponent == "history.jsonl" {
                let verdictFile = file.deletingLastPathComponent().appending(path: "verdict.json")
                guard let verdict: Verdict = Self.read(verdictFile) else { return nil }
                if verdict.verdict == "holds" { continue }
                guard verdict.isLate else { return nil }
                late = verdict
            }
        }
        guard let late else { return nil }
        self.description = "[late run] \(late.sentence)"
    }

    private static func read<Content: Decodable>(_ file: URL) -> Content? {
        try? JSONDecoder().decode(Content.self, from: Data(contentsOf: file))
    }
}
