import Foundation
import Platform
import TestSupport
import Testing

@Suite struct AssessmentPageTests {
    /// Its 54 clients need an otherwise idle machine.
    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `the commands of the page end in a report of every event`() async throws {
        let page = try Files.readText("\(BuiltTool.repository())/docs/lab/assessment.md")
        let blocks = page.components(separatedBy: "```").filter { $0.hasPrefix("sh\n") }.map {
            $0.dropFirst(3)
        }
        try await Shell.use { shell in
            var environment = shell.environment
            environment["PATH"] = Files.parent(of: try BuiltTool.path("tern")) + ":/usr/bin:/bin"
            // Beside 54 clients, the canary would starve a busy machine.
            let assess = try Files.readText(
                "\(BuiltTool.repository())/clusters/experiments/assess.yaml"
            )
            try shell.write(assess + "canary: false\n", to: "assess.yaml")
            // The shortest timing that the election timeout allows.
            let script = blocks.joined().replacing(
                "tern run assess",
                with:
                    "tern run assess.yaml --duration 1s --flag election-timeout=500 --flag heartbeat-interval=50"
            )
            let result = try await BuiltTool.run(
                "/bin/sh",
                ["-ec", script],
                environment: environment,
                directory: shell.scratch.path,
                limit: .seconds(600)
            )
            #expect(result.status == 0, "\(result.output)\(result.errors)")
            let report = try Files.readText("\(shell.scratch.path)/.tern/runs/latest/report.html")
            for words in [
                "kill @zone:c", "restart n3", "replace @follower", "restore backup.db",
                "a snapshot of",
                "Assessment of prod. Nothing needs changing.", "not even a power loss",
            ] { #expect(report.contains(words), "\(words)") }
        }
    }
}
