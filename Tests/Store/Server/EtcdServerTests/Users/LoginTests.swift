import EtcdAPI
import EtcdClient
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct LoginTests {
    @Test func `users outlive a kill, logins end with their password, and no secret is written`()
        async throws
    {
        let fixture = try await ternd(flags: Login.flags + ["--log-level=debug"])
        let member = fixture.members[0]
        try await Login.secure(member)
        let first = try Login(member, as: "u")
        #expect([first.put(), first.put(a: false)] == ["ok", "permission denied"])
        try await member.restart()
        #expect(Login(member).put() == "user name is empty")
        for wrong in ["", "u", "u!\\u0000x", "root!"] {
            #expect(throws: FixtureError.self) { try Login(member, as: "u", password: wrong) }
        }
        let (root, user) = (try Login(member, as: "root"), try Login(member, as: "u"))
        #expect(root.post("auth/user/changepw", #"{"name":"u","password":"sesame-opens"}"#) == "ok")
        #expect(user.put() == "invalid auth token")
        try await member.etcdctl.run(["--user=u:sesame-opens", "put", "a", "1"])
        let long = String(repeating: "n", count: 511)
        #expect(
            root.post("auth/role/add", #"{"name":"\#(long)"}"#) == "name is longer than 510 bytes"
        )
        #expect(root.post("auth/user/delete", #"{"name":"root"}"#) == "invalid auth management")
        try await member.etcdctl.run(["--user=root:root!", "auth", "disable"])
        #expect(Login(member).put(a: false) == "ok")

        _ = member.terminate()
        func files(with secret: String, in place: String) async throws -> String {
            try await BuiltTool.run("/bin/grep", ["-rlF", "--", secret, place]).output
        }
        #expect(try await files(with: "$2a$04$", in: member.dataDirectory) != "")
        #expect(try await files(with: "sesame-opens", in: member.dataDirectory) == "")
        for secret in ["sesame-opens", "root!", String(root.token?.prefix(16) ?? "")] {
            #expect(try await files(with: secret, in: member.logPath) == "")
        }
    }

    @Test func `a token is good at a member that has yet to hear of it`() async throws {
        let fixture = try await ternd(3, flags: Login.flags)
        let leader = try await EtcdMember.leader(of: fixture.members)
        let late = try #require(fixture.members.first { $0 !== leader })
        try await Login.secure(leader)
        #expect(try await eventually { Login(late).put() == "user name is empty" })
        for path in ["kv/range", "lease/keepalive"] {
            late.pause()
            let user = try Login(leader, as: "u").at(late)
            async let answer = user.post(path, #"{"key":"YQ==","serializable":true}"#)
            late.resume()
            #expect(await answer == "ok")
        }
    }

    @Test func `users and logins of etcd 3.4 are good at ternd, and the other way round`()
        async throws
    {
        let programs = [try ToolLookup.etcd(), try BuiltTool.path("ternd")]
        let fixture = try await EtcdFixture.start(
            programs: programs,
            flags: Login.flags,
            timeout: .seconds(120)
        )
        let (theirs, ours) = (fixture.members[0], fixture.members[1])
        #expect(try await eventually { askHTTP(ours.clientPort, "GET /version").contains("3.4.0") })
        #expect(
            Login(ours).post("auth/user/add", #"{"name":"v","password":"v!"}"#) == "not capable"
        )
        try await Login.secure(theirs)
        for (one, other) in [(theirs, ours), (ours, theirs)] {
            let user = try Login(one, as: "u").at(other)
            #expect([user.put(), user.put(a: false)] == ["ok", "permission denied"])
        }
    }

    /// A method's name, and how `openssl genpkey` makes a key for it.
    private static let methods = [
        ("HS256", ["ED25519"]), ("RS256", ["RSA"]), ("PS384", ["RSA"]),
        ("ES256", ["EC", "-pkeyopt", "ec_paramgen_curve:P-256"]),
        ("ES512", ["EC", "-pkeyopt", "ec_paramgen_curve:P-521"]), ("EdDSA", ["ED25519"]),
    ]

    @Test(arguments: Self.methods)
    func `signed tokens are etcd's`(method: String, algorithm: [String]) async throws {
        let directory = try TemporaryDirectory()
        let key = "\(directory.path)/key"
        _ = try await BuiltTool.run(
            "/usr/bin/openssl",
            ["genpkey", "-out", key, "-algorithm"] + algorithm
        )
        // etcd 3.4 has no EdDSA.
        let programs = [
            try BuiltTool.path("ternd"),
            method == "EdDSA" ? try BuiltTool.path("ternd") : try ToolLookup.etcd(),
        ]
        let flags = Login.flags + ["--auth-token=jwt,sign-method=\(method),priv-key=\(key),ttl=1h"]
        let fixture = try await EtcdFixture.start(
            programs: programs,
            flags: flags,
            timeout: .seconds(120)
        )
        let (ours, other) = (fixture.members[0], fixture.members[1])
        try await Login.secure(other)
        #expect(try Login(ours, as: "u").at(other).put() == "ok")
        let (user, root) = (try Login(other, as: "u").at(ours), try Login(ours, as: "root"))
        #expect(user.put() == "ok")

        let (own, roots) = (
            user.token?.split(separator: ".") ?? [], root.token?.split(separator: ".") ?? []
        )
        let unsigned = "eyJhbGciOiJub25lIn0.\(roots[1])."
        for forged in ["\(own[0]).\(roots[1]).\(own[2])", unsigned, "a.1"] {
            #expect(Login(ours, token: forged).put() == "invalid auth token")
        }
        #expect(root.post("auth/role/add", #"{"name":"other"}"#) == "ok")
        #expect(user.put() == "revision of auth store is old")
    }

    @Test func `a signed token ends, and the next login gives a good one`() async throws {
        let directory = try TemporaryDirectory()
        let key = "\(directory.path)/key"
        try Files.writeAtomically("secret".utf8, to: key)
        let fixture = try await ternd(
            flags: Login.flags + ["--auth-token=jwt,sign-method=HS512,priv-key=\(key),ttl=2s"]
        )
        try await Login.secure(fixture.members[0])
        let user = try Login(fixture.members[0], as: "u")
        #expect(try await eventually { user.put() == "invalid auth token" })
        #expect(try await eventually { try Login(fixture.members[0], as: "u").put() == "ok" })
    }
}
