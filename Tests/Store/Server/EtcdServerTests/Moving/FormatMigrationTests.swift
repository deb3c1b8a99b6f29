import Glibc
import Platform
import TestSupport
import Testing

@Suite struct FormatMigrationTests {
    @Test(.enabled(if: geteuid() == 0, "needs root"))
    func `a member serves on format 1 until there is room to migrate`() async throws {
        let stage = try Stage()
        let setUp =
            "mkdir d; mount -t tmpfs -o size=40m disk d; /usr/sbin/ip link set lo up; echo prepared; exec sleep 600"
        let pid = try stage.start("host", ["unshare", "--mount", "--net", "sh", "-ec", setUp])
        try await stage.hear("host", "prepared")
        stage.prefix = ["nsenter", "--target=\(pid)", "--mount", "--net"]
        let (command, endpoint) = ([try BuiltTool.path("ternd"), "--data-dir=d"], "127.0.0.1:2379")
        func run(_ words: String...) async throws {
            try #require(try await stage.run(words).status == 0)
        }

        // The sample needs a WAL that reaches its consistent index.
        try stage.start("first", command)
        try await stage.hear("first", Stage.ready)
        for _ in 0..<5 { _ = try await stage.etcdctl(endpoint, "put", "k", "old") }
        stage.end("first", by: SIGTERM)
        try await run(
            "cp",
            "\(BuiltTool.repository())/Tests/Store/Samples/format-1.db",
            "d/member/snap/db"
        )

        try await run("mount", "-o", "remount,size=16m", "d")
        try stage.start("full", command)
        try await stage.hear("full", "not enough disk space to migrate")
        try await stage.hear("full", Stage.ready)
        _ = try await stage.etcdctl(endpoint, "put", "k", "new")
        stage.end("full", by: SIGTERM)

        try await run("mount", "-o", "remount,size=100m", "d")
        try stage.start("roomy", command)
        try await stage.hear("roomy", "migrated the backend to format 3")
        try await stage.hear("roomy", Stage.ready)
        #expect(try await stage.etcdctl(endpoint, "get", "k") == "k\nnew\n")
        #expect(try await stage.etcdctl(endpoint, "get", "tide") == "tide\nhigh\n")
    }
}
