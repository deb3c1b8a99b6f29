import Foundation
import Platform
import TestSupport
import Testing

@Suite struct `the getting-started page` {
    /// A block of commands, and the output that the page quotes before the next such block.
    private struct Step {
        var commands: [String]
        var quoted: [String] = []

        /// Whether it may be repeated until an election is over.
        var isRepeatable: Bool {
            self.commands.allSatisfy { $0.hasPrefix("ternctl ") || $0.hasPrefix("tern status") }
        }

        var exitCode: Int32 { self.quoted.contains { $0.hasPrefix("Error") } ? 1 : 0 }
    }

    /// The page split at its fences: prose at even positions, blocks at odd ones.
    private let parts: [String]

    init() throws {
        let page = try Files.readText("\(BuiltTool.repository())/docs/getting-started.md")
        self.parts = page.components(separatedBy: "```")
    }

    private var steps: [Step] {
        var steps: [Step] = []
        for (position, block) in self.parts.enumerated() where position % 2 == 1 {
            let lines = block.split(separator: "\n").map(String.init)
            if block.hasPrefix("yaml\n") { continue }
            if block.hasPrefix("text\n"), !steps.isEmpty {
                steps[steps.count - 1].quoted += lines.dropFirst()
            } else {
                steps.append(Step(commands: lines))
            }
        }
        return steps
    }

    @Test(arguments: ["tern", "etcd"])
    func `has commands that work and print what it quotes`(store: String) async throws {
        try #require(self.steps.contains { $0.exitCode == 1 })
        try await Shell.use { shell in
            try FileManager.default.createSymbolicLink(
                atPath: "\(shell.scratch.path)/clusters",
                withDestinationPath: "\(BuiltTool.repository())/clusters"
            )
            for var step in self.steps {
                step.commands = step.commands.map {
                    $0.replacing("--store tern", with: "--store \(store)")
                }
                var problem: String?
                _ = try await eventually {
                    problem = try await self.problem(of: step, in: shell)
                    return problem == nil || !step.isRepeatable
                }
                try #require(problem == nil)
            }
            #expect(Files.isFile("\(shell.scratch.path)/.tern/runs/latest/report.html"))
        }
    }

    @Test func `mentions only commands and flags that exist`() async throws {
        let prose = self.parts.enumerated().filter { $0.offset % 2 == 0 }.map(\.element).joined()
        let spans = prose.matches(of: /`([^`]+)`/).map { String($0.1) }
        let commands = (spans + self.steps.flatMap(\.commands)).compactMap {
            $0.prefixMatch(of: /tern ([a-z-]+)/).map { String($0.1) }
        }
        let overview = try await BuiltTool.tern(["help", "all"]).output
        let store = try await BuiltTool.run(BuiltTool.path("ternd"), ["--help"]).output
        var flags = Set(store.matches(of: /--[a-z-]+/).map(\.0))
        for command in Set(commands).sorted() where command != "help" {
            #expect(overview.contains("\n  \(command) "), "tern \(command)")
            let help = try await BuiltTool.tern([command, "--help"]).output
            flags.formUnion(help.matches(of: /--[a-z-]+/).map(\.0))
        }
        let mentioned = spans.flatMap { $0.matches(of: /--[a-z-]+/).map(\.0) }
        #expect(!mentioned.isEmpty && mentioned.filter { !flags.contains($0) } == [])
    }

    /// Runs a step, and returns how its result differs from the page.
    private func problem(of step: Step, in shell: Shell) async throws -> String? {
        var output = ""
        for command in step.commands where !command.hasPrefix("export PATH=") {
            if let script = command.prefixMatch(of: /scripts\/\S+/) {
                if Files.isFile("\(BuiltTool.repository())/\(script.0)") { continue }
                return "\(script.0) does not exist"
            }
            let result = try await self.run(command, in: shell)
            guard result.status == step.exitCode else {
                return "\(command) exited with \(result.status):\n\(result.output)\(result.errors)"
            }
            output += result.output
        }
        let printed = Self.essence(of: output)
        return step.quoted
            .first { !Self.essence(of: $0).isEmpty && !printed.contains(Self.essence(of: $0)) }
            .map { "\(step.commands) did not print \"\($0)\":\n\(output)" }
    }

    private func run(_ command: String, in shell: Shell) async throws -> ToolResult {
        var environment = shell.environment
        environment["PATH"] = Files.parent(of: try BuiltTool.path("tern")) + ":/usr/bin:/bin"
        environment["NO_COLOR"] = "1"
        // The page shows the output on a terminal.
        return try await BuiltTool.run(
            "/usr/bin/script",
            ["-qec", "stty cols 80 rows 24; \(command)", "/dev/null"],
            environment: environment,
            directory: shell.scratch.path,
            limit: .seconds(300)
        )
    }

    /// The text without what varies between runs: numbers, their units, the election's result, and the layout.
    private static func essence(of text: String) -> String {
        text.replacing(/\s+/, with: " ").replacing(
            /(still )?leads in term \d+( after [\d.]+ \w+)?/,
            with: "leads"
        ).replacing(/(under |up to |over )?\d+([.,]\d+)*( ?(ms|µs|s)\b)?/, with: "#")
            .replacing("# to #", with: "#").replacing("# (same)", with: "#")
            // Wide figures push a fault's member to the next line, and an overlap marks it.
            .replacing(/→ n#\*?/, with: "→")
            .trimmingCharacters(in: [" ", "…"])
    }
}
