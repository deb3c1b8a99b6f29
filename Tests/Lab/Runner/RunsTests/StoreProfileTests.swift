import Experiments
import Faults
import Histories
import LabEvents
import Platform
import Runs
import TestSupport
import Testing

@Suite struct StoreProfileTests {
    private let example =
        (0..<5).reduce(#filePath) { path, _ in Files.parent(of: path) } + "/examples/other-store"

    private func path() throws -> [String: String] {
        ["PATH": "\(Files.parent(of: try BuiltTool.path("ternd"))):/usr/bin:/bin"]
    }

    private func shell(
        _ experiment: String,
        replacing old: String,
        with new: String
    ) throws -> Shell {
        let shell = try Shell(experiment: experiment, cluster: "./other.yaml")
        let text = try Files.readText("\(self.example)/cluster.yaml").replacing(
            "./",
            with: "\(self.example)/"
        )
        try shell.write(text.replacing(old, with: new), to: "other.yaml")
        return shell
    }

    @Test func `the example runs, and only a declared lack excuses missing versions`() async throws
    {
        let shell = try Shell()
        let output = try await shell.expect(
            0,
            "run \(self.example)/experiment.yaml --duration 14s",
            with: self.path()
        )
        #expect(output.contains("otherstore 0.9.1") && output.contains("lacks hashes"))
        let history = try shell.history()
        #expect(history.faults.count == 3)
        #expect(history.operations.filter(history.wrote).allSatisfy { $0.compares.count == 1 })

        let lines = try Files.readText(shell.latest.history).split(separator: "\n", maxSplits: 1)
        let body = lines[1].replacing(/"version":\d+/, with: "\"version\":0")
        try shell.write("\(lines[0])\n\(body)", to: "declared.jsonl")
        try await shell.expect(0, "check declared.jsonl")
        try shell.write(
            "\(lines[0].replacing("put version", with: "put"))\n\(body)",
            to: "undeclared.jsonl"
        )
        try await shell.expect(1, "check undeclared.jsonl")
    }

    @Test func `faults that need a leader are refused, or left out on request`() async throws {
        let shell = try self.shell(
            """
            workload: {kind: kubernetes}
            duration: 2s
            schedule: [{at: 0s, fault: kill @leader}, {at: 1s, fault: pause n1, for: 100ms}]
            expectations: {newLeaderWithin: 1ms}
            """,
            replacing: "[hashes",
            with: "[leader, emptyStart, hashes"
        )
        #expect(try await shell.expect(64, "run try.yaml").contains("--skip-unsupported"))
        let output = try await shell.expect(0, "run try.yaml --skip-unsupported", with: self.path())
        #expect(output.contains("left out 1 step") && output.contains("lacks leader"))
        #expect(try shell.history().faults.map(\.fault.kind) == [.pause])
    }

    @Test(arguments: [
        ("{name}", "{nmae}", "not a placeholder"),
        ("members: 3", "members: 3\ntls: auto", "tls: auto"),
        ("members: 3", "members: 1", "lacks \"put\""),
    ])
    func `mistakes are refused before anything starts`(
        _ old: String,
        _ new: String,
        _ message: String
    ) async throws {
        let shell = try self.shell("", replacing: old, with: new)
        #expect(try await shell.expect(64, "run try.yaml").contains(message))
        #expect(!Files.exists(shell.path(".tern")))
    }

    @Test func `a wrapper without exec is refused`() async throws {
        let shell = try self.shell(
            "workload: {kind: kubernetes}",
            replacing: "\(self.example)/otherstore",
            with: "./wrapper"
        )
        try Files.writeAtomically(
            "#!/bin/sh\n'\(self.example)/otherstore' \"$@\"\nexit\n".utf8,
            to: shell.path("wrapper"),
            mode: 0o755
        )
        #expect(
            try await shell.expect(64, "run try.yaml", with: self.path()).contains(
                "start it with exec"
            )
        )
    }
}
