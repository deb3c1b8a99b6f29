import Platform
import TestSupport
import Testing

@Suite(.serialized) struct `Secured clusters` {
    private static let head = "apiVersion: tern/v1\nkind: Cluster\nname: safe\n"
    private static let faults = [
        ["cut", "n1", "n2", "--one-way"], ["slow", "n1", "n2", "60ms"],
        ["throttle", "n1", "n2", "1mbit"], ["throttle", "@clients", "n1", "1mbit"],
    ]

    @Test func `With tls and users etcd lets in the printed command alone, and links are probed`()
        async throws
    {
        try await Shell.use { shell in
            let text = Self.head + "members: 2\ntls: auto\n"
            let quick = "store: {flags: {heartbeat-interval: 50, election-timeout: 500}}\n"
            try shell.write(text + quick + "users: auto\n", to: "safe.yaml")
            let up = try await shell.tern("up", "safe.yaml")
            #expect(up.output.contains("security: mutual TLS, users"), "\(up.output)\(up.errors)")
            #expect(try await shell.paste(up).output == "OK\n")
            let nobody = try await shell.paste(up) { $0.replacing("ETCDCTL_USER", with: "NOBODY") }
            #expect(nobody.errors.contains("permission denied"), "\(nobody.errors)")
            for fault in Self.faults {
                let done = try await shell.tern(fault)
                #expect(done.status == 0, "\(fault): \(done.output)\(done.errors)")
                #expect(try await shell.tern("heal", "--all").status == 0, "\(fault)")
            }

            #expect(try await shell.tern("down").status == 0)
            try shell.write(text, to: "open.yaml")
            let open = try await shell.tern("up", "open.yaml")
            #expect(open.status == 64 && open.errors.contains("keep users: auto"), "\(open.errors)")
            let sabotage = ["TERN_SABOTAGE": "cut"]
            #expect(try await shell.tern("up", "safe", with: sabotage).status == 0)
            #expect(try await shell.paste(shell.tern("status", "-v")).output == "OK\n")
            let pretended = try await shell.tern(Self.faults[0])
            #expect(pretended.status == 2, "\(pretended.output)\(pretended.errors)")
        }
    }

    @Test func `Users without TLS outlive a restart, and a wrong password is told at once`()
        async throws
    {
        try await Shell.use { shell in
            try shell.write(
                Self.head + "members: 1\nusers: auto\nstore: {kind: tern}\n",
                to: "safe.yaml"
            )
            let up = try await shell.tern("up", "safe.yaml")
            let nobody = try await shell.paste(up) { $0.replacing("ETCDCTL_USER", with: "NOBODY") }
            #expect(nobody.errors.contains("user name is empty"), "\(nobody.errors)")
            #expect(try await shell.tern("restart", "n1").status == 0)
            #expect(try await shell.paste(up).output == "OK\n")
            #expect(try await shell.tern("status").output.contains("n1 leads"))
            let changed = try await shell.paste(up) {
                "echo other | "
                    + $0.replacing(
                        "put greeting hello",
                        with: "user passwd root --interactive=false"
                    )
            }
            #expect(changed.status == 0, "\(changed.errors)")
            let isTold = try await eventually {
                try await shell.tern("status").output.contains("the root password has changed")
            }
            #expect(isTold)
            #expect(try await shell.tern("down").status == 0)
            try Files.remove("\(shell.root)/safe/tern-secrets/root.password")
            let lost = try await shell.tern("up", "safe")
            #expect(lost.status == 3 && lost.errors.contains("n1 rejects the root password in"))
        }
    }

    @Test func `Members with certificates of their own are each reached with theirs`() async throws
    {
        try await Shell.use { shell in
            for name in ["a", "b"] {
                #expect(try await shell.tern("pki", "init", "--dir", name).status == 0)
            }
            func member(_ name: String, client: String) -> String {
                let pki = "\(shell.scratch.path)/\(name)/etcd"
                return """
                      - name: \(name)
                        flags: {cert-file: \(pki)/server.crt, key-file: \(pki)/server.key, trusted-ca-file: \(pki)/ca.crt}
                        client: {cert: \(client)/apiserver-etcd-client.crt, key: \(client)/apiserver-etcd-client.key}

                    """
            }
            let text = """
                scheme: https
                store: {kind: tern, flags: {peer-auto-tls: true}}
                members:
                  - {name: c, flags: {auto-tls: true}}

                """
            let two = Self.head + text + member("a", client: "a")
            try shell.write(two + member("b", client: "a"), to: "safe.yaml")
            let foreign = try await shell.tern("up", "safe.yaml")
            #expect(foreign.status == 64, "\(foreign.errors)")
            #expect(
                foreign.errors.contains("cannot establish a TLS connection to b: "),
                "\(foreign.errors)"
            )

            try shell.write(two + member("b", client: "b"), to: "safe.yaml")
            let up = try await shell.tern("up", "safe.yaml")
            let pasted = try await shell.paste(up)
            #expect(pasted.output == "OK\n", "\(up.output)\(pasted.errors)")
            #expect(try await shell.tern("pause", "b").status == 0)
            #expect(try await shell.tern("heal", "--all").status == 0)
        }
    }

    @Test func `Peers that refuse each other's certificates are named as the cause`() async throws {
        try await Shell.use { shell in
            for name in ["a", "b"] {
                #expect(try await shell.tern("pki", "init", "--dir", name).status == 0)
            }
            let (own, other) = ("\(shell.scratch.path)/a/etcd", "\(shell.scratch.path)/b/etcd")
            let text = """
                members: 2
                scheme: https
                store:
                  kind: tern
                  flags: {auto-tls: true, peer-cert-file: \(own)/peer.crt, peer-key-file: \(own)/peer.key, peer-trusted-ca-file: \(other)/ca.crt}
                """
            try shell.write(Self.head + text, to: "safe.yaml")
            // On a busy machine the time may be over before they have dialled.
            let isTold = try await eventually {
                try await shell.tern("up", "safe.yaml", "--timeout", "2").errors.contains(
                    "is from the wrong CA"
                )
            }
            #expect(isTold)
        }
    }

    @Test func `Units of tls auto get their certificates when they are written`() async throws {
        try await Shell.use { shell in
            let file = "\(BuiltTool.repository())/clusters/secure.yaml"
            let key = "\(shell.root)/secure/tern-secrets/etcd/member-n2.key"
            let printed = try await shell.tern("units", "render", file)
            #expect(printed.output.contains("--peer-key-file=\(key)") && !Files.exists(key))
            #expect(printed.errors.contains("note: users: auto is applied by tern up"))
            #expect(try await shell.tern("units", "render", file, "--out", "units").status == 0)
            #expect(Files.exists(key))
        }
    }
}
