import EtcdAPI
import EtcdClient
import GRPCTransport
import Glibc
import NIOCore
import NIOPosix
import Platform
import TLS
import TestSupport
import Testing

@Suite(.serialized) struct TLSTests {
    /// Certificates that no end takes, and the rule that each breaks.
    private static let bad = [
        ("expired", "expired at 2021-01-01T00:00:00Z"), ("early", "is not yet valid"),
        ("foreign", "is from the wrong CA"), ("misused", "has the wrong usage"),
    ]
    /// etcd's tests wait for this error if a name is not among the allowed ones.
    private static let notAllowed =
        #""error":"client certificate authentication failed","detail":"the client's certificate "#
    private static let asGood = ["--cacert=ca.crt", "--cert=good.crt", "--key=good.key"]
    private static let quick = ["--heartbeat-interval=50", "--election-timeout=500"]

    private static func urls(_ count: Int) throws -> [String] {
        try FreePorts.pick(count).map { "https://127.0.0.1:\($0)" }
    }

    private static func plain(_ url: String) -> String { url.replacing("https:", with: "http:") }

    private static func member(_ name: String, _ client: String, _ peer: String) throws -> [String]
    {
        Stage.member(try BuiltTool.path("ternd"), name, client: client, peer: peer)
    }

    /// Starts the member "a" by itself, and returns its URLs.
    private static func alone(
        _ stage: Stage,
        _ flags: [String]
    ) async throws -> (client: String, peer: String) {
        let urls = try Self.urls(2)
        let peers = Certificates.flags("good", prefix: "peer-")
        try stage.start("a", try Self.member("a", urls[0], urls[1]) + peers + flags)
        try await stage.hear("a", Stage.ready)
        return (urls[0], urls[1])
    }

    /// Waits for the sentence about a certificate, and returns the log's lines that name it.
    @discardableResult
    private static func hear(
        _ stage: Stage,
        _ end: String,
        _ name: String,
        _ rule: String
    ) async throws -> [Substring] {
        let words = #"the \#(end)'s certificate \"\#(name)\""#
        try await stage.hear("a", words)
        let lines = try Files.readText("\(stage.path)/a.log").split(separator: "\n")
            .filter { $0.contains(words) }
        #expect(lines.allSatisfy { $0.contains(rule) }, "\(lines)")
        return lines
    }

    private static func etcdctl(
        _ stage: Stage,
        _ url: String,
        _ words: String...
    ) async throws -> String {
        let result = try await stage.run(
            [try ToolLookup.etcdctl(), "--endpoints=\(url)", "--command-timeout=60s"] + Self.asGood
                + words
        )
        return result.output + result.errors
    }

    @Test(arguments: [true, false])
    func `a certificate's common name is a user where the flag asks for certificates`(
        isAsked: Bool
    ) async throws {
        let stage = try await Certificates.stage()
        let flags = Certificates.flags("good") + ["--client-cert-auth=\(isAsked)"]
        let url = try await Self.alone(stage, flags).client
        func ask(as name: String, _ words: String) async throws -> String {
            let result = try await stage.run(
                [
                    try ToolLookup.etcdctl(), "--endpoints=\(url)", "--command-timeout=60s",
                    "--cacert=ca.crt",
                ]
                    + ["--cert=\(name).crt", "--key=\(name).key"]
                    + words.split(separator: " ").map(String.init)
            )
            return result.output + result.errors
        }
        for words in [
            "user add root --no-password", "user add good --no-password", "role add r",
            "role grant-permission r readwrite a", "user grant-role good r", "auth enable",
        ] { _ = try await ask(as: "good", words) }
        let refusal = isAsked ? "permission denied" : "user name is empty"
        #expect(try await ask(as: "good", "put a 1").contains(isAsked ? "OK" : refusal))
        #expect(try await ask(as: "good", "put b 1").contains(refusal))
        #expect(try await ask(as: "second", "put a 1").contains(refusal))
    }

