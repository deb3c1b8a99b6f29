import DataDirectories
import Glibc
import Platform
import ReplicaCore
import TestSupport
import Testing

/// v2 keys in a directory that moves between the real etcd and `ternd`.
@Suite(.serialized) struct V2MovingTests {
    @discardableResult
    private func ask(_ member: MovingMember, _ method: String, _ key: String) async throws -> String
    {
        let url = "\(member.client)/v2/keys/\(key)"
        let result = try await member.stage.run([
            "curl", "-sS", "--noproxy", "*", "-X\(method)", url,
        ])
        return result.output.replacing(/"ttl":\d+/, with: "")
    }

    /// The tree, with its indexes, and the first event.
    private func all(_ member: MovingMember) async throws -> [String] {
        [
            try await self.ask(member, "GET", "?recursive=true&sorted=true"),
            try await self.ask(member, "GET", "?recursive=true&wait=true&waitIndex=1"),
        ]
    }

    @Test func `keys in etcd's snapshot and log come alive, and go back with more`() async throws {
        let member = try MovingMember()
        try await member.start("etcd", "--enable-v2", "--snapshot-count=8")
        for _ in 0..<10 { try await self.ask(member, "POST", "q?value=etcd&ttl=1000") }
        let first = try await self.all(member)
        member.end()
        try #require(try member.files("snap").contains { $0.hasSuffix(".snap") })

        try await member.start("ternd", "--compat-version=3.5")
        #expect(try await self.all(member) == first && first[0].ranges(of: "etcd").count == 10)
        try await self.ask(member, "PUT", "q?dir=true&prevExist=true&ttl=1000")
        try await self.ask(member, "POST", "q?value=ternd")
        let second = try await self.all(member)
        member.end(by: SIGTERM)
        let snapshots = try member.files("snap").filter { $0.hasSuffix(".snap") }.count
        try Migration(dataDirectory: member.data).toEtcd(nil)
        #expect(try member.files("snap").filter { $0.hasSuffix(".snap") }.count == snapshots + 1)

        // The cluster may be too new for etcd 3.4 by now; `scripts/accept v2-mixed` starts 3.5 here.
        try await member.start("ternd", "--compat-version=3.5")
        #expect(try await self.all(member) == second && second[0].contains("ternd"))
    }

    @Test func `the way to etcd 3.6 drops keys only when told to`() async throws {
        let member = try MovingMember()
        try await member.start("ternd")
        try await member.put(0..<3)
        try await self.ask(member, "PUT", "k?value=secret")
        member.end(by: SIGTERM)
        let migrate = [try BuiltTool.path("ternctl"), "util", "migrate", "--data-dir", member.data]
        let refusal = try await member.stage.run(migrate + ["--to=etcd"])
        #expect(refusal.status == 1 && refusal.errors.contains("discard them with --drop-v2"))
        #expect(try await member.stage.run(migrate + ["--to=ternd", "--drop-v2"]).status == 128)
        #expect(try BackendKind(ofDatabase: member.database) == .ternd)
        // The second time the directory is etcd's, in which nothing would be dropped.
        for status: Int32 in [0, 128] {
            let result = try await member.stage.run(migrate + ["--to=etcd", "--drop-v2"])
            #expect(result.status == status, "\(result.errors)")
        }
        try await member.start("ternd")
        #expect(try await self.ask(member, "GET", "k").contains("Key not found"))
        #expect(try await member.count() == [3, 4])
    }
}
