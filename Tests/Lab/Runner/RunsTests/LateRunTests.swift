import TestSupport
import Testing

/// The rule by which a test earns a repetition.
@Suite struct LateRunTests {
    private static let late = Self.run("late", "inconclusive", ["harnessDelay"])

    /// The shell commands that write the files of a run.
    private static func run(_ name: String, _ verdict: String, _ reasons: [String]) -> String {
        let json = #"{"verdict": "\#(verdict)", "sentence": "", "undecidedReasons": \#(reasons)}"#
        return "mkdir \(name); echo '\(json)' >\(name)/verdict.json; touch \(name)/history.jsonl"
    }

    private func isLate(_ commands: String...) async throws -> Bool {
        let scratch = try TemporaryDirectory()
        defer { withExtendedLifetime(scratch) {} }
        // The times of files lag the clock by up to a tick of the kernel.
        let script = (["sleep 0.05"] + commands + ["exit 2"]).joined(separator: "\n")
        do {
            _ = try await BuiltTool.run("/bin/sh", ["-ec", script], directory: scratch.path)
            return false
        } catch let late as LateRun {
            #expect(late.description.hasPrefix("[late run]"))
            return true
        }
    }

    @Test func `a harness delay alone makes a run late`() async throws {
        #expect(try await self.isLate(Self.late, Self.run("sound", "holds", [])))
    }

    @Test(arguments: ["noRecovery", "expectation", "tooFewOperations", "faultNotInjected"])
    func `a further reason is no excuse`(_ reason: String) async throws {
        #expect(try await !self.isLate(Self.run("a", "inconclusive", ["harnessDelay", reason])))
    }

    @Test(arguments: [
        Self.run("hung", "inconclusive", ["noRecovery"]),
        Self.run("wrong", "violated", ["harnessDelay"]),
        "mkdir unfinished; touch unfinished/history.jsonl",
        #"echo '{"runs": [{"verdict": "inconclusive"}]}' >set.json"#,
        "touch -d '1 minute ago' late/history.jsonl",
        "kill -9 $$",
    ])
    func `a late run excuses no other failure`(_ other: String) async throws {
        #expect(try await !self.isLate(Self.late, other))
    }
}
