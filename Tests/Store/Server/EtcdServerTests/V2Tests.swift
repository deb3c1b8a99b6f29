import Glibc
import TestSupport
import Testing

/// What `ternd` does about the v2 API that etcd does not; the rest is compared by `scripts/differential`.
@Suite struct V2Tests {
    private struct Server {
        let stage: Stage
        let url: String
        let command: [String]
        var options: [String] = []

        init(_ stage: Stage, scheme: String = "http", _ flags: [String] = []) async throws {
            let ports = try FreePorts.pick(2)
            self.stage = stage
            self.url = "\(scheme)://127.0.0.1:\(ports[0])"
            let peer = "http://127.0.0.1:\(ports[1])"
            self.command =
                Stage.member(try BuiltTool.path("ternd"), "a", client: self.url, peer: peer)
                + ["--bcrypt-cost=4"] + flags
            try stage.start("a", self.command)
            try await stage.hear("a", Stage.ready)
        }

        /// The body, and the status behind it.
        @discardableResult
        func ask(_ method: String, _ path: String, _ more: String...) async throws -> String {
            try await self.stage.run(
                [
                    "curl", "-sS", "--noproxy", "*", "-m60", "-w%{http_code}", "-X\(method)",
                    self.url + path,
                ]
                    + self.options + more
            ).output
        }

        func enableUsers() async throws {
            for words in ["user add root:r", "user add u:p", "auth enable"] {
                try await self.stage.shell(
                    "\(try ToolLookup.etcdctl()) --endpoints=\(self.url) \(words)"
                )
            }
        }
    }

    @Test func `keys outlive a kill, and the API is gone when it is switched off`() async throws {
        let server = try await Server(try Stage(), ["--v2-deprecation=gone", "--snapshot-count=5"])
        for _ in 0..<6 { try await server.ask("POST", "/v2/keys/q", "-dvalue=1") }
        let listing = try await server.ask("GET", "/v2/keys/q")
        #expect(listing.ranges(of: #""value":"1""#).count == 6)
        for (name, isOn) in [("b", true), ("c", false)] {
            server.stage.end(isOn ? "a" : "b", by: SIGKILL)
            try server.stage.start(name, server.command + ["--enable-v2=\(isOn)"])
            try await server.stage.hear(name, Stage.ready)
            let answer = try await server.ask("GET", "/v2/keys/q")
            #expect(answer == (isOn ? listing : "404 page not found\n404"))
        }
    }

    @Test func `requests have limits, and a long answer comes whole`() async throws {
        let server = try await Server(try Stage(), ["--max-request-bytes=100000"])
        for (size, status) in [(99_000, "201"), (101_000, "413"), (400_000, "413")] {
            try await server.stage.shell(
                "(printf value=; head -c \(size) /dev/zero | tr '\\0' x) > f"
            )
            for _ in 0..<4 {
                #expect(try await server.ask("POST", "/v2/keys/q", "-d@f").suffix(3) == status)
            }
        }
        #expect(try await server.ask("GET", "/v2/keys/q").count { $0 == "x" } / 99_000 == 4)
        let deep = try await server.ask("PUT", "/v2/keys" + String(repeating: "/d", count: 129))
        #expect(deep.contains("a key has at most 128 path components"))
        for (count, words) in [(1_000, #""action":"set""#), (1_001, "at most 1000 fields")] {
            let form = "-d" + String(repeating: "a&", count: count)
            #expect(try await server.ask("PUT", "/v2/keys/k", form).contains(words))
        }
    }

    @Test func `beside v3's users nobody is served who has not logged in`() async throws {
        let server = try await Server(try Stage())
        try server.stage.start(
            "w",
            [
                "curl", "--noproxy", "*", "-isN", "-w%{http_code}.",
                server.url + "/v2/keys/k?wait=true",
            ]
        )
        #expect(
            try await eventually {
                try await server.ask("GET", "/v2/stats/store").contains(#""watchers":1"#)
            }
        )
        try await server.enableUsers()
        for (method, path) in [
            ("GET", "keys/k"), ("PUT", "keys/k"), ("GET", "keys/k?wait=true"), ("GET", "members"),
            ("POST", "members"), ("DELETE", "members/1"), ("GET", "machines"),
            ("GET", "stats/self"),
            ("PUT", "auth/users/root"), ("PUT", "auth/enable"), ("GET", "auth/roles"),
        ] {
            let isLook = method == "GET" && !path.hasPrefix("keys") && !path.hasPrefix("auth")
            for said in ["-HAccept:", "-uroot:wrong", "-uroot:", "-HAuthorization: a.1", "-uu:p"] {
                let status = try await server.ask(method, "/v2/" + path, said).suffix(3)
                #expect(
                    status == (isLook && said == "-uu:p" ? "200" : "401"),
                    "\(method) \(path) \(said)"
                )
            }
        }
        #expect(
            try await server.ask("PUT", "/v2/keys/k", "-uroot:r", "-dvalue=secret").suffix(3)
                == "201"
        )
        // The watch from before has ended without an event.
        try await server.stage.hear("w", "\r\n\r\n200.")

