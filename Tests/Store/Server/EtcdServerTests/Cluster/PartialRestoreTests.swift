import Glibc
import TestSupport
import Testing

@Suite struct PartialRestoreTests {
    @Test func `restored and empty members never form one cluster`() async throws {
        let (stage, source) = (try Stage(), try await ternd())
        _ = try await stage.etcdctl(source.members[0].clientURL, "put", "k", "v")
        _ = try await stage.etcdctl(source.members[0].clientURL, "snapshot", "save", "backup")
        let urls = try FreePorts.pick(6).map { "http://127.0.0.1:\($0)" }
        let cluster = "--initial-cluster=n0=\(urls[0]),n1=\(urls[1]),n2=\(urls[2])"
        func start(_ number: Int, in directory: String) throws {
            let command = Stage.member(
                try BuiltTool.path("ternd"),
                "n\(number)",
                client: urls[3 + number],
                peer: urls[number]
            )
            try stage.start(directory, command + [cluster, "--data-dir=\(directory)"])
        }
        let restore = try await stage.run([
            BuiltTool.path("ternctl"), "snapshot", "restore", "backup", "--name=n0", cluster,
            "--data-dir=restored", "--initial-advertise-peer-urls=\(urls[0])",
        ])
        try #require(restore.status == 0, "\(restore.errors)")

        try start(1, in: "early")
        try await stage.hear("early", "starting local member")
        try start(0, in: "restored")
        try await stage.hear("early", "the cluster was restored from a backup")
        try start(2, in: "late")
        try await stage.hear("late", "the cluster was restored from a backup")

        for name in ["restored", "early", "late"] { stage.end(name, by: SIGKILL) }
        for number in 1...2 { try start(number, in: "empty\(number)") }
        for number in 1...2 { try await stage.hear("empty\(number)", Stage.ready) }
        try start(0, in: "restored")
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
}
