import Faults
import Histories
import LabEvents
import Platform
import Runs
import TestSupport
import Testing

@Suite struct ServiceTests {
    private func shell(
        _ experiment: String,
        dependency: String = "sleep 100",
        seed: Int = 1
    ) throws -> Shell {
        let shell = try Shell(
            experiment: "rate: 50\nclients: 2\n" + experiment,
            cluster: "./own.yaml",
            seed: seed
        )
        try shell.write(
            """
            apiVersion: tern/v1
            kind: Cluster
            name: own
            members: 1
            store: {kind: tern}
            dependencies:
              - {name: db, command: [sh, -c, 'sleep 0.2; echo db >>order; \(dependency)'], ready: {command: [test, -e, order]}}
            """,
            to: "own.yaml"
        )
        return shell
    }

    @Test func `services start in order, and a nemesis hits them`() async throws {
        let shell = try self.shell(
            """
            duration: 3s
            programs:
              - {name: web, command: [sh, -c, 'sleep 0.2; echo web >>order; echo up; sleep 100'], ready: {output: up}, service: true}
              - {name: job, command: [sh, -c, 'echo job >>order; sleep 100'], service: true}
            nemesis: {weights: {kill: 1, pause: 1, slow-cpu: 1}, targets: [web1, db], interval: 500ms, duration: 200ms, quiet: 900ms}
            """,
            seed: 2
        )
        let faults = try await shell.run(store: "tern").faults
        #expect(try Files.readText(shell.path("order")).hasPrefix("db\nweb\njob\n"))
        #expect(Set(faults.flatMap(\.resolved)) == ["web1", "db"])
        #expect(shell.processes().isEmpty)
    }

    @Test(arguments: [
        (
            #"test -e again && sleep 100; touch again; until grep -q '"fault"' $TERN_SHARED_DIR/../history.jsonl; do sleep 0.1; done; exit 1"#,
            Int32(0)
        ), ("test -e again && sleep 100; touch again; exit 1", 1),
    ])
    func `a restart policy covers an exit only after a fault`(
        _ script: String,
        _ status: Int32
    ) async throws {
        let shell = try self.shell(
            "duration: 3s\nprogram: {restart: on-failure}\nschedule: [{at: 2s, fault: pause n1, for: 100ms}]"
        )
        let output = try await shell.expect(status, "run try.yaml", script: script)
        #expect(output.contains(status == 0 ? "1 restart" : "app1 ended with"))
    }

    @Test func `a run records the unit's stop signal, and no exits for a program's dependency`()
        async throws
    {
        let shell = try self.shell(
            "duration: 2s\nschedule: [{at: 0.5s, fault: stop n1, for: 100ms}]"
        )
        let cluster = try Files.readText(shell.path("own.yaml"))
        try shell.write(cluster + "\nsystemd: {killSignal: SIGINT}\n", to: "own.yaml")
        let history = try await shell.run(store: "tern")
        let events = history.events(of: MemberStateEvent.self).map(\.event)
        #expect(events.first { $0.member == "n1" && $0.state == .stopping }?.signal == 2)
        let exits = try #require(history.header.first { $0.name == "exits" })
        #expect(!exits.value.contains("cutOff"))
    }

    @Test func `a program that is never ready fails the run`() async throws {
        let shell = try self.shell("program: {ready: {output: up, timeout: 100ms}}")
        #expect(
            try await shell.expect(3, "run try.yaml", script: "sleep 100").contains(
                "app1 was not ready"
            )
        )
    }

    @Test func `a dependency that fails makes the run inconclusive`() async throws {
        let shell = try self.shell(
            "duration: 1s",
            dependency: "until test -e go; do sleep 0.05; done; exit 7"
        )
        #expect(
            try await shell.expect(2, "run try.yaml --service", script: "touch go; sleep 100")
                .contains(
                    "dependency db ended"
                )
        )
    }

    @Test func `a restore is checked beside a program that writes`() async throws {
        let shell = try self.shell(
            "duration: 4s\nsequential: true\nschedule: [{at: 1s, fault: backup b.db}, {at: 2s, fault: restore b.db}]"
        )
        let script = "while :; do '\(try BuiltTool.path("ternctl"))' put own value; sleep 0.1; done"
        #expect(
            try await shell.expect(0, "run try.yaml --service", script: script).contains(
                "rolled back"
            )
        )
    }

    @Test func `slow-cpu takes processor time away, and its probe notices sabotage`() async throws {
        // The fault waits for the program, because Python takes seconds to start at this speed.
        let shell = try self.shell(
            """
            duration: 3s
            program: {ready: {output: up}, service: true}
            schedule: [{at: 0s, fault: slow-cpu app1 5%}]
            """
        )
        let script = """
            exec python3 -uc 'import time
            print("up")
            while True:
                print(time.process_time(), file=open("used", "a"))
                sum(range(10**5))'
            """
        try await shell.expect(0, "run try.yaml", script: script)
        let used = try Files.readText(shell.path("used")).split(separator: "\n").compactMap {
            Double($0)
        }
        #expect(try #require(used.max()) < 1.5)
        try await shell.expect(
            2,
            "run try.yaml --duration 500ms",
            script: "echo up; sleep 100",
            with: ["TERN_SABOTAGE": "slow-cpu"]
        )
    }
}
