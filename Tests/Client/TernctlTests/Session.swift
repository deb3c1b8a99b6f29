import Platform
import TestSupport
import Testing

/// A shell in an empty directory with the built programs on its PATH, `ternctl` under all its names.
struct Session {
    private let scratch: TemporaryDirectory
    private let isCutOff: Bool
    private var environment: [String: String]

    /// `until_ CONDITION` waits, for at most a minute.
    private static let functions = """
        exec 2>&1
        until_() { for _ in $(seq 1200); do eval "$1" && return; sleep 0.05; done; echo "never: $1"; }

        """

    /// With `isCutOff` it has a loopback of its own, and no other network.
    init(endpoints: [String] = [], isCutOff: Bool = false) throws {
        self.isCutOff = isCutOff
        self.scratch = try TemporaryDirectory()
        let bin = "\(self.scratch.path)/bin"
        try Files.makeDirectories(bin)
        for name in ["etcdctl", "etcdutl"] {
            try Files.makeLink("\(bin)/\(name)", to: BuiltTool.path("ternctl"))
        }
        self.environment = [
            "PATH":
                "\(bin):\(Files.parent(of: try BuiltTool.path("ternctl"))):/usr/bin:/bin:/usr/sbin",
            "HOME": self.scratch.path, "LC_ALL": "C.UTF-8",
        ]
        self.environment["ETCDCTL_ENDPOINTS"] =
            endpoints.isEmpty ? nil : endpoints.joined(separator: ",")
    }

    /// A session with the endpoints of a cluster of `ternd`, which ends with `body`.
    static func withStore(
        members: Int = 1,
        _ body: (Session, EtcdFixture) async throws -> Void
    ) async throws {
        let store = try await EtcdFixture.start(
            members: members,
            program: BuiltTool.path("ternd"),
            flags: ["--bcrypt-cost=4"]
        )
        defer { store.stop() }
        try await body(Session(endpoints: store.clientURLs), store)
    }

    /// What a script prints on both outputs.
    func output(of script: String) async throws -> String {
        let namespace = [
            "unshare", "--map-root-user", "--net", "sh", "-c", #"ip link set lo up && exec "$@""#,
            "-",
        ]
        return try await BuiltTool.run(
            "/usr/bin/env",
            (self.isCutOff ? namespace : []) + ["bash", "-c", Self.functions + script],
            environment: self.environment,
            directory: self.scratch.path,
            limit: .seconds(180)
        ).output
    }

    /// Types the lines that begin with `$ ` into one shell, and expects the others to be what it prints.
    ///
    /// A status other than 0 stands in brackets.
    func expect(_ transcript: String, at place: SourceLocation = #_sourceLocation) async throws {
        let script = transcript.split(separator: "\n").filter { $0.hasPrefix("$ ") }.map { line in
            let quoted = line.replacing("'", with: #"'\''"#)
            return
                "printf '%s\\n' '\(quoted)'\n\(line.dropFirst(2))\ns=$?; [ $s = 0 ] || echo \"[$s]\""
        }
        let printed = try await self.output(of: script.joined(separator: "\n"))
        let lines = [printed, transcript + "\n"].map {
            $0.split(separator: "\n", omittingEmptySubsequences: false)
        }
        #expect(
            lines[0].difference(from: lines[1]).isEmpty,
            "printed:\n\(printed)",
            sourceLocation: place
        )
    }
}
