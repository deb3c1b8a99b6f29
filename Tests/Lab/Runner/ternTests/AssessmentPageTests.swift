import Faults
import Foundation
import Histories
import LabEvents
import Platform
import Reports
import TestSupport
import Testing
import Timelines
import Verdicts

@Suite struct AssessmentPageTests {
    private struct Verdict: Decodable {
        struct Answer: Decodable {
            var question: String
            var status: String
            var isTested: Bool
        }

        struct Advice: Decodable {
            var change: String
        }

        var answers: [Answer]
        var advice: [Advice]
    }

    /// The shipped assessment, with a load that leaves room for other tests unless the run is thorough.
    private static func experiment() throws -> String {
        let shipped = try Files.readText(
            "\(BuiltTool.repository())/clusters/experiments/assess.yaml"
        )
        let light = shipped.replacing(/clients: \d+/, with: "clients: 6")
            .replacing(/rate: \d+/, with: "rate: 15")
        return (TestMachine.isThorough ? shipped : light) + "canary: true\n"
    }

    /// Whether a request timed out during maintenance, without which clients cannot have noticed it.
    private static func hasTimeoutInMaintenance(run: String) throws -> Bool {
        let analysis = try RunFiles(path: run).report().evaluation.analysis
        let steps = analysis.outages.filter {
            [.restart, .replace, .defrag].contains(analysis.faults[$0.fault].fault.kind)
        }
        return analysis.history.operations.contains { request in
            request.outcome != .ok
                && request.completion - request.call > analysis.setup.clientTimeout * 9 / 10
                && steps.contains { $0.disruption.overlaps(request.call..<request.completion) }
        }
    }

    @Test func `the commands of the page end in a report of every event`() async throws {
        let page = try Files.readText("\(BuiltTool.repository())/docs/lab/assessment.md")
        let blocks = page.components(separatedBy: "```").filter { $0.hasPrefix("sh\n") }.map {
            $0.dropFirst(3)
        }
        try await Shell.use { shell in
            var environment = shell.environment
            environment["PATH"] = Files.parent(of: try BuiltTool.path("tern")) + ":/usr/bin:/bin"
            try shell.write(Self.experiment(), to: "assess.yaml")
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
            try #require(result.status == 0, "\(result.output)\(result.errors)")
            let run = "\(shell.scratch.path)/.tern/runs/latest"
            let report = try Files.readText("\(run)/report.html")
            let missing = [
                "Zone c is lost", "restart n3", "replace @follower", "restore backup.db",
                "a snapshot of", "Assessment of prod.",
                "not even a power loss",
            ].filter { !report.contains($0) }
            #expect(missing == [], "\(result.output)")
            let json = Data(try Files.read("\(run)/verdict.json"))
            let verdict = try JSONDecoder().decode(Verdict.self, from: json)
            // The page's manifest is that of kubeadm's first member.
            #expect(verdict.advice.map { $0.change.contains("lists no other") } == [true])
            #expect(verdict.answers.first?.status == "yes", "\(result.output)")
            let mayBeNo = try Self.hasTimeoutInMaintenance(run: run) ? ["maintenance"] : []
            #expect(
                verdict.answers.allSatisfy { $0.status != "no" || mayBeNo.contains($0.question) },
                "\(result.output)"
            )
            #expect(
                verdict.answers.filter(\.isTested).map(\.question) == [
                    "data", "failures", "maintenance", "restore", "disk",
                ]
            )
        }
    }
}
