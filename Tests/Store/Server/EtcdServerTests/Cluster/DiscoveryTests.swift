import Glibc
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct DiscoveryTests {
    private static let size = "/_etcd/registry/t/_config/size"

    private static func member(_ name: String, as given: String? = nil) throws -> [String] {
        Stage.member(
            try BuiltTool.path("ternd"),
            given ?? name,
            client: "unix://\(name):1",
            peer: "unix://\(name):2"
        ) + [
            "--data-dir=\(name)", "--discovery-token=t",
            "--discovery-endpoints=unix://nobody:1,unix://localhost:1",
        ]
    }

    private static func serve(_ stage: Stage, with program: String) async throws {
        let command = Stage.member(
            program,
            "s",
            client: "unix://localhost:1",
            peer: "unix://localhost:2"
        )
        try stage.start("s", command + ["--initial-cluster=s=unix://localhost:2"])
        try await stage.hear("s", Stage.ready)
    }

    private static func refusal(_ stage: Stage, _ command: [String]) async throws -> String {
        let result = try await stage.run(command)
        #expect(result.status == 1)
        return result.errors
    }

    @Test(arguments: ["etcd", "ternd"])
    func `the first to register at another cluster found theirs, once`(service: String) async throws
    {
        let stage = try Stage()
        let program = service == "etcd" ? try ToolLookup.etcd() : try BuiltTool.path("ternd")
        try await Self.serve(stage, with: program)
        #expect(try await Self.refusal(stage, Self.member("a")).contains("size key not found"))
        _ = try await stage.etcdctl("unix://localhost:1", "put", Self.size, "0")
        #expect(try await Self.refusal(stage, Self.member("a")).contains("size key is bad"))
        _ = try await stage.etcdctl("unix://localhost:1", "put", Self.size, "2")

        // One that is killed while it waits has its place when it comes back.
        for start in 1...2 {
            stage.end("a", by: SIGKILL)
            try stage.start("a", Self.member("a"))
            try await stage.hear("a", "waiting for peers from discovery service", times: start)
        }
        try stage.start("b", Self.member("b"))
        try await stage.hear("a", Stage.ready)
        try await stage.hear("b", Stage.ready)
        let listed = try await stage.etcdctl("unix://a:1", "member", "list").split(separator: "\n")
        let registry = try await stage.etcdctl("unix://localhost:1", "get", "--prefix", "/_etcd")
        #expect(listed.count == 2)
        for row in listed.map({ $0.split(separator: ", ") }) {
            #expect(registry.contains("/_etcd/registry/t/members/\(row[0])\n\(row[2])=\(row[3])\n"))
        }
        #expect(try await Self.refusal(stage, Self.member("c")).contains("cluster is full"))

        stage.end("s", by: SIGKILL)
        stage.end("b", by: SIGKILL)
        try stage.start("b", Self.member("b"))
        try await stage.hear("b", Stage.ready, times: 2)
    }

    @Test func `a member waits for the service, and two of one name are refused`() async throws {
        let stage = try Stage()
        try await Self.serve(stage, with: try BuiltTool.path("ternd"))
        _ = try await stage.etcdctl("unix://localhost:1", "put", Self.size, "2")
        stage.end("s", by: SIGKILL)
        try stage.start("a", Self.member("a"))
        try await stage.hear("a", "retry connecting to discovery service")
        try await Self.serve(stage, with: try BuiltTool.path("ternd"))
        try await stage.hear("a", "waiting for peers")
        let twin = try await Self.refusal(stage, Self.member("b", as: "a"))
        #expect(twin.contains("share a name or a URL"))
    }

    @Test func `etcd and ternd found one cluster through the v2 API of a third`() async throws {
        let service = try await EtcdFixture.start(
            program: try ToolLookup.etcd(),
            flags: ["--enable-v2"],
            timeout: .seconds(120)
        )
        defer { service.stop() }
        let stage = try Stage()
        let ternd = try BuiltTool.path("ternd")
        let url = "\(service.clientURLs[0])/v2/keys/t"
        func member(_ program: String, _ name: String, at url: String) -> [String] {
            Stage.member(program, name, client: "unix://\(name):1", peer: "unix://\(name):2")
                + ["--discovery=\(url)"]
        }
        let early = try await Self.refusal(stage, member(ternd, "a", at: url))
        #expect(early.contains("size key not found"))
        _ = try await stage.run(["curl", "-sXPUT", "\(url)/_config/size", "-d", "value=3"])

        try stage.start("a", member(ternd, "a", at: url))
        try await stage.hear("a", "waiting for peers")
        stage.end("a", by: SIGKILL)
        let renamed = try await Self.refusal(stage, member(ternd, "a", at: url) + ["--name=z"])
        #expect(renamed.contains("registered under another name"))
        for (program, name) in [(ternd, "a"), (try ToolLookup.etcd(), "e"), (ternd, "b")] {
            try stage.start(name, member(program, name, at: url))
        }
        for name in ["a", "e", "b"] { try await stage.hear(name, Stage.ready) }
        _ = try await stage.etcdctl("unix://e:1", "put", "k", "v")
        #expect(try await stage.etcdctl("unix://b:1", "get", "k") == "k\nv\n")
        let late = try await Self.refusal(stage, member(ternd, "c", at: url))
        #expect(late.contains("cluster is full"))
    }

    /// Every name under `test` has 127.0.0.1 but for `gone`; records are in another order each time.
    private static let nameServer = #"""
        import socket, struct
        records = {
            "_etcd-server-blue._tcp.test": [("e.test", 21), ("a.test", 22), ("b.test", 23), ("gone.test", 24)],
            "_etcd-server-ssl-red._tcp.test": [("a.test", 22)],
        }
        server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        server.bind(("127.0.0.1", 53))
        print("listening", flush=True)
        while True:
            query, client = server.recvfrom(512)
            labels, at = [], 12
            while query[at]:
                labels.append(query[at + 1:at + 1 + query[at]].decode())
                at += 1 + query[at]
            name, kind = ".".join(labels), query[at + 2]
            known = name in records or name in ("e.test", "a.test", "b.test")
            answers = [bytes([127, 0, 0, 1])] if known and kind == 1 else []
            if kind == 33 and name in records:
                records[name].append(records[name].pop(0))
                for target, port in records[name]:
                    wire = b"".join(bytes([len(p)]) + p.encode() for p in target.split("."))
                    answers.append(struct.pack(">HHH", 0, 0, port) + wire + b"\0")
            if name == "_etcd-server-cut._tcp.test":
                known, answers = True, [b"\0\0\0"]
            head = query[:2] + struct.pack(">5H", 0x8580 if known else 0x8583, 1, len(answers), 0, 0)
            body = b"".join(struct.pack(">HHHIH", 0xC00C, kind, 1, 0, len(a)) + a for a in answers)
            server.sendto(head + query[12:at + 5] + body, client)
        """#

    @Test func `etcd and ternd found one cluster from SRV records`() async throws {
        guard geteuid() == 0 else { try Test.cancel("needs root") }
        let stage = try Stage()
        // A network with nothing but loopback, whose resolver asks the name server above.
        let setUp = """
            echo nameserver 127.0.0.1 >resolv.conf && mount --bind resolv.conf /etc/resolv.conf &&
            /usr/sbin/ip link set lo up && exec "$@"
            """
        let python = [try BuiltTool.python(), "-c", Self.nameServer]
        let pid = try stage.start(
            "dns",
            ["unshare", "--mount", "--net", "sh", "-c", setUp, "sh"] + python
        )
        try await stage.hear("dns", "listening")
        stage.prefix = ["/usr/bin/nsenter", "--target=\(pid)", "--mount", "--net"]
        let ternd = try BuiltTool.path("ternd")
        func member(_ program: String, _ name: String, _ number: Int, _ colour: String) -> [String]
        {
            let (client, peer) = ("http://127.0.0.1:1\(number)", "http://127.0.0.1:2\(number)")
            return Stage.member(program, name, client: client, peer: peer)
                + [
                    "--strict-reconfig-check=false", "--discovery-srv=test",
                    "--discovery-srv-name=\(colour)",
                ]
        }
        for (number, colour, sentence) in [
            (9, "blue", "cannot find local etcd member"),
            (2, "red", "https://a.test:22 from DNS has scheme mismatch"),
            (2, "green", "_etcd-server-green._tcp.test: no such record"),
            (2, "cut", "answer cannot be read"),
        ] {
            let said = try await Self.refusal(stage, member(ternd, "x", number, colour))
            #expect(said.contains(sentence))
        }

        var etcd = member(try ToolLookup.etcd(), "e", 1, "blue")
        // 3.4.23 gives up where no record names a member with TLS, and is told what the others find.
        if try await stage.run([etcd[0], "--version"]).output.contains("Version: 3.4.") {
            let found = "e=http://e.test:21,1=http://a.test:22,2=http://b.test:23"
            etcd = etcd.dropLast(2) + ["--initial-cluster=\(found)"]
        }
        try stage.start("e", etcd)
        try stage.start("a", member(ternd, "a", 2, "blue"))
        try stage.start("0", member(ternd, "0", 3, "blue"))
        for name in ["e", "a", "0"] { try await stage.hear(name, Stage.ready) }
        for endpoint in ["127.0.0.1:11", "127.0.0.1:12"] {
            _ = try await stage.etcdctl(endpoint, "put", "k", "v")
            let listed = try await stage.etcdctl(endpoint, "member", "list")
            #expect(listed.split(separator: "\n").count == 3)
            for row in ["e, http://e.test:21", "a, http://a.test:22", "0, http://b.test:23"] {
                #expect(listed.contains("started, \(row), http://127.0.0.1:1"), "\(listed)")
            }
        }

        stage.end("a", by: SIGKILL)
        try stage.start("a", member(ternd, "a", 2, "green"))
        try await stage.hear("a", Stage.ready, times: 2)

        // A member that lost its data is refused, and joins by the same records once it is replaced.
        stage.end("0", by: SIGKILL)
        let empty = member(ternd, "0", 3, "blue") + ["--data-dir=empty"]
        #expect(try await Self.refusal(stage, empty).contains("has already been bootstrapped"))
        // The killed member may have led. A read waits for its successor, and a removal does not.
        _ = try await stage.etcdctl("127.0.0.1:12", "get", "k")
        let rows = try await stage.etcdctl("127.0.0.1:12", "member", "list").split(separator: "\n")
        let id = try #require(rows.first { $0.contains("b.test") }).prefix { $0 != "," }
        _ = try await stage.etcdctl("127.0.0.1:12", "member", "remove", String(id))
        _ = try await stage.etcdctl(
            "127.0.0.1:12",
            "member",
            "add",
            "0",
            "--peer-urls=http://b.test:23"
        )
        for endpoint in ["127.0.0.1:11", "127.0.0.1:12"] {
            _ = try await stage.etcdctl(endpoint, "get", "k")
        }
        try stage.start("0", empty + ["--initial-cluster-state=existing"])
        try await stage.hear("0", Stage.ready, times: 2)
    }
}
