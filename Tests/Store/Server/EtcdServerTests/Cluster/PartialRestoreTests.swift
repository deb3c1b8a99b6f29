import Glibc
import Platform
import TestSupport
import Testing

@Suite struct PartialRestoreTests {
    @Test func `restored and empty members never form one cluster`() async throws {
        let cluster = try await RestoredCluster()
        let stage = cluster.stage
        try await cluster.restore(0, into: "restored")

        try cluster.start(1, in: "early")
        try await stage.hear("early", "starting local member")
        try cluster.start(0, in: "restored")
        try await stage.hear("early", "the cluster was restored from a backup")
        try cluster.start(2, in: "late")
        try await stage.hear("late", "the cluster was restored from a backup")
        try await stage.hear("late", "a restore would lose acknowledged writes")

        for name in ["restored", "early", "late"] { stage.end(name, by: SIGKILL) }
        for number in 1...2 { try cluster.start(number, in: "empty\(number)") }
        for number in 1...2 { try await stage.hear("empty\(number)", Stage.ready) }
        try cluster.start(0, in: "restored")
        try await stage.hear("restored", "the other members run without its data")
    }

    @Test func `a restore with the old token excludes a member that kept its log`() async throws {
        let (stage, ternctl) = (try Stage(), try BuiltTool.path("ternctl"))
        let urls = try FreePorts.pick(4).map { "http://127.0.0.1:\($0)" }
        let cluster = "--initial-cluster=n0=\(urls[0]),n1=\(urls[1])"
        func start(_ number: Int, in directory: String) throws {
            let command = Stage.member(
                try BuiltTool.path("ternd"),
                "n\(number)",
                client: urls[2 + number],
                peer: urls[number]
            )
            try stage.start(directory, command + [cluster, "--data-dir=\(directory)"])
        }
        func restore(_ number: Int) async throws {
            stage.end("old\(number)", by: SIGKILL)
            _ = try await stage.run([
                ternctl, "snapshot", "restore", "backup", "--name=n\(number)", cluster,
                "--data-dir=new\(number)", "--initial-advertise-peer-urls=\(urls[number])",
            ])
            try start(number, in: "new\(number)")
        }
        for number in 0...1 { try start(number, in: "old\(number)") }
        try await stage.hear("old0", Stage.ready)
        _ = try await stage.etcdctl(urls[2], "snapshot", "save", "backup")
        try await restore(0)
        try await stage.hear("new0", "cluster ID mismatch")
        try await restore(1)
        try await stage.hear("new1", Stage.ready)
    }

    @Test func `a member that has run is replaced, and never restored again`() async throws {
        let cluster = try await RestoredCluster()
        let (stage, urls) = (cluster.stage, cluster.clientURLs)
        for number in 0...2 { try await cluster.restore(number, into: "n\(number)") }
        for number in 0...2 { try cluster.start(number, in: "n\(number)") }
        try await stage.hear("n1", Stage.ready)
        let isKnown = try await eventually {
            try await stage.etcdctl(urls[1], "member", "list").contains(urls[2])
        }
        try #require(isKnown)
        stage.end("n1", by: SIGTERM)
        _ = try await stage.etcdctl(urls[0], "put", "k", "acknowledged")
        for name in ["n0", "n2"] { stage.end(name, by: SIGKILL) }

        // Only n0 still has the write. These two start before anybody can be asked.
        try await cluster.restore(2, into: "again")
        for directory in ["empty", "again"] {
            try cluster.start(2, in: directory)
            try await stage.hear(directory, "starting local member")
            try cluster.start(1, in: "n1")
            try await stage.hear(directory, "has already been bootstrapped")
            for name in [directory, "n1"] { stage.end(name, by: SIGKILL) }
        }

        // A peer that runs is asked at the start. With this timeout it sends no message.
        try cluster.start(1, in: "n1", ["--election-timeout=50000", "--heartbeat-interval=5000"])
        _ = try await eventually {
            (try? await stage.run(["curl", "-sf", "\(cluster.peerURLs[1])/members"]))?.status == 0
        }
        try await cluster.restore(2, into: "asking")
        try cluster.start(2, in: "asking")
        try await stage.hear("asking", "has only a restored backup: remove this member")
        #expect(try !Files.readText("\(stage.path)/asking.log").contains("starting local member"))

        stage.end("n1", by: SIGKILL)
        let unchecked = "--strict-reconfig-check=false"
        for number in 0...1 { try cluster.start(number, in: "n\(number)", [unchecked]) }
        let members = try await stage.etcdctl(urls[0], "member", "list").split(separator: "\n")
        let lost = try #require(members.first { $0.contains(urls[2]) }).prefix { $0 != "," }
        _ = try await stage.etcdctl(urls[0], "member", "remove", String(lost))
        _ = try await stage.etcdctl(
            urls[0],
            "member",
            "add",
            "n2",
            "--peer-urls=\(cluster.peerURLs[2])"
        )
        let isAdded = try await eventually {
            try await stage.etcdctl(urls[1], "member", "list").contains("unstarted")
        }
        try #require(isAdded)
        try cluster.start(2, in: "new", ["--initial-cluster-state=existing"])
        try await stage.hear("new", Stage.ready)
        #expect(try await stage.etcdctl(urls[2], "get", "k").contains("acknowledged"))
    }
}

/// Three members, and a backup to restore them from.
private struct RestoredCluster {
    let stage: Stage
    let peerURLs: [String]
    let clientURLs: [String]

    init() async throws {
        self.stage = try Stage()
        let source = try await ternd()
        _ = try await self.stage.etcdctl(source.members[0].clientURL, "put", "k", "v")
        _ = try await self.stage.etcdctl(source.members[0].clientURL, "snapshot", "save", "backup")
        withExtendedLifetime(source) {}
        let urls = try FreePorts.pick(6).map { "http://127.0.0.1:\($0)" }
        (self.peerURLs, self.clientURLs) = (Array(urls[..<3]), Array(urls[3...]))
    }

    private var members: String {
        "--initial-cluster=" + (0...2).map { "n\($0)=\(self.peerURLs[$0])" }.joined(separator: ",")
    }

    func restore(_ number: Int, into directory: String) async throws {
        let restore = try await self.stage.run([
            BuiltTool.path("ternctl"), "snapshot", "restore", "backup", "--name=n\(number)",
            self.members, "--data-dir=\(directory)",
            "--initial-advertise-peer-urls=\(self.peerURLs[number])",
        ])
        try #require(restore.status == 0, "\(restore.errors)")
    }

    func start(_ number: Int, in directory: String, _ flags: [String] = []) throws {
        let command = Stage.member(
            try BuiltTool.path("ternd"),
            "n\(number)",
            client: self.clientURLs[number],
            peer: self.peerURLs[number]
        )
        try self.stage.start(
            directory,
            command + [self.members, "--data-dir=\(directory)"] + flags
        )
    }
}
