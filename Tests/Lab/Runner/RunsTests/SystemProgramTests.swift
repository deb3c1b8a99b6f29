import Experiments
import Faults
import Glibc
import Platform
import RunSets
import TestSupport
import Testing

/// The user's programs on a system that has no client.
@Suite struct SystemProgramTests {
    private static let cluster = """
        apiVersion: tern/v1
        kind: Cluster
        name: toy
        system:
          name: toy
          services:
            - {name: db, members: 2, command: [sleep, "1000"]}
        """

    /// No member listens, so an open link refuses the connection.
    private static let program = """
        import os, socket, time
        print("tern: claim", os.environ["TERN_INSTANCE"])
        while True:
            try: socket.create_connection((os.environ["TERN_ADDRESSES_DB"].split(",")[0], 7), 0.5)
            except ConnectionRefusedError: print("reached")
            except TimeoutError: print("cut off")
            time.sleep(0.1)
        """

    private func shell(_ lines: String, workload: String = "none") throws -> Shell {
        let program =
            "{command: [python3, -u, app.py], instances: 2, service: true, ready: {output: reached}}"
        let shell = try Shell(
            experiment: "workload: \(workload)\nprogram: \(program)\nduration: 3s\n\(lines)",
            cluster: "./system.yaml"
        )
        try shell.write(Self.cluster, to: "system.yaml")
        try shell.write(Self.program, to: "app.py")
        return shell
    }

    @Test(arguments: [
        ("{at: 0s, fault: isolate app1, for: 2s}", ["app1"]),
        ("{at: 0s, fault: cut app2 db2, for: 2s}", []),
        (
            "{at: 0s, fault: cut app2 db2, for: 100ms}, {at: 200ms, fault: blackhole db1, for: 2s}",
            ["app1", "app2"]
        ),
    ])
    func `a cut hits just the instances and members that it names`(
        steps: String,
        expected: [String]
    ) async throws {
        let shell = try self.shell("sequential: true\nschedule: [\(steps)]")
        let result = try await shell.ternWithoutRoot("run try.yaml --out run")
        #expect(
            result.status == 0 && result.output.contains("without a workload"),
            "\(result.output)\(result.errors)"
        )
        let cutOff = try ["app1", "app2"].filter {
            try Files.readText(shell.path("run/logs/\($0).log")).contains("cut off")
        }
        #expect(cutOff == expected)
    }

    @Test func `a frozen lab is noticed without requests`() async throws {
        let shell = try self.shell("schedule: [{at: 0s, fault: pause db2, for: 2s}]")
        let child = try await shell.start("run", "try.yaml", "--out", "run", "--duration", "8s")
        let hasLoadBegun = try await eventually {
            let history = try? Files.readText(shell.path("run/history.jsonl"))
            return history?.contains(#""name":"load""#) == true
        }
        #expect(hasLoadBegun)
        kill(child.pid, SIGSTOP)
        try await Task.sleep(for: .seconds(1))
        kill(child.pid, SIGCONT)
        #expect(await child.wait() == .exited(2))
        #expect(
            try Files.readText(shell.path("run/verdict.json")).contains("The test harness delayed")
        )
    }

    @Test func `a program that never acts leaves exclusivity undecided`() async throws {
        let result = try await self.shell("expectations: {exclusive: true}").ternWithoutRoot(
            "run try.yaml"
        )
        #expect(
            result.status == 2 && result.output.contains("No instance printed"),
            "\(result.output)\(result.errors)"
        )
    }

    @Test(arguments: [
        ("none", "expectations: {lostAcks: 0}", "lostAcks needs"),
        ("none", "expectations: {writeOutage: 1s}", "a limit on outages"),
        ("none", "rate: 5", "rate needs"), ("{kind: set}", "", "system.client"),
    ])
    func `a check without requests is refused`(
        workload: String,
        line: String,
        words: String
    ) async throws {
        let result = try await self.shell(line, workload: workload).tern(
            "run",
            "try.yaml",
            "--dry-run"
        )
        #expect(result.status == 64 && result.errors.contains(words), "\(result.errors)")
    }

    @Test func `a search keeps the experiment, and aims at its holder`() throws {
        let shell = try self.shell(
            "expectations: {exclusive: true}\nschedule: [{at: 1s, fault: pause @holder, for: 40s}]"
        )
        var space = try SearchSpace(schedulesOf: .init(argument: shell.path("try.yaml")))
        space.excludedKinds = [.powerLoss]
        let draws = try (UInt64(1)...8).map {
            try Experiment.load(space.writeExperiment(seed: $0, to: shell.path("drawn.yaml")))
        }
        #expect(draws.allSatisfy { !$0.hasWorkload && $0.instances == ["app1", "app2"] })
        let steps = draws.flatMap(\.steps)
        #expect(steps.contains { $0.fault.targets == [.holder] && $0.duration == 40_000_000_000 })
        #expect(!steps.contains { $0.fault.link != nil && $0.fault.targets.contains(.holder) })
        #expect(!steps.contains { $0.fault.kind == .powerLoss })
        #expect(steps.contains { !$0.fault.targets.contains(.holder) })
    }
}
