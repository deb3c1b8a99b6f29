import TestSupport
import Testing

@Suite struct `the help` {
    @Test func `of every command of tern fits 80 columns and has an example of it`() async throws {
        var (waiting, seen) = ([[String]()], [[String]]())
        while let words = waiting.popLast() {
            let help = try await BuiltTool.tern(words + ["--help"], environment: [:]).output
            self.expectFit(help, of: (["tern"] + words).joined(separator: " "))
            // exec prints nothing of its own, and shrink takes the options of sim.
            let isExempt = help.contains("SUBCOMMANDS:") || ["exec", "shrink"].contains(words.last)
            #expect(isExempt || help.contains("-o, --output"), "\(words)")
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

    @Test func `of ternd fits 80 columns and has an example`() async throws {
        let help = try await BuiltTool.run(BuiltTool.path("ternd"), ["--help"]).output
        self.expectFit(help, of: "ternd")
    }

    private func expectFit(_ help: String, of command: String) {
        #expect(help.split(separator: "\n").filter { $0.count > 80 } == [], "\(command)")
        let examples = help.matches(of: /\nExample:\n  (.*)\n\n/).map(\.1)
        #expect(examples.count == 1, "\(command)")
        #expect(examples.allSatisfy { $0.contains(command) }, "\(command): \(examples)")
    }
}
