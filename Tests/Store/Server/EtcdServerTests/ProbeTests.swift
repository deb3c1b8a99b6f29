import Glibc
import TestSupport
import Testing

/// What load balancers and Kubernetes ask a member.
@Suite(.serialized) struct ProbeTests {
    @Test func `OPTIONS is answered well on every path of the client port`() async throws {
        let fixture = try await ternd()
        let port = fixture.members[0].clientPort
        for path in ["/", "*", "/health", "/version", "/v3/kv/range", "/nothing"] {
            #expect(askHTTP(port, "OPTIONS \(path)") == "200 ")
        }
        #expect(askHTTP(port, "GET /nothing") == "404 404 page not found\n")
    }

    @Test func `HEAD is answered as GET is, without the body`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let paths = [
            "/health", "/livez", "/readyz/non_learner", "/metrics", "/version", "/debug/vars",
            "/v2/keys/", "/v2/members", "/v2/machines", "/v2/stats/self", "/v2/auth/enable",
            "/v2/auth/users", "/v2/auth/roles/root",
        ]
        for path in paths {
            #expect(askHTTP(member.clientPort, "HEAD \(path)") == "200 ", "\(path)")
        }
        #expect(askHTTP(member.clientPort, "HEAD /v2/auth/users/none") == "404 ")
        for path in ["/version", "/members"] {
            #expect(askHTTP(member.peerPort, "HEAD \(path)") == "200 ")
        }
    }

    @Test func `a client that ends its sending with its request is answered`() async throws {
        let fixture = try await ternd()
        let request = Array("GET /version HTTP/1.0\r\n\r\n".utf8)
        for _ in 0..<20 {
            let answer = PlainExchange.ask(
                port: fixture.members[0].clientPort,
                request,
                endsSending: true
            )
            #expect(String(decoding: answer ?? [], as: UTF8.self).contains("etcdserver"))
        }
    }

    @Test func `a learner that has caught up is healthy, but not ready`() async throws {
        let flags = ["--compat-version=3.5"]
        let fixture = try await ternd(flags: flags)
        let (voter, ports) = (fixture.members[0], try FreePorts.pick(2))
        let (client, peer) = ("http://127.0.0.1:\(ports[0])", "http://127.0.0.1:\(ports[1])")
        try await voter.etcdctl.run(["member", "add", "b", "--learner", "--peer-urls=\(peer)"])
        let stage = try Stage()
        try stage.start(
            "b",
            Stage.member(try BuiltTool.path("ternd"), "b", client: client, peer: peer) + flags + [
                "--initial-cluster=a=http://127.0.0.1:\(voter.peerPort),b=\(peer)",
                "--initial-cluster-state=existing",
            ]
        )
        try await stage.hear("b", Stage.ready)
        #expect(try await eventually { askHTTP(ports[0], "GET /health").hasPrefix("200 ") })
        let readiness = askHTTP(ports[0], "GET /readyz")
        #expect(readiness.hasPrefix("503 ") && readiness.contains("[-]non_learner"))
        #expect(askHTTP(ports[0], "GET /readyz?exclude=non_learner") == "200 ok\n")
        stage.end("b", by: SIGKILL)
    }

    @Test func `probes are answered where --listen-metrics-urls says, without a leader too`()
        async throws
    {
        let fixture = try await ternd(2)
        let (left, lost) = (fixture.members[0], fixture.members[1])
        lost.kill()
        left.kill()
        let port = try FreePorts.pick(1)[0]
        try left.launch(adding: ["--listen-metrics-urls=http://127.0.0.1:\(port)"])
        #expect(try await eventually { askHTTP(port, "GET /livez") == "200 ok\n" })
        #expect(askHTTP(port, "GET /health?serializable=true").hasPrefix(#"200 {"health":"true""#))
        #expect(askHTTP(port, "GET /health").hasPrefix(#"503 {"health":"false""#))
        #expect(askHTTP(port, "GET /nothing") == "404 404 page not found\n")
        // Clients are served when it can serve them.
        try lost.launch()
        #expect(try await eventually { askHTTP(port, "GET /readyz") == "200 ok\n" })
        try await left.untilHealthy(deadline: .now + .seconds(60))
    }
}
