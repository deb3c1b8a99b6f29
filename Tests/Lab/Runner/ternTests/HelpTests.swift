import TestSupport
import Testing

@Suite struct `the help` {
    @Test func `of every command of tern fits 80 columns and has an example of it`() async throws {
        var (waiting, seen) = ([[String]()], [[String]]())
        while let words = waiting.popLast() {
            let request = words.isEmpty ? ["help", "all"] : words + ["--help"]
            let help = try await BuiltTool.tern(request, environment: [:]).output
            self.expectFit(help, of: (["tern"] + words).joined(separator: " "))
            // exec prints nothing of its own, and shrink takes the options of sim.
            // These print a file with comments.
            let printsFile = [["import"], ["init"], ["completion"]].contains(words)
            let isExempt =
                printsFile || help.contains("SUBCOMMANDS:")
                || ["exec", "shrink"].contains(words.last)
            #expect(isExempt || help.contains("-o, --output"), "\(words)")
            if help.contains("--seed"), words.count == 1,
                !["run", "sim", "explore"].contains(words[0])
            {
                self.expectOwnOptions(of: words[0], in: help)
            }
            seen.append(words)
            let listed = help.split(separator: "SUBCOMMANDS:").dropFirst().joined()
            waiting += listed.matches(of: /\n  ([a-z-]+)\s/).map { words + [String($0.1)] }
        }
        #expect(seen.count == Set(seen).count, "a command is listed in two groups")
        #expect(seen.contains(["slow"]) && seen.contains(["pki", "explain"]), "\(seen)")
        let operations = [
            "add", "promote", "remove", "replace", "upgrade", "move-leader", "compact", "defrag",
            "backup", "restore",
        ]
        #expect(operations.allSatisfy { seen.contains([$0]) }, "\(seen)")
    }

    @Test func `of tern itself fits one screen, and names commands that exist`() async throws {
        let help = try await BuiltTool.tern(["--help"]).output
        self.expectFit(help, of: "tern")
        #expect(help.split(separator: "\n", omittingEmptySubsequences: false).count <= 24)
        let all = try await BuiltTool.tern(["help", "all"]).output
        let commands = help.matches(of: /\n  ([a-z]+)\s\s/).map(\.1)
        #expect(commands.count == 10 && commands.allSatisfy { all.contains("\n  \($0) ") })
        #expect(
            try await BuiltTool.tern(["help", "faults"]).output.contains("\n  tern slow-disk ")
        )
    }

    @Test func `of ternd fits 80 columns and has an example`() async throws {
        let help = try await BuiltTool.run(BuiltTool.path("ternd"), ["--help"]).output
        self.expectFit(help, of: "ternd")
    }

    /// Expects the help of a fault or an operation to list its own options, and no other kind's.
    private func expectOwnOptions(of verb: String, in help: String) {
        let own: [String: Set<Substring>] = [
            "kill": ["--signal", "--at"], "pause": ["--at"], "clock": ["--rate", "--strobe"],
            "cut": ["--one-way"], "isolate": ["--until"],
            "add": ["--learner", "--force"], "promote": ["--force"], "remove": ["--force"],
            "replace": ["--force"], "upgrade": ["--store", "--binary", "--force"],
            "restore": ["--bump-revision", "--mark-compacted", "--force"],
            "lossy": ["--one-way"], "downgrade": ["--store", "--binary", "--force"],
            "force-new-cluster": ["--force"], "delay": ["--at"], "slow-disk": ["--file"],
            "full-disk": ["--file"], "failed-sync": ["--file"], "corrupt": ["--file", "--damage"],
            "power-loss": ["--drop-all"], "slow": ["--reorder", "--duplicate"],
        ]
        let common: Set<Substring> = [
            "--for", "--seed", "--yes", "--cluster", "--output", "--verbose", "--version", "--help",
            "--dry-run",
        ]
        let listed = help.matches(of: /\n  (?:-\w, )?(--[a-z-]+)/).map(\.1)
        #expect(Set(listed).subtracting(common) == own[verb] ?? [], "\(verb)")
    }

    private func expectFit(_ help: String, of command: String) {
        #expect(help.split(separator: "\n").filter { $0.count > 80 } == [], "\(command)")
        let examples = help.matches(of: /\nExample:\n  (.*)\n\n/).map(\.1)
        #expect(examples.count == 1, "\(command)")
        #expect(examples.allSatisfy { $0.contains(command) }, "\(command): \(examples)")
    }
}
