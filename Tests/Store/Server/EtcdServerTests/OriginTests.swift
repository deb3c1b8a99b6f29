import EtcdAPI
import Platform
import TestSupport
import Testing

/// Requests from web pages.
@Suite(.serialized) struct OriginTests {
    private static let put = Array(#"{"key":"YQ=="}"#.utf8)

    @Test func `by default a page is refused on every port`() async throws {
        let probes = try FreePorts.pick(1)[0]
        let fixture = try await ternd(flags: ["--listen-metrics-urls=http://127.0.0.1:\(probes)"])
        let member = fixture.members[0]
        let requests =
            ["POST /v3/kv/put", "OPTIONS /v3/kv/put", "PUT /v2/keys/k", "GET /v2/keys/"]
            .map { (member.clientPort, $0) }
            + [(member.peerPort, "POST /leases"), (probes, "GET /metrics")]
        // The last is that of a page whose name resolves to the member.
        for origin in ["http://page.example", "null", "http://127.0.0.1"] {
            for (port, line) in requests {
                let answer = askHTTP(port, line, headers: "Origin: \(origin)\r\n", body: Self.put)
                #expect(answer.hasPrefix("403 "), "\(line) from \(origin): \(answer)")
            }
        }
        let stage = try Stage()
        try await stage.shell(#"printf '\0\0\0\0\3\12\1a' > put"#)
        // A stream is refused at its headers. If curl has a body left to send then, it drops the answer.
        let calls = [("KV/Put", ["--data-binary", "@put"]), ("Watch/Watch", ["-X", "POST"])]
        for (method, body) in calls {
            let result = try await stage.run(
                ["curl", "-sSi", "--noproxy", "*", "--http2-prior-knowledge"] + body + [
                    "-HContent-Type: application/grpc", "-HOrigin: http://page.example",
                    "http://127.0.0.1:\(member.clientPort)/etcdserverpb.\(method)",
                ]
            )
            #expect(result.output.contains("grpc-status: 7"), "\(result.output)\(result.errors)")
        }
        #expect(try await member.status().header?.revision == 1)
        #expect(askHTTP(member.clientPort, "GET /v2/keys/k").hasPrefix("404 "))
        let log = try Files.readText(member.logPath)
        let lines = log.split(separator: "\n").filter { $0.contains("not allowed by --cors") }
        #expect(lines.first?.contains("page.example") == true)
        // There were 17 refusals; a slow machine may need more than one pause for them.
        #expect(lines.count < 8)
    }

    @Test(arguments: [("https://page.example", "403"), ("*", "200")])
    func `--cors admits the pages that it lists`(_ list: String, _ others: String) async throws {
        let fixture = try await ternd(flags: ["--cors=\(list)"])
        for (origin, status) in [("https://page.example", "200"), ("http://page.example", others)] {
            let answer = askHTTP(
                fixture.members[0].clientPort,
                "POST /v3/kv/put",
                headers: "Origin: \(origin)\r\n",
                body: Self.put
            )
            #expect(answer.hasPrefix(status), "\(origin): \(answer)")
        }
    }
}