    @Test
    func
        `a file's names for clients count, under an authority with a namesake and a leaf's serial`()
        async throws
    {
        let stage = try await Certificates.stage()
        let urls = try Self.urls(2)
        try await stage.shell(
            """
            ec='-nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256'
            serial=0x$(openssl x509 -in revoked.crt -noout -serial | cut -d= -f2)
            # By the kind of its key OpenSSL would tell it from its namesake.
            openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=etcd-ca -set_serial $serial \
                -keyout new.key -out new.crt
            openssl req $ec -subj /CN=heir -keyout heir.key -out csr
            printf 'authorityKeyIdentifier=none\\n' > ext
            openssl x509 -req -in csr -CA new.crt -CAkey new.key -extfile ext -out heir.crt
            cat ca.crt new.crt > both.crt
            printf '%s\\n' 'listen-client-urls: \(urls[0])' 'advertise-client-urls: \(urls[0])' \
                'listen-peer-urls: \(Self.plain(urls[1]))' 'client-transport-security:' \
                '  {cert-file: good.crt, key-file: good.key, trusted-ca-file: both.crt,' \
                '   client-crl-file: revoked.crl, allowed-cn: [heir]}' > a.yaml
            """
        )
        try stage.start("a", [try BuiltTool.path("ternd"), "--config-file=a.yaml"])
        try await stage.hear("a", Stage.ready)
        func isServed(_ name: String) async throws -> Bool {
            let words = [
                "-sf", "--cacert", "ca.crt", "--cert", "\(name).crt", "--key", "\(name).key",
            ]
            return try await stage.run(["/usr/bin/curl"] + words + ["\(urls[0])/version"]).status
                == 0
        }
        #expect(try await isServed("heir"))
        #expect(try await !isServed("good"))
        try await Self.hear(stage, "client", "good", "its CN is not heir")
    }

    @Test func `the flags of a kubeadm pod serve etcdctl, the gateway and the probes`() async throws
    {
        let stage = try await Certificates.stage()
        let urls = try Self.urls(3)
        let (client, probes, peer) = (urls[0], Self.plain(urls[1]), urls[2])
        let flags = """
            --advertise-client-urls=\(client) --cert-file=good.crt --client-cert-auth=true
            --data-dir=data --experimental-initial-corrupt-check=true
            --experimental-watch-progress-notify-interval=5s --initial-advertise-peer-urls=\(peer)
            --initial-cluster=node=\(peer) --key-file=good.key
            --listen-client-urls=\(client),\(client.replacing("0.0.1", with: "0.0.2"))
            --listen-metrics-urls=\(probes) --listen-peer-urls=\(peer) --name=node
            --peer-cert-file=second.crt --peer-client-cert-auth=true --peer-key-file=second.key
            --peer-trusted-ca-file=ca.crt --snapshot-count=10000 --trusted-ca-file=ca.crt
            """
        let words = flags.split(whereSeparator: \.isWhitespace).map(String.init)
        try stage.start("a", [try BuiltTool.path("ternd")] + words)
        try await stage.hear("a", "serving client traffic securely")
        #expect(try await Self.etcdctl(stage, client, "put", "k", "v") == "OK\n")
        #expect(
            try await Self.etcdctl(stage, client, "snapshot", "save", "s").contains("saved at s")
        )
        let read = try await stage.curl("good", "\(client)/v3/kv/range", "-d", #"{"key":"aw=="}"#)
        #expect(read.contains(#""value":"dg==""#))
        #expect(try await stage.curl(nil, "\(probes)/readyz") == "ok\n")
        let contract = try await stage.run(
            [try BuiltTool.path("tern"), "check", "kubernetes", "--endpoint=\(client)"]
                + Self.asGood
        )
        #expect(contract.status == 0, "\(contract.output) \(contract.errors)")

        let library = try EtcdClient(client, stage.settings("chained"))
        let value = (0..<1_000_000).map { UInt8(truncatingIfNeeded: $0 % 251) }
        _ = try await library.put(PutRequest(key: [1], value: value))
        let isSame = try await library.range(RangeRequest(key: [1])).kvs.first?.value == value
        await library.shutdown()
        #expect(isSame)
        let log = try Files.readText("\(stage.path)/a.log")
        #expect(!log.contains("no effect") && !log.contains("rejected") && !log.contains("PRIVATE"))
    }

