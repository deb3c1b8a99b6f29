import Platform
import TestSupport
import Testing

/// v3's users at the v2 API, while they change.
@Suite(.serialized) struct V2LoginTests {
    /// Starts a request, and returns when it is sent; its status ends the log as `=200`.
    private func send(
        _ stage: Stage,
        _ name: String,
        to member: EtcdMember,
        _ path: String,
        _ more: [String]
    ) async throws {
        let curl = ["curl", "--noproxy", "*", "-svN", "-w=%{http_code}"]
        try stage.start(name, curl + ["\(member.clientURL)/v2/\(path)"] + more)
        try await stage.hear(name, "> \r\n")
    }

    @Test func `a member that is behind judges changes by the rights of the cluster`() async throws
    {
        let (stage, fixture) = (try Stage(), try await ternd(3, flags: Login.flags))
        let leader = try await EtcdMember.leader(of: fixture.members)
        let late = try #require(fixture.members.first { $0 !== leader })
        #expect(askHTTP(late.clientPort, "PUT /v2/keys/k").hasPrefix("201"))
        late.pause()
        // It is to hear of the requests long before it has got through its log.
        let value = String(repeating: "x", count: 100_000)
        for _ in 0..<20 { try await leader.etcdctl.run(["put", "long", value]) }
        try await Login.secure(leader)
        let requests = [
            ("401", "keys/k?quorum=true", []),
            ("401", "keys/k", ["-XPUT"]),
            ("401", "auth/users/u", ["-XPUT", #"-d{"user":"u","password":"p"}"#]),
            ("401", "members/1", ["-XDELETE"]),
            ("200", "keys/k", ["-XPUT", "-uroot:root!"]),
        ]
        for (number, (_, path, more)) in requests.enumerated() {
            try await self.send(stage, "\(number)", to: late, path, more)
        }
        late.resume()
        for (number, (status, _, _)) in requests.enumerated() {
            try await stage.hear("\(number)", "\n=\(status)")
        }
    }

    @Test(arguments: [false, true])
    func `a token's watch ends with its password`(isSigned: Bool) async throws {
        let stage = try Stage()
        try Files.writeAtomically("secret".utf8, to: "\(stage.path)/key")
        let kind = isSigned ? "jwt,sign-method=HS512,priv-key=\(stage.path)/key,ttl=1h" : "simple"
        let fixture = try await ternd(flags: Login.flags + ["--auth-token=\(kind)"])
        let member = fixture.members[0]
        func put(_ value: String, as login: Login) -> Substring {
            let headers = "Authorization: \(login.token ?? "")\r\n"
            return askHTTP(member.clientPort, "PUT /v2/keys/k?value=\(value)", headers: headers)
                .prefix(3)
        }
        try await Login.secure(member)
        let old = try Login(member, as: "root")
        #expect(put("first", as: old) == "201")
        let watch = "keys/k?wait=true&stream=true&waitIndex=1"
        try await self.send(stage, "w", to: member, watch, ["-HAuthorization: \(old.token ?? "")"])
        try await stage.hear("w", "first")
        #expect(old.post("auth/user/changepw", #"{"name":"root","password":"new"}"#) == "ok")
        try await stage.hear("w", "\n=200")
        #expect(put("second", as: old) == "401")
        #expect(put("third", as: try Login(member, as: "root", password: "new")) == "200")
    }
}
