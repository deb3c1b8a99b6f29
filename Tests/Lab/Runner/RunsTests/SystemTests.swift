import Glibc
import Platform
import TestSupport
import Testing

/// Runs on systems without etcd's API.
@Suite struct SystemTests {
    /// Runs an experiment on the system of `tern init --system`, with a text in that file replaced.
    private func run(
        _ experiment: String,
        replacing old: String = "toy",
        with new: String = "toy"
    ) async throws -> ToolResult {
        let shell = try Shell(
            experiment: "rate: 40\nclients: 2\nclientTimeout: 3s\n\(experiment)",
            cluster: "./system.yaml"
        )
        let file = try await shell.succeed("init", "--system").output
        try #require(file.contains(old))
        try shell.write(file.replacing(old, with: new), to: "system.yaml")
        return try await shell.ternWithoutRoot("run try.yaml")
    }

    @Test func `a sound system holds under every class of fault`() async throws {
        let faults = [
            "kill db1", "pause @service:db", "cut db1 @clients --one-way", "slow-disk db1 20ms",
            "slow-cpu db1 50%", "power-loss @leader",
        ]
        let steps = faults.enumerated().map { "{at: \($0 + 1)s, fault: \"\($1)\", for: 700ms}" }
        let result = try await self.run(
            "duration: 8s\nsequential: true\nschedule: [\(steps.joined(separator: ", "))]"
        )
        #expect(
            result.status == 0 && result.output.contains("All 6 faults took effect"),
            "\(result.output)\(result.errors)"
        )
    }

    @Test(arguments: [
        ("@all", 0, "db2 had written no file"), ("db2", 2, "no intercepted writes"),
    ])
    func `a power loss needs one target that writes files`(
        _ target: String,
        _ status: Int,
        _ words: String
    ) async throws {
        let result = try await self.run(
            "duration: 2s\nsequential: true\nschedule: [{at: 1s, fault: power-loss \(target), for: 200ms}]",
            replacing: "sqlite3.connect(",
            with: "sqlite3.connect(':memory:' if os.environ['TERN_MEMBER'] == 'db2' else "
        )
        let text = result.output.replacing(/\s+/, with: " ")
        #expect(result.status == status && text.contains(words), "\(text)\(result.errors)")
    }

    @Test func `keys are letters and digits beside a program too`() async throws {
        let print = "print(json.dumps({\"id\": request"
        let result = try await self.run(
            "duration: 3s\nprogram: {command: [sleep, '1000'], service: true}",
            replacing: print,
            with: "assert request.get('key', 'a').isalnum()\n          \(print)"
        )
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    @Test func `a power loss names the files that it cannot follow`() async throws {
        let result = try await self.run(
            "workload: {kind: set}\nduration: 4s\nschedule: [{at: 1s, fault: power-loss db1, for: 500ms}]",
            replacing: "db.execute(\"pragma synchronous = extra\")",
            with: "db.execute(\"pragma journal_mode = wal\")"
        )
        #expect(
            result.output.replacing(/\s+/, with: " ").contains("did not test db1/db-shm"),
            "\(result.output)\(result.errors)"
        )
    }

    @Test(arguments: [
        ("if request['op'] == 'read': answer['value'] = 'invented'", 1, "never written"),
        ("if request['id'] == 9: print('debug output')", 2, "debug output"),
        ("if request['id'] > 1: answer['outcome'] = 'fine'", 3, "fine"),
        ("if request['id'] == 25: import time; time.sleep(5)", 0, "Holds"),
        ("if request['id'] == 15: os._exit(1)", 0, "Holds"),
        ("print(json.dumps({'id': max(1, request['id'] - 1), **answer}), flush=True)", 0, "Holds"),
    ])
    func `a faulty client gives no wrong verdict`(
        _ line: String,
        _ status: Int32,
        _ words: String
    ) async throws {
        let print = "print(json.dumps({\"id\": request"
        let result = try await self.run(
            "duration: 5s",
            replacing: print,
            with: "\(line)\n          \(print)"
        )
        #expect(
            result.status == status && (result.output + result.errors).contains(words),
            "\(result.output)\(result.errors)"
        )
    }

    @Test func `a fault or a workload of etcd is refused`() async throws {
        for experiment in [
            "schedule: [{at: 1s, fault: defrag @all}]", "workload: {kind: watch}",
            "schedule: [{at: 1s, fault: kill @service:other}]",
        ] {
            #expect(try await self.run(experiment).status == 64)
        }
    }

    @Test func `a partitioned primary of Redis loses acknowledged writes`() async throws {
        let shell = try Shell()
        // Debian's redis-tools has the server under another name, and starts no service.
        let server = try #require(Executables.find("redis-check-rdb"), "run scripts/prepare test")
        #expect(symlink(server, shell.path("redis-server")) == 0)
        // After a split vote, the sentinels wait four seconds.
        let example = "\(BuiltTool.repository())/examples/redis"
        let experiment = try Files.readText("\(example)/failover.yaml")
            .replacing("./", with: "\(example)/")
            .replacing("for: 7s", with: "for: 13s")
            .replacing("duration: 12s", with: "duration: 18s")
        try shell.write(experiment, to: "failover.yaml")
        let result = try await shell.tern(
            "run",
            "failover.yaml",
            with: ["PATH": "\(shell.scratch.path):/usr/bin:/bin"]
        )
        #expect(
            result.status == 1 && result.output.contains("missing from the final reads"),
            "\(result.output)\(result.errors)"
        )
    }
}
