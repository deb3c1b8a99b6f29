import Experiments
import Platform
import TestSupport
import Testing

@Suite struct ImportTests {
    @Test func `a copy starts on a release that lacks some of its flags, and says so`() async throws
    {
        let shell = try Shell(experiment: "duration: 1s\nrate: 20", cluster: "./prod.yaml")
        let command =
            "docker run example/etcd:v3.9.1 --feature-gates=Novel=true --auto-tls"
            + " --listen-client-urls=https://:1 --cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
        try shell.write(await shell.succeed("import", "--command", command).output, to: "prod.yaml")
        let output = try await shell.expect(0, "run try.yaml")
        for text in [output, try Files.readText(shell.latest.file("summary.md"))] {
            let words = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            #expect(words.contains("Your cluster runs etcd 3.9.1, but this copy runs etcd 3."))
            #expect(words.contains("its release lacks: feature-gates."))
        }
        #expect(try await shell.expect(64, "run try.yaml --flag max-wal=1").contains("has no flag"))
    }

    @Test func `a flag overrides a variable, and a failed program is quoted`() async throws {
        let shell = try Shell(experiment: "duration: 1s", cluster: "./c.yaml")
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: c\nmembers: 1\nstore: {environment: {ETCD_ELECTION_TIMEOUT: 5000}}",
            to: "c.yaml"
        )
        let output = try await shell.expect(
            1,
            "run try.yaml --flag election-timeout=500",
            script: "echo order $((40 + 1)) is missing; exit 1"
        )
        #expect(output.contains("order 41 is missing"))
    }

    @Test(arguments: [("etcd", Int32(64)), ("tern", 0)])
    func `only etcd refuses a variable for a flag that is set`(
        _ store: String,
        _ status: Int32
    ) async throws {
        let shell = try Shell(experiment: "", cluster: "./c.yaml")
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: c\nmembers: 1\nstore: {environment: {ETCD_NAME: x}}",
            to: "c.yaml"
        )
        try await shell.expect(status, "run try.yaml --dry-run --store \(store)")
    }

    @Test func `exec suits commands that take one endpoint or give their own`() async throws {
        try await Shell.use { shell in
            let etcdctl = try Files.parent(of: ToolLookup.etcd()) + "/etcdctl"
            try await shell.succeed("up", "three", "--store", "tern")
            try await shell.succeed("exec", "--", etcdctl, "snapshot", "save", "s.db")
            let url = try await shell.succeed(
                "exec",
                "--member",
                "n2",
                "--",
                "printenv",
                "ETCDCTL_ENDPOINTS"
            ).output
            #expect(!url.contains(","))
            try await shell.succeed(
                "exec",
                "--",
                etcdctl,
                "--endpoints",
                String(url.dropLast()),
                "put",
                "a",
                "b"
            )
        }
    }
}
