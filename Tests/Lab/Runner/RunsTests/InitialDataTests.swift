import Experiments
import Foundation
import Histories
import LabEvents
import Platform
import Runs
import TestSupport
import Testing

@Suite struct InitialDataTests {
    private static let schedule =
        "rate: 50\nduration: 3s\nsequential: true\nworkload: {kind: kubernetes}\nschedule:\n- {at: 1s, fault: backup b.db}\n- {at: 2s, fault: restore b.db}\n"

    /// Saves `prod.db` with a marker key and value, and returns the root password if the cluster has one.
    private func saveSnapshot(in shell: Shell, users: Bool) async throws -> String? {
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: prod\nmembers: 1\n"
                + (users ? "users: auto" : ""),
            to: "prod.yaml"
        )
        _ = try await shell.succeed("up", "prod.yaml", "--store", "tern")
        _ = try await shell.succeed(
            "exec",
            "--",
            BuiltTool.path("ternctl"),
            "put",
            "/registry/pods/default/MARKER",
            "MARKER"
        )
        _ = try await shell.succeed("backup", "prod.db")
        let password = try? Files.readText("\(shell.root)/prod/tern-secrets/root.password")
        _ = try await shell.succeed("down", "-v")
        return password?.trimmingCharacters(in: .newlines)
    }

    @Test func `a run restores its timer's backups, and deletes them`() async throws {
        let shell = try Shell(
            experiment: """
                rate: 50
                duration: 6s
                sequential: true
                schedule:
                - {at: 1500ms, fault: restore @latest}
                - {at: 3s, fault: backup @latest}
                - {at: 4s, fault: restore @latest}
                """,
            cluster: "timer.yaml"
        )
        _ = try await self.saveSnapshot(in: shell, users: false)
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: timer\nmembers: 1\ndata: prod.db\n"
                + "tls: auto\nbackups: {every: 1s, keep: 1}",
            to: "timer.yaml"
        )
        let restores = try await shell.run(store: "tern").events(of: RestoreEvent.self)
        try #require(restores.count == 2)
        let secondBackup = try #require(restores[1].event.backupTime)
        #expect(restores[0].time < secondBackup && secondBackup < restores[1].time)
        #expect(!Files.exists(shell.latest.file("tern-backups")))
        let page = try Files.readText(shell.latest.file("report.html"))
        #expect(!page.contains("href=\"./tern-backups"))
    }

    @Test(arguments: ["4s", "1h"])
    func `a restore before the first backup is refused`(_ period: String) async throws {
        let shell = try Shell(
            experiment: "duration: 5s\nschedule:\n- {at: 2s, fault: restore @latest}\n",
            cluster: "timer.yaml"
        )
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: timer\nmembers: 1\nbackups: {every: \(period)}",
            to: "timer.yaml"
        )
        let result = try await shell.tern("run", "try.yaml", "--store", "tern")
        #expect(result.status == 64 && result.errors.contains("first backup"), "\(result.errors)")
        #expect(result.errors.contains("only a new cluster"))
    }

    @Test(arguments: ["tern", "etcd"])
    func `a run has the snapshot's keys, and leaves nothing of them`(_ store: String) async throws {
        let shell = try Shell(experiment: Self.schedule, cluster: "one")
        _ = try await self.saveSnapshot(in: shell, users: false)
        let before = try Files.read("\(shell.scratch.path)/prod.db")
        let check = """
            until "$0" get --prefix / | grep 'MA[R]KER'; do sleep 0.1; done
            until grep -q '"event":"fault"' "$TERN_SHARED_DIR/../history.jsonl"; do sleep 0.1; done
            """
        let result = try await shell.tern(
            "run",
            "try.yaml",
            "--store",
            store,
            "--data",
            "prod.db",
            "--wait",
            "10s",
            "--",
            "sh",
            "-c",
            check,
            BuiltTool.path("ternctl")
        )
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        #expect(try Files.read("\(shell.scratch.path)/prod.db") == before)
        let found = try await BuiltTool.run(
            "/bin/grep",
            ["-rlE", "--exclude=app1.log", "MARKER|TUFSS0VS", "."],
            directory: shell.scratch.path
        )
        #expect(found.output == "./prod.db\n")
        #expect(
            try shell.history().events(of: SampleEvent.self).contains {
                $0.event.database ?? 0 > 0 && $0.event.memory ?? 0 > 0
            }
        )
    }

    @Test func `a closed pipe leaves no copy of the snapshot, and that of a killed run is named`()
        async throws
    {
        let shell = try Shell(experiment: "rate: 20\nduration: 60s", cluster: "one")
        _ = try await self.saveSnapshot(in: shell, users: false)
        let run = "\"$0\" run try.yaml --store tern --data prod.db --out $1"
        let started = "until [ -e $1/supervisor.json ]; do sleep 0.05; done"
        for (name, script) in [
            ("piped", "\(run) 2>&1 | \(started); [ ${PIPESTATUS[0]} = 141 ]"),
            ("killed", "\(run) & \(started); kill -9 $!; wait; [ -e $1/data ] && \"$0\" ps"),
        ] {
            let result = try await BuiltTool.run(
                "/bin/bash",
                ["-c", script, BuiltTool.path("tern"), name],
                environment: shell.environment,
                directory: shell.scratch.path
            )
            #expect(result.status == 0, "\(name): \(result.errors)")
            #expect(result.errors.contains("a killed run left") == (name == "killed"))
            #expect(
                Files.exists("\(shell.scratch.path)/\(name)/data") == (name == "killed"),
                "\(name)"
            )
        }
    }

    @Test func `the scratch store of a killed start is deleted with its cluster`() async throws {
        try await Shell.use { shell in
            let up = try await shell.start("up", "one", "--store", "tern", "--data", "100MB")
            let isGenerating = try await eventually {
                try Files.list("\(shell.root)/one").contains {
                    Files.exists("\(shell.root)/one/\($0)/store/member/snap/db")
                }
            }
            up.signal(9)
            _ = await up.wait()
            #expect(isGenerating)
        }
    }

    @Test func `the resolved experiment of a run that may not compact can be run again`()
        async throws
    {
        let shell = try Shell(
            experiment: "workload: {kind: watch}\nrate: 50\nduration: 1s",
            cluster: "one"
        )
        _ = try await shell.tern("run", "try.yaml", "--store", "tern", "--data", "100KB")
        #expect(try Files.readText(shell.latest.experiment).contains("compact: 0"))
        try await shell.succeed("run", shell.latest.experiment, "--dry-run")
    }

    @Test func `a snapshot with users needs the root password`() async throws {
        let shell = try Shell(experiment: "rate: 50\nduration: 1s", cluster: "one")
        var environment = shell.environment
        let password = try await self.saveSnapshot(in: shell, users: true)
        for (given, status) in [(nil, 64), ("wrong", 64), (password, 0)] {
            environment["TERN_ROOT_PASSWORD"] = given
            let result = try await BuiltTool.run(
                BuiltTool.path("tern"),
                ["run", "try.yaml", "--store", "tern", "--data", "prod.db"],
                environment: environment,
                directory: shell.scratch.path
            )
            #expect(
                result.status == status
                    && result.errors.contains("the snapshot has users") == (status != 0),
                "\(result.errors)"
            )
            #expect(
                !Files.exists(shell.latest.file("data"))
                    && !Files.exists(shell.latest.file("tern-secrets"))
            )
        }
    }

    @Test(arguments: [
        ("absent.db", "no snapshot file"), ("3gb", "quota"), ("try.yaml", "cannot start from"),
    ])
    func `unusable data is refused`(_ data: String, _ words: String) async throws {
        let result = try await Shell(experiment: "").tern("run", "try.yaml", "--data", data)
        #expect(result.status == 64 && result.errors.contains(words), "\(result.errors)")
    }

    @Test func `data that nearly fills the quota of etcd fits in ternd`() async throws {
        try await Shell.use { shell in
            try shell.write(
                "apiVersion: tern/v1\nkind: Cluster\nname: c\nmembers: 1\n"
                    + "store: {flags: {quota-backend-bytes: 2000000}}",
                to: "c.yaml"
            )
            try await shell.succeed("up", "c.yaml", "--store", "etcd", "--data", "1600KB")
            try await shell.succeed("upgrade", "n1", "--store", "tern", "--force")
            try await shell.succeed("exec", "--", BuiltTool.path("ternctl"), "put", "a", "b")
        }
    }
}
