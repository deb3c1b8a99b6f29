import Platform
import TestSupport
import Testing

@Suite struct PKITests {
    /// The status of `tern pki`, and all that it says.
    private static func pki(_ stage: Stage, _ line: String) async throws -> String {
        let words = line.split(separator: " ").map(String.init)
        let result = try await stage.run([try BuiltTool.path("tern"), "pki"] + words)
        return "\(result.status) \(result.output)\(result.errors)"
    }

    @Test(arguments: [false, true])
    func `what is made and renewed serves a member, and a handshake is explained`(
        isEtcd: Bool
    ) async throws {
        let stage = try Stage()
        #expect(
            try await Self.pki(stage, "init --name n1 --host n1.test --days 1").hasPrefix(
                "0 pki/etcd/ca.crt"
            )
        )
        let urls = try FreePorts.pick(2).map { "https://127.0.0.1:\($0)" }
        let flags = [("", "server"), ("peer-", "peer")].flatMap { prefix, name in
            [
                "cert-file=pki/etcd/\(name).crt", "key-file=pki/etcd/\(name).key",
                "trusted-ca-file=pki/etcd/ca.crt", "client-cert-auth",
            ]
            .map { "--\(prefix)\($0)" }
        }
        let program = isEtcd ? try ToolLookup.etcd() : try BuiltTool.path("ternd")
        try stage.start("a", Stage.member(program, "a", client: urls[0], peer: urls[1]) + flags)
        try await stage.hear("a", Stage.ready)
        func explain(_ url: String, _ stem: String) async throws -> String {
            try await Self.pki(
                stage,
                "explain \(url) --cacert pki/etcd/ca.crt --cert pki/\(stem).crt --key pki/\(stem).key"
            )
        }
        #expect(try await Self.pki(stage, "rotate --days 30").hasPrefix("0 pki/etcd/server.crt"))
        try await stage.shell("openssl x509 -in pki/etcd/server.crt -checkend 2000000")
        try await stage.shell(
            "openssl verify -x509_strict -CAfile pki/etcd/ca.crt pki/etcd/peer.crt"
        )
        for (url, stem) in [(urls[0], "apiserver-etcd-client"), (urls[1], "etcd/peer")] {
            #expect(try await explain(url, stem) == "0 \(url): TLS handshake succeeded\n")
        }
        _ = try await Self.pki(stage, "issue far --usage peer --host 127.9.9.9")
        _ = try await Self.pki(stage, "issue odd --usage server --host odd.test")
        for (said, words) in [
            (try await explain(urls[1], "etcd/far"), "does not list the client's address"),
            (try await explain(urls[0], "etcd/odd"), "it lacks clientAuth"),
            (try await Self.pki(stage, "explain \(urls[0])"), "is from the wrong CA"),
            (
                try await Self.pki(stage, "explain \(urls[0]) --cacert pki/etcd/ca.crt"),
                "none was sent"
            ),
        ] {
            #expect(said.hasPrefix("1 ") && said.contains(words), "\(said)")
        }
    }

    @Test func `keys are secret and never replaced, and what is another's is not renewed`()
        async throws
    {
        let stage = try await Certificates.stage()
        try await stage.shell(
            "mkdir -p pki/etcd; cp ca.crt ca.key expired.crt foreign.crt pki/etcd"
        )
        #expect(try await Self.pki(stage, "init").hasPrefix("0 pki/etcd/server.crt"))
        try await stage.shell(
            "cmp ca.key pki/etcd/ca.key; test $(stat -c %a pki/etcd/peer.key) = 600"
        )
        for (line, status, words) in [
            ("init", 0, "all files already exist"), ("issue peer", 64, "already exists"),
            ("issue x --host a,DNS:b", 64, "is not a valid host name"),
            ("rotate --days 0", 64, "--days"),
            ("rotate expired foreign", 64, "was not issued by"),
            ("inspect pki/etcd/expired.crt", 1, "expired at 2021"),
            ("rotate expired", 0, "expired.crt"),
            (
                "inspect pki/etcd/expired.crt", 0,
                #"usage: client, server; hosts: "127.0.0.1"; valid"#
            ),
            ("inspect ca.key", 64, "no valid PEM certificate"),
        ] {
            let said = try await Self.pki(stage, line)
            #expect(said.hasPrefix("\(status) ") && said.contains(words), "\(line): \(said)")
        }
        #expect(!Files.exists("\(stage.path)/pki/etcd/x.key"))
    }
}
