import LabEvents
import Launchers
import Experiments
import ClusterModel
import Clusters
import Disks
import Faults
import Histories
import Platform
import Runs
import Supervision
import TestSupport
import Testing
import Tracing

@Suite(
    .enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19"),
    .enabled(if: TestMachine.isX86, "needs x86-64")
)
struct ClockAndPointTests {
    private static let cluster = DiskFaultTests.cluster().replacing("name: one", with: "name: ops")

    private static func withMember(
        _ store: String,
        sabotage: String = "",
        _ body: (Shell) async throws -> Void
    ) async throws {
        try await Shell.use { shell in
            try shell.write(Self.cluster, to: "ops.yaml")
            let up = ["up", "ops.yaml", "--store", store, "--disk-faults"]
            try #require(try await shell.tern(up, with: ["TERN_SABOTAGE": sabotage]).status == 0)
            try await body(shell)
        }
    }

    /// Grants a lease, and returns a function for the seconds that have passed on the member's clock.
    private static func stopwatch(_ shell: Shell) async throws -> () async throws -> Int {
        let id = String(try await shell.ternctl("lease", "grant", "9000").split(separator: " ")[1])
        return {
            let text = try await shell.ternctl("lease", "timetolive", id)
            return try 9_000 - #require(
                text.firstMatch(of: /remaining\((\d+)s\)/).flatMap { Int($0.1) }
            )
        }
    }

    @Test func `etcd's leases see a forward jump, which the heal does not take back`() async throws
    {
        try await Self.withMember("etcd") { shell in
            let elapsed = try await Self.stopwatch(shell)
            for jump in ["+1000s", "-1h30s"] {
                try await shell.succeed("clock", "n1", jump)
                #expect(try await (1_000..<1_500).contains(elapsed()))
                #expect(
                    try await shell.tern("clock", "n1", jump).errors.contains("already changes")
                )
                try await shell.succeed("heal")
                #expect(try await (1_000..<1_500).contains(elapsed()))
            }
        }
    }

    @Test func `a strobe spares etcd's leases`() async throws {
        try await Self.withMember("etcd") { shell in
            let elapsed = try await Self.stopwatch(shell)
            try await shell.succeed("clock", "n1", "+1000s", "--strobe", "20ms")
            #expect(try await elapsed() < 500)
            // Several intervals must pass.
            try await Task.sleep(for: .milliseconds(200))
            let healed = try await shell.succeed("heal", "-v").output
            #expect(healed.contains(/further jumps: [1-9]/), "\(healed)")
        }
    }

    @Test func `a delay finds a function that etcd executes`() async throws {
        let steps = (1...6).map {
            "  - {at: \($0)s, fault: 'delay n1 5ms --at call:*', for: 500ms, optional: true}\n"
        }
        let shell = try Shell(
            experiment: "rate: 100\nduration: 7s\nsequential: true\nschedule:\n\(steps.joined())",
            cluster: "one"
        )
        let result = try await shell.tern("run", "try.yaml", "--store", "etcd", "--out", "run")
        let history = try Files.readText(shell.path("run/history.jsonl"))
        #expect(history.contains(/a thread was held at \S+\.\S/), "\(result.output)")
    }

    @Test func `the stacks of a C program show the functions that it executes`() async throws {
        let shell = try Shell()
        try shell.write(
            """
            #include <unistd.h>
            void unused(void) { _exit(1); }
            void rest(void) { usleep(1000); }
            int main(void) { for (int i = 0; i < 60000; i++) rest(); }
            """,
            to: "program.c"
        )
        let program = shell.path("program")
        let built = try await BuiltTool.run(
            "/usr/bin/env",
            ["clang", "-O0", "-o", program, shell.path("program.c")]
        )
        try #require(built.status == 0, "\(built.errors)")
        let child = try await ChildProcess.start(ProcessPlan(program, []))
        defer { ProcessTable.kill(child.identity) }
        let process = TracedProcess(child.identity)
        // The kernel maps the program a moment after its start is reported.
        try #require(try await eventually { (try? process.functions()) != nil })
        let table = try #require(try process.functions())
        let isFound = try await eventually {
            let names = try process.likelyFunctions(in: table).map(\.name)
            return names.contains("rest") && !names.contains("unused")
        }
        #expect(isFound)
    }

    @Test(arguments: ["etcd", "tern"])
    func `a drift outlasts a restart, and leaves a paused member paused`(
        _ store: String
    ) async throws {
        try await Self.withMember(store) { shell in
            try await shell.succeed("clock", "n1", "--rate", "8")
            try await shell.succeed("restart", "n1")
            let start = ContinuousClock.now
            let elapsed = try await Self.stopwatch(shell)
            #expect(try await eventually { try await .seconds(elapsed() - 2) > (.now - start) * 2 })
            try await shell.succeed("pause", "n1")
            try await shell.succeed("heal", "1")
            let pid = try #require(try await shell.directory.client.status().members[0].process.pid)
            #expect(ProcessTable.isFrozen(pid))
            try await shell.succeed("heal")
        }
    }

    /// The copy of the database exists only during a defragmentation.
    @Test(arguments: [
        ("etcd", "backend.defragdb"), ("etcd", "rename:db"), ("tern", "sync:db.tmp*"),
    ])
    func `a member is paused and killed exactly at its point`(
        _ store: String,
        _ point: String
    ) async throws {
        try await Self.withMember(store) { shell in
            try await shell.ternctl("put", "key", "kept")
            let member = try shell.record().members[0]
            for verb in ["pause", "kill"] {
                let fault = try await shell.start(verb, "n1", "--at", point)
                let defrag = [
                    "--endpoints=\(member.advertiseClientURL)", "--command-timeout=500ms",
                    "--dial-timeout=500ms", "defrag",
                ]
                while fault.exitStatus == nil {
                    _ = try await BuiltTool.run(BuiltTool.path("ternctl"), defrag)
                }
                #expect(fault.exitStatus == .exited(0))
                let files = try Files.list("\(member.dataDirectory)/member/snap")
                #expect(files.contains { $0.hasPrefix("db.tmp") }, "\(files)")
                try await shell.succeed("heal")
                #expect(try await shell.value() == "kept")
            }
        }
    }

    @Test func `a delay holds its goroutine, and lets garbage collections pass`() async throws {
        try await Shell.use { shell in
            try shell.write(
                Self.cluster.replacing("store: {", with: "store: {environment: {GOGC: '1'}, "),
                to: "ops.yaml"
            )
            try await shell.succeed("up", "ops.yaml", "--store", "etcd")
            try await shell.succeed(
                "delay",
                "n1",
                "1m",
                "--at",
                "etcdserver.EtcdServer.applyEntryNormal"
            )
            let endpoint = try "--endpoints=\(shell.record().members[0].advertiseClientURL)"
            let put = [endpoint, "--command-timeout=300ms", "put", "key", "late"]
            #expect(try await BuiltTool.run(BuiltTool.path("ternctl"), put).status != 0)
            // Large requests fill the heap.
            for _ in 0..<5 {
                try await shell.ternctl(
                    "get",
                    "--consistency=s",
                    String(repeating: "k", count: 100_000)
                )
            }
            #expect(try await !shell.ternctl("get", "--consistency=s", "key").contains("late"))
            try await shell.succeed("heal")
            #expect(try await shell.value() == "late")
        }
    }

    @Test func `a disk fault on a later file is judged at its heal`() async throws {
        try await Self.withMember("tern") { shell in
            for (latency, file, status) in [("1ms", "db.tmp*", Int32(0)), ("forever", "absent", 2)]
            {
                try await shell.succeed("slow-disk", "n1", latency, "--file", file)
                try await shell.succeed("defrag", "n1")
                let result = try await shell.tern("heal")
                #expect(result.status == status, "\(result.output)\(result.errors)")
                #expect(result.errors.contains("no sync was affected") == (status == 2))
            }
        }
    }

    @Test func `functions are found in a table without its own section`() async throws {
        let (scratch, etcd) = (try TemporaryDirectory(), try ToolLookup.etcd())
        let merged = "\(scratch.path)/etcd"
        _ = try await BuiltTool.run(
            "objcopy",
            ["--rename-section", ".gopclntab=.data.rel.ro", etcd, merged]
        )
        let addresses = try [etcd, merged].map {
            try GoFunctions(file: $0)?.matching("wal.WAL.Save").first?.address
        }
        #expect(addresses[0] != nil && addresses[0] == addresses[1])
    }

    @Test func `probes notice sabotage, and unknown functions are refused`() async throws {
        try await Self.withMember("etcd", sabotage: "clock,kill,pause") { shell in
            let cases: [(String, Int32, String)] = [
                ("clock n1 +1s", 2, "shows the true time"),
                ("kill n1 --at @wal", 2, "no thread was held"),
                ("pause n1 --at sync", 2, "no thread was held"),
                ("kill n1 --at wal.Absent", 64, "no such function"),
                ("kill n1 --at init.0", 64, "ambiguous"),
            ]
            for (command, status, reason) in cases {
                let result = try await shell.tern(command.split(separator: " ").map(String.init))
                #expect(
                    result.status == status && result.errors.contains(reason),
                    "\(result.errors)"
                )
            }
        }
    }

    @Test(arguments: [("etcd", "wal.WAL.Sav"), ("tern", "wal.WAL.Save")])
    func `a run refuses an unknown function before it starts`(
        _ store: String,
        _ name: String
    ) async throws {
        let shell = try Shell(experiment: "schedule: [{at: 1s, fault: kill n1 --at \(name)}]")
        let result = try await shell.tern("run", "--store", store, "--", "try.yaml")
        #expect(
            result.status == 64 && result.errors.contains("no such Go function"),
            "\(result.errors)"
        )
    }

    @Test func `a run allows for a jump, and applies its flags`() async throws {
        let experiment = """
            flags: {snapshot-count: [20, 21]}
            workload: {kind: lease, ttl: 100}
            rate: 100
            duration: 3s
            sequential: true
            expectations: {lease: true}
            schedule:
            - {at: 500ms, fault: clock n1 +1h}
            - {at: 1800ms, fault: kill n1 --at snap.Snapshotter.save, for: 100ms}
            """
        let shell = try Shell(experiment: experiment, cluster: "ops.yaml")
        try shell.write(Self.cluster, to: "ops.yaml")
        #expect(
            try await shell.run(store: "etcd").faults.map(\.outcome) == [.effective, .effective]
        )
        #expect(try Files.readText(shell.latest.experiment).contains(/snapshot-count: "2[01]"/))
    }
}
