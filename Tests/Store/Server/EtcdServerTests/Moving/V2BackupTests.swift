import DataDirectories
import Platform
import TestSupport
import Testing

/// v2 keys in backups.
///
/// Both samples have the v3 key `k`. Their stores had the v2 keys `/d/k` and, with a TTL of a second,
/// `/d/t`, which 0.6.0 omitted.
@Suite(.serialized) struct V2BackupTests {
    private static func sample(_ name: String) -> String {
        "\(BuiltTool.repository())/Tests/Store/Samples/backup-\(name).db"
    }

    @discardableResult
    private func ask(_ member: MovingMember, _ words: String...) async throws -> String {
        let command = ["curl", "-sS", "--noproxy", "*", "\(member.client)/v2/\(words[0])"]
        return try await member.stage.run(command + words.dropFirst()).output
            .replacing(/"ttl":\d+/, with: "")
    }

    private func restore(_ file: String, on member: MovingMember, bump: UInt64 = 0) throws {
        try? Files.remove(member.data)
        var restore = Restore()
        (restore.name, restore.dataDirectory) = ("n1", member.data)
        (restore.initialCluster, restore.peerURLs) = ("n1=\(member.peer)", member.peer)
        restore.revisionBump = bump
        _ = try restore.run(from: file)
    }

    /// Returns the file, and what `ternctl` warned of.
    private func save(_ member: MovingMember) async throws -> (path: String, warning: String) {
        let path = "\(member.stage.path)/saved.db"
        let result = try await member.stage.run([
            try BuiltTool.path("ternctl"), "--endpoints=\(member.client)", "snapshot", "save", path,
        ])
        try #require(result.status == 0, "\(result.errors)")
        return (path, result.errors)
    }

    @Test func `a restore keeps keys, their indexes and expiry, users and roles`() async throws {
        let member = try MovingMember()
        try await member.start("ternd", "--bcrypt-cost=4")
        try await member.put(0..<3)
        // The value spans several messages of the stream.
        let long = "-dvalue=" + String(repeating: "x", count: 100_000)
        try await self.ask(member, "keys/d/long", "-XPUT", long, "-dttl=1000")
        try await self.ask(member, "keys/_hidden", "-XPUT", "-dvalue=h")
        for (path, body) in [
            ("users/root", #"{"user":"root","password":"r"}"#), ("enable", "{}"),
            ("roles/guest", #"{"role":"guest","revoke":{"kv":{"read":["/*"]}}}"#),
        ] {
            try await self.ask(member, "auth/\(path)", "-XPUT", "-uroot:r", "-d" + body)
        }
        func all() async throws -> [String] {
            var answers = [try await self.ask(member, "keys/d")]
            for path in ["keys/d", "keys/_hidden", "auth/roles"] {
                answers.append(try await self.ask(member, path, "-uroot:r"))
            }
            return answers
        }
        let before = try await all()
        try #require(before[0].contains("credentials") && before[1].contains("expiration"))
        let saved = try await self.save(member)
        #expect(saved.warning.isEmpty)
        member.end()

        try self.restore(saved.path, on: member, bump: 1_000_000)
        try await member.start("ternd")
        #expect(try await all() == before)
        #expect(try await member.count() == [3, 1_000_004])
        let written = try await self.ask(member, "keys/new", "-XPUT", "-uroot:r")
        #expect(written.contains(/"modifiedIndex":10000\d\d,/), "\(written)")
    }

    @Test(arguments: [("0.6.0", "Key not found"), ("v2", #""value":"two""#)])
    func `a stored backup restores`(_ name: String, _ answer: String) async throws {
        let member = try MovingMember()
        #expect(try Backup(Self.sample(name)).status().keys == 1)
        try self.restore(Self.sample(name), on: member)
        try await member.start("ternd")
        #expect(try await member.count() == [1, 2])
        #expect(try await self.ask(member, "keys/d/k").contains(answer))
        #expect(
            try await eventually { try await self.ask(member, "keys/d/t").contains("not found") }
        )
    }

    @Test func `etcd restores the v3 part, and passes no old v2 keys on`() async throws {
        let member = try MovingMember()
        let restore = ["snapshot", "restore", Self.sample("v2"), "--data-dir=\(member.data)"]
        let result = try await member.stage.run(
            [try ToolLookup.etcdctl()] + restore + member.founding
        )
        try #require(result.status == 0, "\(result.errors)")
        #expect(try !Backup(member.database).hasV2Store)
        try await member.start("etcd", "--enable-v2")
        #expect(try await member.count() == [1, 2])
        try await self.ask(member, "keys/other", "-XPUT", "-dvalue=1")
        let saved = try await self.save(member)
        #expect(saved.warning.contains("omit its v2 keys"))
        member.end()

        try self.restore(saved.path, on: member)
        try await member.start("ternd")
        #expect(try await member.count() == [1, 2])
        #expect(try await self.ask(member, "keys/d/k").contains("Key not found"))
    }

    @Test func `members that were restored with and without the v2 keys are of two clusters`()
        throws
    {
        let directory = try TemporaryDirectory()
        let ids = try [("a", "v2"), ("b", "v2"), ("c", "0.6.0")].map { name, sample in
            var restore = Restore()
            (restore.name, restore.dataDirectory) = (name, "\(directory.path)/\(name)")
            restore.peerURLs = "http://\(name):1"
            restore.initialCluster = "a=http://a:1,b=http://b:1,c=http://c:1"
            return try restore.run(from: Self.sample(sample)).clusterID
        }
        #expect(ids[0] == ids[1] && ids[0] != ids[2])
    }

    @Test func `a file that is cut off in its v2 keys is refused without its hash too`() throws {
        let directory = try TemporaryDirectory()
        let (path, whole) = ("\(directory.path)/cut.db", try Files.read(Self.sample("v2")))
        let databaseBytes = try Backup(Self.sample("v2")).status().bytes
        try Files.writeAtomically(whole.prefix(databaseBytes + 512), to: path)
        var restore = Restore()
        (restore.dataDirectory, restore.checksHash) = ("\(directory.path)/data", false)
        let error = #expect(throws: DataError.self) { try restore.run(from: path) }
        #expect(error?.description.contains("truncated in its v2 keys") == true)
    }
}
