import EtcdAPI
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct GatewayTests {
    private static let put = #"{"key":"Zm9v","value":"YmFy"}"#

    @Test func `every path answers as Debian's etcd does`() async throws {
        let result = try await BuiltTool.run(
            "\(BuiltTool.repository())/scripts/differential",
            ["--right", try BuiltTool.path("ternd"), "gateway-*"],
            limit: .seconds(600)
        )
        #expect(result.status == 0, "\(result.output.suffix(3_000)) \(result.errors)")
    }

    @Test func `errors have the shape of the version that is shown`() async throws {
        let (new, old) = (try await ternd(), try await ternd(flags: ["--compat-version=3.5"]))
        func answers(_ fixture: EtcdFixture) -> [String] {
            let port = fixture.members[0].clientPort
            return [
                askHTTP(port, "POST /v3/kv/put"), askHTTP(port, "GET /v3/kv/put"),
                askHTTP(port, "POST /v3/watch", body: "x".utf8),
            ]
        }
        let (key, unread) = (
            #""etcdserver: key is not provided""#,
            #""the body is not a valid JSON WatchRequest: expected an object in UTF-8 at byte 0""#
        )
        let ofNew: [String] = [
            #"400 {"code":3,"message":\#(key)}"#,
            #"501 {"code":12,"message":"Method Not Allowed"}"#,
            #"400 {"error":{"code":3,"message":\#(unread)}}\#n"#,
        ]
        let ofOld: [String] = [
            #"400 {"error":\#(key),"code":3,"message":\#(key)}"#, "405 Method Not Allowed\n",
            #"400 {"error":{"grpc_code":3,"http_code":400,"message":\#(unread),"http_status":"Bad Request"}}\#n"#,
        ]
        #expect(answers(new) == ofNew)
        #expect(answers(old) == ofOld)
    }

    @Test func `a body is read however it was saved, and refused when it is too long`() async throws
    {
        let fixture = try await ternd(flags: ["--max-request-bytes=1000"])
        let port = fixture.members[0].clientPort
        let wide: [UInt8] = Self.put.utf8.flatMap { [$0, 0] as [UInt8] }
        for body in [Array("\u{FEFF}\(Self.put)\r\n".utf8), [0xFF, 0xFE] + wide] {
            #expect(askHTTP(port, "POST /v3/kv/put", body: body).hasPrefix("200 "))
        }
        #expect(try await fixture.members[0].read("foo") == "bar")
        for path in ["kv/put", "watch"] {
            #expect(askHTTP(port, "POST /v3/\(path)", body: wide).contains("byte order mark"))
            let endless = Array(#"{"key":""#.utf8) + repeatElement(65, count: 1_200_000)
            #expect(askHTTP(port, "POST /v3/\(path)", body: endless).hasPrefix("429 "))
        }
    }

    @Test
    func `no wish for another protocol holds up the next request`()
        async throws
    {
        let fixture = try await ternd()
        /// Asks twice, on one connection unless the member ends it.
        func twice(_ path: String, _ arguments: String...) async throws -> String {
            let url = fixture.members[0].clientURL + path
            let common = ["-s", "--max-time", "20", "-w", " %{http_code}\n", url, url]
            return try await BuiltTool.run("/usr/bin/curl", common + arguments).output
        }
        // So Java's HttpClient asks by default.
        let served = try await twice("/v3/kv/put", "--http2", "-d", Self.put)
        #expect(served.split(separator: "\n").map { $0.suffix(3) } == ["200", "200"])
    }

    @Test func `a call ends at its deadline, or at once when it demands a leader`() async throws {
        let fixture = try await ternd(2)
        let port = fixture.members[0].clientPort
        fixture.members[1].kill()
        #expect(try await eventually { try await fixture.members[0].status().leader == 0 })
        func put(_ header: String) -> String {
            askHTTP(port, "POST /v3/kv/put", headers: "\(header)\r\n", body: Self.put.utf8)
        }
        #expect(
            put("Grpc-Timeout: 50m") == #"504 {"code":4,"message":"context deadline exceeded"}"#
        )
        #expect(
            put("Grpc-Metadata-HasLeader: true")
                == #"503 {"code":14,"message":"etcdserver: no leader"}"#
        )
    }

    @Test func `HTTP can have ports of its own, and do without the gateway`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let port = try FreePorts.pick(1)[0]
        member.kill()
        try member.launch(
            adding: [
                "--listen-client-http-urls=http://127.0.0.1:\(port)", "--enable-grpc-gateway=false",
            ]
        )
        #expect(try await eventually { askHTTP(port, "GET /readyz") == "200 ok\n" })
        #expect(askHTTP(port, "POST /v3/kv/put", body: Self.put.utf8) == "404 404 page not found\n")
        #expect(!askHTTP(member.clientPort, "GET /readyz").hasPrefix("200"))
        #expect(try await member.read("foo") == "")
    }

    /// The page tells what it has heard by putting it, and the browser is ended when that is seen.
    @Test func `a page of another origin follows a watch with fetch and with a WebSocket`()
        async throws
    {
        // A file's origin is `null`, which only `*` allows.
        let fixture = try await ternd(flags: ["--cors=*"])
        let member = fixture.members[0]
        let directory = try TemporaryDirectory()
        let page = """
            <script type="module">
            const post = (path, body) => fetch("\(member.clientURL)/v3/" + path,
              {method: "POST", headers: {"Content-Type": "application/json"}, body: JSON.stringify(body)});
            const watch = await post("watch", {create_request: {key: btoa("said")}});
            const lines = watch.body.pipeThrough(new TextDecoderStream()).getReader();
            await post("kv/put", {key: btoa("said"), value: btoa("hello")});
            let text = "";
            while (text.split("\\n").length < 3) text += (await lines.read()).value;
            const value = JSON.parse(text.split("\\n")[1]).result.events[0].kv.value;
            const socket = new WebSocket("ws://127.0.0.1:\(member.clientPort)/v3/watch");
            socket.onopen = () => socket.send(JSON.stringify({create_request: {key: btoa("said"), start_revision: 1}}));
            socket.onmessage = ({data}) => {
              if (JSON.parse(data).result.events?.[0].kv.value == value) post("kv/put", {key: btoa("heard"), value});
            };
            </script>
            """
        try Files.writeAtomically(Array(page.utf8), to: "\(directory.path)/page.html")
        try await withProcess(
            [
                try ToolLookup.find("chromium", override: "TERN_CHROMIUM"), "--headless",
                "--no-sandbox",
                "--disable-gpu", "--disable-background-networking", "--remote-debugging-port=0",
                "--user-data-dir=\(directory.path)/profile", "file://\(directory.path)/page.html",
            ],
            output: "\(directory.path)/log"
        ) {
            let isHeard = try await eventually(within: .seconds(180)) {
                try await member.read("heard") == "hello"
            }
            #expect(isHeard)
        }
    }
}