    @Test func `a client's certificate is refused with its rule, at both ends`() async throws {
        let stage = try await Certificates.stage()
        let others = try Self.urls(2)
        let (metrics, http) = (others[0], others[1])
        let (url, _) = try await Self.alone(
            stage,
            Certificates.flags("good") + [
                "--client-crl-file=revoked.crl",
                "--client-cert-allowed-hostname=127.0.0.1,localhost",
                "--listen-metrics-urls=\(metrics)", "--listen-client-http-urls=\(http)",
            ]
        )
        for (name, rule) in Self.bad + [("revoked", "is revoked")] {
            let outcome = try await EtcdClient.put(url, stage.settings(name))
            #expect(outcome.contains("refused the client's certificate \"\(name)\""), "\(outcome)")
            #expect(outcome.contains(rule), "\(outcome)")
            #expect(
                try await stage.curl(name, "--tls-max", "1.2", "\(http)/version").hasPrefix(
                    "refused"
                )
            )
            #expect(try await Self.hear(stage, "client", name, rule).count < 3)
        }
        for (name, rule) in [
            ("misnamed", "name mismatch"), ("nameless", "missing a SAN"),
            ("usurped", "is not valid"),
        ] {
            #expect(
                try await EtcdClient.put(url, stage.settings(name)).contains("refused the client")
            )
            try await Self.hear(stage, "client", name, rule)
        }
        try await stage.hear("a", Self.notAllowed + #"\"misnamed"#)
        for _ in 0..<20 {
            #expect(try await EtcdClient.put(url, stage.settings(nil)).contains("none was sent"))
        }
        let told = try Files.readText("\(stage.path)/a.log").ranges(of: "sent no certificate")
        #expect((1..<20).contains(told.count))
        #expect(try await stage.curl(nil, "\(metrics)/metrics").hasPrefix("refused"))
        #expect(try await stage.curl(nil, "\(Self.plain(url))/version").hasPrefix("refused"))
        try await stage.hear("a", "the client does not use TLS")
        #expect(try await stage.curl("good", "\(http)/version").contains("etcdserver"))
        #expect(try await stage.curl("named", "\(metrics)/metrics").contains("has_leader 1"))
        #expect(try await EtcdClient.put(url, stage.settings("good")) == "OK")
    }

    @Test func `a server's certificate is refused with its rule`() async throws {
        let stage = try await Certificates.stage()
        try await stage.shell("cp good.crt own.crt; cp good.key own.key")
        let (url, _) = try await Self.alone(stage, Certificates.flags("own"))
        var settings = stage.settings("good")
        settings.revocations = "\(stage.path)/revoked.crl"
        for (name, rule) in Self.bad + [
            ("revoked", "is revoked"), ("nameless", "is missing a SAN for 127.0.0.1"),
            ("misnamed", #"it is for "127.9.9.9", not for 127.0.0.1"#), ("named", "name mismatch"),
        ] {
            try await stage.shell("cp \(name).crt own.crt; cp \(name).key own.key")
            let outcome = try await EtcdClient.put(url, settings)
            #expect(outcome.contains("the server's certificate \"\(name)\""), "\(outcome)")
            #expect(outcome.contains(rule), "\(outcome)")
        }
        try await Self.hear(stage, "server", "expired", "expired at")
        settings.serverName = "localhost"
        #expect(try await EtcdClient.put(url, settings) == "OK")
        settings.authorities = nil
        #expect(try await EtcdClient.put(url, settings).contains("the system CAs"))
    }

    @Test func `a peer that dials is held to the rules, and to its address`() async throws {
        let stage = try await Certificates.stage()
        let flags =
            Certificates.flags("good") + [
                "--peer-crl-file=revoked.crl",
                "--peer-cert-allowed-cn=good,named,nameless,misnamed",
            ]
        let (_, url) = try await Self.alone(stage, flags)
        for (name, rule) in Self.bad + [
            ("revoked", "is revoked"), ("second", "its CN is not good or"),
            ("misnamed", "not for its source address 127.0.0.1"),
        ] {
            #expect(try await stage.curl(name, "\(url)/members").hasPrefix("refused"), "\(name)")
            try await Self.hear(stage, "client", name, rule)
        }
        try await stage.hear("a", Self.notAllowed + #"\"second"#)
        #expect(try await stage.curl(nil, "\(url)/members").hasPrefix("refused"))
        for name in ["good", "named", "nameless"] {
            #expect(try await stage.curl(name, "\(url)/members").contains("peerURLs"), "\(name)")
        }
        stage.end("a", by: SIGKILL)
        try await stage.shell("rm a.log")
        let skipping = flags + ["--experimental-peer-skip-client-san-verification", "--data-dir=b"]
        let (_, open) = try await Self.alone(stage, skipping)
        #expect(try await stage.curl("misnamed", "\(open)/members").contains("peerURLs"))
    }

    @Test
    func `a peer that is dialled is held to the rules, and is shown the certificate for that`()
        async throws
    {
        let stage = try await Certificates.stage()
        let urls = try Self.urls(4)
        try await stage.shell("cp foreign.crt own.crt; cp foreign.key own.key")
        let common = ["--initial-cluster=a=\(urls[1]),b=\(urls[3])"] + Self.quick
        try stage.start(
            "a",
            try Self.member("a", Self.plain(urls[0]), urls[1]) + common
                + Certificates.flags("good", prefix: "peer-") + ["--peer-crl-file=revoked.crl"]
        )
        try stage.start(
            "b",
            try Self.member("b", Self.plain(urls[2]), urls[3]) + common
                + Certificates.flags("own", prefix: "peer-")
                + ["--peer-client-cert-file=named.crt", "--peer-client-key-file=named.key"]
        )
        // Until "b" has shown its first pair it may still be starting, which half a pair would stop.
        try await Self.hear(stage, "server", "foreign", "is from the wrong CA")
        for (name, rule) in Self.bad + [("revoked", "is revoked"), ("misnamed", "name mismatch")] {
            try await stage.shell("cp \(name).crt own.crt; cp \(name).key own.key")
            try await Self.hear(stage, "server", name, rule)
        }
        // The refused end hears of it too.
        try await stage.hear("b", "rejected connection on peer endpoint")
        try await stage.hear(
            "b",
            #""error":"remote error: tls: bad certificate","detail":"the client refused"#
        )
        try await stage.shell("cp good.crt own.crt; cp good.key own.key")
        try await stage.hear("a", Stage.ready)
        #expect(try await stage.etcdctl(Self.plain(urls[0]), "put", "k", "v") == "OK\n")
        #expect(try !Files.readText("\(stage.path)/a.log").contains("rejected connection"))
    }

    @Test func `files that are replaced under load cost no request, and half a pair is not used`()
        async throws
    {
        let stage = try await Certificates.stage()
        try await stage.shell(
            "cp good.crt own.crt; cp good.key own.key; cp empty.crl own.crl; cp ca.crt own.ca"
        )
        let flags =
            Certificates.flags("own") + ["--client-crl-file=own.crl", "--trusted-ca-file=own.ca"]
        let (url, _) = try await Self.alone(stage, flags)
        let settings = stage.settings("good")
        let lasting = try EtcdClient(url, settings)
        let load = Task {
            var outcomes: Set<String> = []
            while !Task.isCancelled {
                // A task of its own, which the end of the load does not cancel.
                let round = Task {
                    _ = try await lasting.put(PutRequest(key: [1], value: [2]))
                    return try await EtcdClient.put(url, settings)
                }
                outcomes.insert(try await round.value)
            }
            return outcomes
        }
        defer { load.cancel() }
        for (change, shown) in [
            (": > own.crt", "good"), ("head -c 300 second.crt > own.crt", "good"),
            ("cp second.crt own.crt", "good"), ("cp second.key own.key", "second"),
            ("rm own.key", "second"), ("cp chained.key own.key; cp chained.crt own.crt", "chained"),
        ] {
            try await stage.shell(change)
            let told = try await stage.curl("good", "-v", "--stderr", "-", "\(url)/version")
            #expect(told.contains("subject: CN=\(shown)"), "\(change): \(told)")
        }
        #expect(try await EtcdClient.put(url, stage.settings("revoked")) == "OK")
        try await stage.shell("cp revoked.crl own.crl; cat other.crt >> own.ca")
        #expect(try await EtcdClient.put(url, stage.settings("revoked")).contains("is revoked"))
        #expect(try await EtcdClient.put(url, stage.settings("foreign")) == "OK")
        // The last valid file stays in force if one of two lists is damaged.
        try await stage.shell(
            "(cat empty.crl; openssl crl -inform der -in revoked.crl | sed '2s/^./!/') > next.crl; mv next.crl own.crl"
        )
        #expect(try await EtcdClient.put(url, stage.settings("revoked")).contains("is revoked"))
        load.cancel()
        #expect(try await load.value == ["OK"])
        await lasting.shutdown()
        try await stage.hear("a", "own.key is not the key of the certificate in own.crt")
    }

    @Test(arguments: [
        ("", ["-tls1_1": false, "-tls1": false, "-tls1_2": true, "-tls1_3": true]),
        ("--tls-min-version=TLS1.3", ["-tls1_2": false, "-tls1_3": true]),
        (
            "--tls-max-version=TLS1.2 --cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
            ["-tls1_3": false, "-tls1_2": true, "-cipher AESGCM": false]
        ),
    ])
    func `versions and suites are those that the flags allow`(
        flags: String,
        tries: [String: Bool]
    )
        async throws
    {
        let stage = try await Certificates.stage()
        let own = ["--cert-file=good.crt", "--key-file=good.key"]
        let (url, _) = try await Self.alone(
            stage,
            own + flags.split(separator: " ").map(String.init)
        )
        for (words, isTaken) in tries {
            let line =
                "openssl s_client -connect \(url.dropFirst(8)) -alpn h2 -cipher ALL:@SECLEVEL=0"
            let result = try await stage.run(["/bin/sh", "-c", "\(line) \(words) </dev/null"])
            #expect(result.output.contains("ALPN protocol: h2") == isTaken, "\(words)")
            #expect(result.errors.contains("SSL alert number") != isTaken, "\(result.errors)")
        }
    }

    @Test func `a file makes certificates, kept secret and kept, for every kind of socket`()
        async throws
    {
        let stage = try await Certificates.stage()
        let urls = try Self.urls(2)
        let file = """
            name: a
            listen-client-urls: \(urls[0]),\(Self.plain(urls[0])),unixs://\(stage.path)/localhost:1
            advertise-client-urls: \(urls[0])
            listen-peer-urls: \(urls[1])
            initial-advertise-peer-urls: \(urls[1])
            host-whitelist: elsewhere
            self-signed-cert-validity: 3
            client-transport-security: {auto-tls: true}
            peer-transport-security: {auto-tls: true}
            """
        try Files.writeAtomically(file.utf8, to: "\(stage.path)/file")
        let made = "a.etcd/fixtures/client"
        for _ in 0..<2 {
            try stage.start("a", [try BuiltTool.path("ternd"), "--config-file=file"])
            try await stage.hear("a", Stage.ready)
            try await stage.shell("cp -n \(made)/cert.pem first.pem || true")
            #expect(
                try await stage.curl(nil, "--cacert", "first.pem", "\(urls[0])/version").contains(
                    "etcdserver"
                )
            )
            #expect(
                try await stage.curl(nil, "\(Self.plain(urls[0]))/version").contains("whitelist")
            )
            #expect(try await stage.etcdctl(Self.plain(urls[0]), "put", "k", "v") == "OK\n")
            var settings = TLSSettings(authorities: "\(stage.path)/first.pem")
            #expect(try await EtcdClient.put(urls[0], settings) == "OK")
            settings.verifiesServers = false
            #expect(try await EtcdClient.put("unixs://\(stage.path)/localhost:1", settings) == "OK")
            stage.end("a", by: SIGTERM)
            try await stage.shell("rm a.log")
        }
        let modes = try await stage.run(["stat", "-c", "%a", "a.etcd", made, "\(made)/key.pem"])
        #expect(modes.output == "700\n700\n600\n")
        try await stage.shell("openssl x509 -in first.pem -checkend \(3 * 364 * 86_400)")
    }

    @Test(arguments: [
        ("--key-file=second.key", "second.key is not the key of the certificate in good.crt"),
        ("--trusted-ca-file=gone", "open gone: no such file or directory"),
        ("--trusted-ca-file=ca.key", "ca.key contains no valid PEM certificate"),
        ("--client-crl-file=ca.crt", "ca.crt contains no valid certificate revocation list"),
    ])
    func `a file that will not do stops the start`(flag: String, sentence: String) async throws {
        let stage = try await Certificates.stage()
        let urls = try Self.urls(2)
        let command =
            try Self.member("a", urls[0], Self.plain(urls[1])) + Certificates.flags("good")
        let result = try await stage.run(command + [flag])
        #expect(result.status == 1 && result.errors.contains(sentence), "\(result.errors)")
        #expect(!Files.exists("\(stage.path)/a.etcd"))
    }

    @Test
    func `a cluster with etcd moves to https member by member, and another joins by snapshot`()
        async throws
    {
        let stage = try await Certificates.stage()
        let urls = try Self.urls(8)
        let (ternd, etcd) = (try BuiltTool.path("ternd"), try ToolLookup.etcd())
        let names = ["a", "e", "b", "c"]
        var peers = urls[4...].map(Self.plain)
        func start(_ place: Int, _ more: [String] = []) throws {
            let cluster = (0..<max(3, place + 1)).map { "\(names[$0])=\(peers[$0])" }
            try stage.start(
                names[place],
                Stage.member(
                    place == 1 ? etcd : ternd,
                    names[place],
                    client: urls[place],
                    peer: peers[place]
                )
                    + Certificates.flags("good") + Certificates.flags("good", prefix: "peer-")
                    + Self.quick + ["--initial-cluster=\(cluster.joined(separator: ","))"]
                    + (place == 1 ? [] : ["--snapshot-count=2", "--snapshot-catchup-entries=1"])
                    + more
            )
        }
        func succeeds(_ ask: () async throws -> String, _ words: String) async throws {
            var last = ""
            let isDone = try await eventually {
                last = try await ask()
                return last.contains(words)
            }
            try #require(isDone, "\(last)")
        }
        func id(_ place: Int) async throws -> String {
            let list = try await Self.etcdctl(stage, urls[0], "member", "list").split(
                separator: "\n"
            )
            return String(
                try #require(list.first { $0.contains(peers[place]) }).prefix { $0 != "," }
            )
        }
        for place in 0..<3 { try start(place) }
        for place in 0..<3 { try await stage.hear(names[place], Stage.ready) }
        var ids: [String] = []
        for place in 0..<3 {
            ids.append(try await id(place))
            peers[place] = urls[4 + place]
            let flag = "--peer-urls=\(peers[place])"
            try await succeeds(
                { try await Self.etcdctl(stage, urls[0], "member", "update", ids[place], flag) },
                "updated"
            )
            stage.end(names[place], by: SIGTERM)
            try start(place)
            try await succeeds(
                { try await Self.etcdctl(stage, urls[place], "put", "k\(place)", "v") },
                "OK"
            )
        }
        // Whoever leads, the others renew a lease by a request of their own to its peer port.
        let lease = String(
            try await Self.etcdctl(stage, urls[0], "lease", "grant", "600").split(separator: " ")[1]
        )
        for leader in [1, 0] {
            let all = urls[..<3].joined(separator: ",")
            try await succeeds(
                { try await Self.etcdctl(stage, all, "move-leader", ids[leader]) },
                "transferred"
            )
            try await succeeds(
                {
                    try await Self.etcdctl(
                        stage,
                        urls[1 - leader],
                        "lease",
                        "keep-alive",
                        "--once",
                        lease
                    )
                },
                "TTL(600)"
            )
        }
        peers[3] = urls[7]
        try await succeeds(
            {
                try await Self.etcdctl(
                    stage,
                    urls[0],
                    "member",
                    "add",
                    "c",
                    "--peer-urls=\(peers[3])"
                )
            },
            "added"
        )
        try start(3, ["--initial-cluster-state=existing"])
        try await succeeds({ try await Self.etcdctl(stage, urls[3], "get", "k0") }, "k0\nv")
        try await stage.hear("c", "receiving database snapshot")
    }

    @Test
    func
        `members with certificates of their own making find each other through a service with TLS`()
        async throws
    {
        let stage = try await Certificates.stage()
        let urls = try Self.urls(8)
        let own = ["--cert-file=good.crt", "--key-file=good.key", "--enable-v2"] + Self.quick
        let etcd = try ToolLookup.etcd()
        try stage.start(
            "e",
            Stage.member(etcd, "e", client: urls[6], peer: Self.plain(urls[7])) + own
        )
        let (service, _) = try await Self.alone(stage, Certificates.flags("good"))
        _ = try await Self.etcdctl(stage, service, "put", "/_etcd/registry/t/_config/size", "2")
        for (place, name) in ["b", "c"].enumerated() {
            try stage.start(
                name,
                try Self.member(name, Self.plain(urls[place]), urls[2 + place]) + Self.quick + [
                    "--peer-auto-tls", "--discovery-token=t", "--discovery-endpoints=\(service)",
                    "--discovery-cacert=ca.crt", "--discovery-cert=good.crt",
                    "--discovery-key=good.key",
                ]
            )
        }
        try await stage.hear("c", Stage.ready)
        try await stage.hear("e", Stage.ready)
        _ = try await stage.curl(nil, "-XPUT", "\(urls[6])/v2/keys/t/_config/size", "-dvalue=1")
        let command = try Self.member("d", Self.plain(urls[4]), Self.plain(urls[5]))
        try stage.start(
            "d",
            ["SSL_CERT_FILE=ca.crt"] + command + ["--discovery=\(urls[6])/v2/keys/t"]
        )
        try await stage.hear("d", Stage.ready)
    }

    @Test(arguments: [(true, "chained"), (false, "nobody")])
    func `a call has the common name of a certificate that was verified`(
        verifies: Bool,
        name: String
    )
        async throws
    {
        let stage = try await Certificates.stage()
        var settings = stage.settings("good")
        if !verifies { settings.authorities = nil }
        let tls = try TLSContext(settings)
        let service = GRPCService(handlers: [
            .unary("/t/Who") { _, context in ByteBuffer(string: context.commonName ?? "nobody") }
        ])
        let group = MultiThreadedEventLoopGroup.singleton
        let listener = try await ServerBootstrap(group: group).childChannelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.addHandler(
                    TLSHandler(serving: tls, protocols: ["h2"], opened: service.attach)
                )
            }
        }.bind(host: "127.0.0.1", port: 0).get()
        defer { listener.close(promise: nil) }
        var options = GRPCClientOptions()
        options.tls = try TLSContext(stage.settings("chained"))
        let port = try #require(listener.localAddress?.port)
        let connection = try await GRPCConnection.connect(
            host: "127.0.0.1",
            port: port,
            group: group,
            options: options
        )
        let answer = try await connection.unary("/t/Who", ByteBuffer(), deadline: nil)
        await connection.close()
        #expect(String(buffer: answer) == name)
    }
}
