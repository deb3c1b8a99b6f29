import Glibc
import Platform
import TestSupport
import Testing

@Suite struct GracefulStopTests {
    /// A pipe that is read in steps keeps the download going for over a second after the signal.
    @Test(arguments: [false, true])
    func `a snapshot that is being read is completed`(overGRPC: Bool) async throws {
        let member = try MovingMember()
        let pid = try member.stage.start("a", member.command("ternd", ["--client-threads=1"]))
        try await member.stage.hear("a", Stage.ready)
        try await member.put(0..<20, bytes: 1 << 20)
        let request =
            overGRPC
            ? "--http2-prior-knowledge -HContent-Type:application/grpc --data-binary @empty "
                + "\(member.client)/etcdserverpb.Maintenance/Snapshot"
            : "-d{} \(member.client)/v3/maintenance/snapshot"
        let script = #"""
            set -o pipefail; printf '\0\0\0\0\0' > empty
            curl -sS --noproxy '*' \#(request) | {
                head -c 1 > /dev/null; kill \#(pid)
                for step in 1 2 3 4; do head -c 1000000 > /dev/null; sleep 0.3; done
                wc -c
            }
            """#
        let result = try await member.stage.run(["bash", "-c", script])
        #expect(result.status == 0, "\(result.errors)")
        let restBytes = Int(result.output.filter(\.isNumber)) ?? 0
        #expect(restBytes > (20 << 20) - 4_000_000)
    }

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