        // v2's own users keep their keys, but there are no guests, and members stay v3's matter.
        try await server.ask(
            "PUT",
            "/v2/auth/users/root",
            "-uroot:r",
            #"-d{"user":"root","password":"2"}"#
        )
        #expect(try await server.ask("PUT", "/v2/auth/enable", "-uroot:r") == "200")
        #expect(try await server.ask("GET", "/v2/keys/k", "-uroot:2").contains("secret"))
        #expect(try await server.ask("GET", "/v2/keys/k").suffix(3) == "401")
        #expect(try await server.ask("DELETE", "/v2/members/1", "-uroot:2").suffix(3) == "401")
        #expect(try await server.ask("DELETE", "/v2/members/1", "-uroot:r").suffix(3) == "404")
    }

    @Test func `a watch lasts as long as its user's right and password`() async throws {
        let server = try await Server(try Stage())
        func put(_ path: String, _ body: String) async throws {
            let answer = try await server.ask("PUT", "/v2/" + path, "-uroot:r", "-d" + body)
            #expect(answer.suffix(3).hasPrefix("20"), "\(path): \(answer)")
        }
        func watch(_ name: String, as login: String) throws {
            let url = server.url + "/v2/keys/k?wait=true&stream=true&waitIndex=1"
            try server.stage.start(
                name,
                ["curl", "--noproxy", "*", "-sN", "-w%{http_code}.", login, url]
            )
        }
        try await put("keys/k", "value=first")
        try await put("auth/users/root", #"{"user":"root","password":"r"}"#)
        try await put("auth/roles/k", #"{"role":"k","permissions":{"kv":{"read":["/k"]}}}"#)
        let users = ["kept", "revoked", "changed", "removed"]
        for name in users {
            try await put(
                "auth/users/\(name)",
                #"{"user":"\#(name)","password":"p","roles":["k"]}"#
            )
        }
        try watch("guest", as: "-HAccept:")
        try await server.stage.hear("guest", "first")
        try await put("auth/enable", "{}")
        for name in users {
            try watch(name, as: "-u\(name):p")
            try await server.stage.hear(name, "first")
        }
        try await put("keys/k", "value=second")
        for name in users + ["guest"] { try await server.stage.hear(name, "second") }

        try await put("auth/roles/guest", #"{"role":"guest","revoke":{"kv":{"read":["/*"]}}}"#)
        try await put("auth/users/revoked", #"{"user":"revoked","revoke":["k"]}"#)
        try await put("auth/users/changed", #"{"user":"changed","password":"q"}"#)
        try await server.ask("DELETE", "/v2/auth/users/removed", "-uroot:r")
        for name in users.dropFirst() + ["guest"] { try await server.stage.hear(name, "\n200.") }
        try await put("keys/k", "value=third")
        try await server.stage.hear("kept", "third")
    }

    @Test func `a certificate is demanded as of v3, and its common name is a user`() async throws {
        let flags =
            Certificates.flags("good") + ["--client-cert-auth", "--cors=*,http://own.example:8080"]
        var server = try await Server(try await Certificates.stage(), scheme: "https", flags)
        server.options = ["--cacert", "ca.crt"]
        #expect(try await server.ask("PUT", "/v2/keys/k") == "000")
        let etcdctl =
            "\(try ToolLookup.etcdctl()) --endpoints=\(server.url) --cacert=ca.crt --cert=good.crt --key=good.key"
        for words in [
            "user add root:r", "user add good:g", "user grant-role good root", "auth enable",
        ] {
            try await server.stage.shell("\(etcdctl) \(words)")
        }
        for (name, status) in [("second", "401"), ("good", "201")] {
            let answer = try await server.ask(
                "PUT",
                "/v2/keys/k",
                "-E\(name).crt",
                "--key",
                "\(name).key"
            )
            #expect(answer.suffix(3) == status)
        }
        server.options += ["-Egood.crt", "--key", "good.key"]
        for (origin, status) in [
            ("http://other.example", "401"), ("http://own.example:8080", "201"),
        ] {
            let answer = try await server.ask("POST", "/v2/keys/q", "-HOrigin: \(origin)")
            #expect(answer.suffix(3) == status)
        }
    }
}
