import Platform
import TestSupport
import Testing

/// HTTP on a client port with TLS.
@Suite(.serialized) struct SecurePortTests {
    private static func start(_ stage: Stage) async throws -> String {
        let ports = try FreePorts.pick(2)
        let url = "https://127.0.0.1:\(ports[0])"
        let ternd = try BuiltTool.path("ternd")
        try stage.start(
            "a",
            Stage.member(ternd, "a", client: url, peer: "http://127.0.0.1:\(ports[1])")
                + Certificates.flags("good")
        )
        try await stage.hear("a", Stage.ready)
        return url
    }

    private static let curl =
        "curl -sS --noproxy '*' --max-time 60 --cacert ca.crt --cert good.crt --key good.key"

    @Test func `one HTTP/2 connection carries gRPC and every HTTP route`() async throws {
        let stage = try await Certificates.stage()
        let url = try await Self.start(stage)
        // The value is larger than HTTP/2's windows and than the stream's buffer.
        try await stage.shell(
            #"""
            printf '\0\0\0\0\0' > empty
            head -c 1200000 /dev/urandom | base64 -w0 > value
            { printf '{"key":"aw==","value":"'; cat value; printf '"}'; } > put
            """#
        )
        let requests = [
            "\(url)/etcdserverpb.Maintenance/Status -H content-type:application/grpc --data-binary @empty",
            "\(url)/health", "\(url)/metrics", "\(url)/absent",
            "\(url)/v3/kv/put -H expect:100-continue -d @put",
            #"\#(url)/v3/kv/range -d '{"key":"aw=="}'"#,
            "\(url)/v2/keys/k?ttl=600 -X PUT -d value=v",
        ]
        let options = Self.curl.dropFirst("curl".count)
        let line = requests.enumerated().map {
            "\(options) --http2 -w '%{http_code}/%{http_version}/%{num_connects} ' -o out\($0) \($1)"
        }.joined(separator: " --next ")
        let result = try await stage.run(["/bin/sh", "-c", "curl \(line)"])
        #expect(
            result.output == "200/2/1 200/2/0 200/2/0 404/2/0 200/2/0 200/2/0 201/2/0 ",
            "\(result.errors)"
        )
        func read(_ name: String) throws -> String { try Files.readText("\(stage.path)/\(name)") }
        #expect(try read("out1").contains(#""health":"true""#))
        #expect(try read("out6").contains(#""ttl":600"#))
        try await stage.shell(
            #"sed 's/.*"value":"\([^"]*\)".*/\1/' out5 | tr -d '\n' | cmp - value"#
        )
    }

    @Test func `a request is answered although it comes with the handshake's end and the input's`()
        async throws
    {
        let stage = try await Certificates.stage()
        let url = try await Self.start(stage)
        let script = #"""
            import socket, ssl, sys
            context = ssl.create_default_context(cafile="ca.crt")
            context.load_cert_chain("good.crt", "good.key")
            incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
            tls = context.wrap_bio(incoming, outgoing, server_hostname="127.0.0.1")
            connection = socket.create_connection(("127.0.0.1", sys.argv[1].split(":")[2]), 60)
            for _ in range(100):
                try:
                    tls.do_handshake()
                    break
                except ssl.SSLWantReadError:
                    connection.sendall(outgoing.read())
                    incoming.write(connection.recv(65536))
            tls.write(b"GET /version HTTP/1.1\r\nHost: a\r\n\r\n")
            connection.sendall(outgoing.read(), socket.MSG_MORE)
            connection.shutdown(socket.SHUT_WR)
            incoming.write(connection.makefile("rb").read())
            print(tls.read().decode())
            """#
        let result = try await stage.run(["/usr/bin/python3", "-c", script, url])
        #expect(result.output.hasPrefix("HTTP/1.1 200"), "\(result.errors)")
    }

    @Test func `a JSON watch streams over HTTP/2, and ends when its client leaves`() async throws {
        let stage = try await Certificates.stage()
        let url = try await Self.start(stage)
        let request = #"-d '{"create_request":{"key":"aw=="}}'"#
        try stage.start(
            "watch",
            ["/bin/sh", "-c", "exec \(Self.curl) -Ni --http2 \(url)/v3/watch \(request)"]
        )
        try await stage.hear("watch", "HTTP/2 200")
        try await stage.hear("watch", #""created":true"#)
        _ = try await stage.curl(
            "good",
            "\(url)/v3/kv/put",
            "-d",
            #"{"key":"aw==","value":"dg=="}"#
        )
        try await stage.hear("watch", #""value":"dg==""#)
        func hasWatchers(_ count: Int) async throws -> Bool {
            try await stage.curl("good", "\(url)/metrics").contains("mvcc_watcher_total \(count)\n")
        }
        #expect(try await hasWatchers(1))
        stage.end("watch", by: 9)
        #expect(try await eventually { try await hasWatchers(0) })
    }

    @Test(arguments: ["HTTP/1.0", #"HTTP/1.1\r\nHost: a\r\nConnection: close"#])
    func `a connection that the member closes ends with close_notify`(request: String) async throws
    {
        let stage = try await Certificates.stage()
        let address = try await Self.start(stage).dropFirst("https://".count)
        let client = "openssl s_client -quiet -msg -connect \(address) -cert good.crt -key good.key"
        let result = try await stage.run([
            "/bin/sh", "-c", #"printf 'GET /health \#(request)\r\n\r\n' | \#(client)"#,
        ])
        #expect(result.output.contains(#""health":"true""#))
        let lines = result.output.split(separator: "\n")
        #expect(lines.contains { $0.contains("<<<") && $0.contains("close_notify") })
        #expect(result.status == 0, "\(result.errors)")
    }
}
