import Platform
import TestSupport
import Testing

@Suite struct ImportTests {
    private static let files = [
        "pod.yaml": """
        apiVersion: v1
        kind: Pod
        spec:
          containers:
          - name: etcd
            image: registry.example/etcd:3.6.4-0
            command:
            - etcd
            - --initial-cluster=a=https://SECRET:1,b=https://SECRET:2,c=https://SECRET:3
            - --data-dir
            - /SECRET/etcd
            - --cert-file=/SECRET
            - --trusted-ca-file=/SECRET
            - --discovery-password=SECRET
            - --election-timeout=900
            - --feature-gates=InitialCorruptCheck=true
        """,
        "etcd.service": """
        [Service]
        Environment=ETCD_NAME=%H ETCD_ELECTION_TIMEOUT=7000
        EnvironmentFile=/etc/etcd.env
        ExecStart=/usr/local/bin/etcd $MORE
        """,
        "etcd.env": """
        # Written by a playbook
        ETCD_INITIAL_CLUSTER=a=https://SECRET:1,b=https://SECRET:2,\\
          c=https://SECRET:3
        export ETCD_ELECTION_TIMEOUT="900"  # milliseconds
        ETCD_CERT_FILE='/SECRET'
        ETCDCTL_PASSWORD=SECRET
        MORE="--trusted-ca-file /SECRET --experimental-initial-corrupt-check"
        """,
        "etcd.conf.yml": """
        initial-cluster: a=https://SECRET:1,b=https://SECRET:2,c=https://SECRET:3
        election-timeout: 900
        grpc-keepalive-timeout: 20000000000
        experimental-initial-corrupt-check: true
        client-transport-security: {cert-file: /SECRET, trusted-ca-file: /SECRET}
        """,
        "template.env": "ETCD_NAME=a\nETCD_ELECTION_TIMEOUT={{ timeout }}",
        "other.yaml": "apiVersion: apps/v1\nkind: Deployment",
    ]

    private func shell(lineEnd: String = "\n") throws -> Shell {
        let shell = try Shell()
        for (name, text) in Self.files {
            try shell.write(text.replacing("\n", with: lineEnd), to: name)
        }
        return shell
    }

    @Test(
        arguments: [["pod.yaml"], ["etcd.service", "etcd.env"], ["etcd.conf.yml"]],
        ["\n", "\r\n"]
    )
    func `each form gives the same valid copy, without a secret`(
        _ files: [String],
        _ lineEnd: String
    ) async throws {
        let shell = try self.shell(lineEnd: lineEnd)
        let copy = try await shell.tern(["import"] + files).output
        for line in [
            "members: 3", "tls: auto", #"election-timeout: "900""#,
            #"experimental-initial-corrupt-check: "true""#,
        ] { #expect(copy.contains(line)) }
        #expect(!copy.contains("SECRET"))
        try shell.write(copy, to: "prod.yaml")
        try shell.write(await shell.succeed("init").output, to: "mine.yaml")
        try await shell.expect(0, "run mine.yaml --cluster prod.yaml --dry-run")
        #expect(!Files.exists(shell.path(".tern")))
    }

    @Test(arguments: [
        ("etcd.service", "etcd.service:3:1: the settings are in"),
        ("template.env", "template.env:2:1"), ("other.yaml", "other.yaml:2:7"),
    ])
    func `an unusable file gets its line and the reason`(
        _ file: String,
        _ message: String
    ) async throws {
        #expect(try await self.shell().expect(64, "import \(file)").contains(message))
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
