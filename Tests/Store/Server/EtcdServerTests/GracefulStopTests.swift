import Glibc
import Platform
import TestSupport
import Testing

@Suite struct GracefulStopTests {
    @Test func `Go clients with a password keep their watches while their only member restarts`()
        async throws
    {
        let stage = try Stage()
        let ports = try FreePorts.pick(2)
        let client = "http://127.0.0.1:\(ports[0])"
        let command =
            Stage.member(
                try BuiltTool.path("ternd"),
                "a",
                client: client,
                peer: "http://127.0.0.1:\(ports[1])"
            ) + ["--bcrypt-cost=4"]
        try stage.start("a", command)
        try await stage.hear("a", Stage.ready)
        _ = try await stage.etcdctl(client, "user", "add", "root:pw")
        _ = try await stage.etcdctl(client, "user", "grant-role", "root", "root")
        _ = try await stage.etcdctl(client, "auth", "enable")
        let watchers = ["w1", "w2", "w3"]
        for name in watchers {
            let flags = ["--endpoints=\(client)", "--dial-timeout=60s", "--user=root:pw"]
            try stage.start(name, [try ToolLookup.etcdctl()] + flags + ["watch", "--rev=1", "k"])
        }
        for round in 0..<3 {
            if round > 0 {
                stage.end("a", by: SIGTERM)
                try stage.start("a", command)
            }
            let value = "round-\(round)"
            _ = try await stage.etcdctl(
                client,
                "--dial-timeout=60s",
                "--user=root:pw",
                "put",
                "k",
                value
            )
            for name in watchers {
                let log = { try Files.readText("\(stage.path)/\(name).log") }
                _ = try await eventually { try log().contains(value) || log().contains("canceled") }
                let said = try log()
                try #require(said.contains(value), "\(said)")
            }
        }
    }
}
