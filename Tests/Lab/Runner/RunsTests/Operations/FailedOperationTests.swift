import Basics
import ClusterModel
import Clusters
import Faults
import Foundation
import LabPlatform
import Platform
import Supervision
import TestSupport
import Testing

@Suite struct FailedOperationTests {
    @Test func `a restore is refused if a wal-dir is inside its data directory`() async throws {
        try await Shell.use { shell in
            let data = shell.path("data")
            try await shell.up(
                members: "[{name: n1, dataDirectory: \(data), flags: {wal-dir: \(data)/wal}}]"
            )
            try await shell.succeed("backup", "first.db")
            let result = try await shell.tern("restore", "first.db")
            #expect(result.status == 64, "\(result.errors)")
            #expect(result.errors.contains("the wal-dir of n1 is inside its data directory"))
            #expect(try await shell.value() == "first")
        }
    }

    @Test func `a restore is refused if a directory is a link or in use`() async throws {
        try await Shell.use { shell in
            try await shell.up(members: "1")
            try await shell.succeed("backup", "first.db")
            #expect(try await shell.tern("restore", "ops.yaml").status == 64)
            try await shell.succeed("stop", "n1")
            let data = "\(shell.directory.dataPath)/n1"
            try Files.makeDirectories("\(data)/lost+found")
            #expect(try await shell.tern("restore", "first.db").status == 64)
            try Files.remove("\(data)/lost+found")
            let lock = try FileLock.take("\(data)/member/wal/mine")
            #expect(try await shell.tern("restore", "first.db").errors.contains("is in use"))
            withExtendedLifetime(lock) {}
            try #require(
                rename(data, shell.path("moved")) == 0 && symlink(shell.path("moved"), data) == 0
            )
            #expect(try await shell.tern("restore", "first.db").errors.contains("symbolic link"))
            try Files.remove(data)
        }
    }

    @Test func `a restore keeps the cluster's authentication, and reports a backup's`() async throws
    {
        try await Shell.use { shell in
            for (name, users) in [("plain", ""), ("secure", "users: auto")] {
                let head =
                    "apiVersion: tern/v1\nkind: Cluster\nmembers: 1\nstore: {kind: etcd, flags: {bcrypt-cost: 4}}\n"
                try shell.write(head + "name: \(name)\n\(users)", to: "\(name).yaml")
                try await shell.succeed("up", "\(name).yaml")
                try await shell.succeed("backup", "-c", name, "\(name).db")
            }
            let restored = try await shell.succeed(
                "restore",
                "-c",
                "secure",
                "plain.db",
                "--bump-revision=5",
                "--mark-compacted"
            )
            #expect(restored.output.contains("authentication enabled"), "\(restored.output)")
            let locked = try await shell.tern("restore", "-c", "plain", "secure.db")
            #expect(
                locked.status == 3 && locked.errors.contains("it has users"),
                "\(locked.errors)"
            )
        }
    }

    @Test func `an addition that the store refuses stays on record, and leaves no member`()
        async throws
    {
        try await Shell.use { shell in
            try await shell.up(members: "1")
            try await shell.succeed("add", "n2", "--learner")
            let result = try await shell.tern("add", "n3", "--learner")
            #expect(
                result.status == 64 && result.errors.contains("too many learner"),
                "\(result.errors)"
            )
            guard case .faults(let records) = try await shell.directory.client.send(.faults) else {
                throw FixtureError("the supervisor did not list its faults")
            }
            #expect(records.map(\.outcome) == [.effective, .notHealed])
            #expect(try shell.record().members.map(\.name) == ["n1", "n2"])
            #expect(try shell.record().pendingOperation == nil)

            // A member is still found after its peer URL was changed by hand.
            func members() async throws -> [Substring] {
                try await shell.ternctl("member", "list").split(separator: "\n")
            }
            let learner = try #require(try await members().first { $0.contains(", n2, ") })
            let port = try #require(try shell.record()["n2"]).advertisePeerURL.port
            try await shell.ternctl(
                "member",
                "update",
                String(learner.prefix { $0 != "," }),
                "--peer-urls=http://localhost:\(port)"
            )
            try await shell.succeed("remove", "n2")
            #expect(try await members().count == 1)
        }
    }

    @Test func `a restore that fails halfway stays pending until tern up completes it`()
        async throws
    {
        try await Shell.use { shell in
            // A file that appears after the checks keeps the restored directory from moving in.
            let obstacle = "\(shell.directory.dataPath)/n1/late"
            let script = """
                #!/bin/sh
                case "$*" in *restore*) touch "\(obstacle)" ;; esac
                exec "\(try BuiltTool.path("ternctl"))" "$@"
                """
            try Files.writeAtomically(Array(script.utf8), to: shell.path("ternctl"), mode: 0o755)
            try shell.writeCluster(members: "1")
            // tern uses the ternctl beside it.
            try FileManager.default.copyItem(
                atPath: BuiltTool.path("tern"),
                toPath: shell.path("tern")
            )
            let up = try await BuiltTool.run(
                shell.path("tern"),
                ["up", "ops.yaml"],
                environment: shell.environment,
                directory: shell.scratch.path
            )
            try #require(up.status == 0, "\(up.errors)")
            try await shell.ternctl("put", "key", "first")
            try await shell.succeed("backup", "first.db")
            try await shell.ternctl("put", "key", "second")
            let failed = try await shell.tern("restore", "first.db")
            try Files.remove(obstacle)
            #expect(failed.status == 3, "\(failed.errors)")
            #expect(try await shell.tern("start", "n1").errors.contains("restore"))
            try await shell.succeed("down")
            _ = try await shell.resume()
            #expect(try await shell.value() == "first")
        }
    }

    @Test func `a paused member counts towards the quorum once it is killed and started`()
        async throws
    {
        try await Shell.use { shell in
            try await shell.up(members: "1")
            try await shell.succeed("pause", "n1")
            #expect(try await shell.tern("compact").errors.contains("no quorum"))
            try await shell.succeed("kill", "n1")
            try await shell.succeed("start", "n1")
            let status = try await shell.directory.client.status()
            try #require(status.activeFaults.contains { $0.fault.kind == .pause })
            try await shell.succeed("compact")
        }
    }
}
