import Backends
import DataDirectories
import EtcdAPI
import EtcdClient
import Glibc
import Platform
import ReplicaCore
import TestSupport
import Testing

/// `ternd` on the data directories of the real etcd.
@Suite(.serialized) struct TakeoverTests {
    @Test
    func `what a killed etcd had in its log alone is served, whenever the takeover is killed`()
        async throws
    {
        let member = try MovingMember()
        try await member.start("etcd", "--snapshot-count=20", "--backend-batch-interval=1h")
        try await member.put(0..<30)
        member.end()
        #expect(try Backup(member.database).status().revision < 31)
        try await Self.tearLog(of: member)
        try await member.run("cp", "-a", member.data, "original")

        var backendKinds: Set<BackendKind> = []
        for call in ["fdatasync", "fsync", "rename"] {
            for number in 1...20 {
                try await member.run("sh", "-c", "rm -r n1.etcd && cp -a original n1.etcd")
                let killed = try await member.stage.run(
                    ["strace", "-fo/dev/null", "-e", "inject=/^\(call):signal=KILL:when=\(number)"]
                        + member.command("ternd")
                )
                if killed.errors.contains("migrated etcd's") { break }
                try #require(killed.errors.contains("migrating etcd's"), "\(killed.errors)")
                backendKinds.insert(try BackendKind(ofDatabase: member.database))
                try await member.start("ternd")
                #expect(try await member.count() == [30, 31], "killed at \(call) \(number)")
                member.end()
                #expect(try !member.files("snap").contains { $0.hasPrefix("db.tmp") })
            }
        }
        #expect(backendKinds == [.etcd, .ternd])
    }

    /// Leaves the log as a kill does in the middle of a long record, which has the takeover mend it.
    private static func tearLog(of member: MovingMember) async throws {
        let path = "\(member.data)/member/wal/0000000000000000-0000000000000000.wal"
        var bytes = try Files.read(path)
        let end = ((bytes.lastIndex { $0 != 0 } ?? 0) + 8) / 8 * 8
        // The frame of 4,096 bytes, and a record's type.
        bytes.replaceSubrange(end..<end + 8, with: [0, 0x10, 0, 0, 0, 0, 0, 0])
        let rest = [0x08, 2, 0x10, 1, 0x1a, 0xf9, 0x1f] + [UInt8](repeating: 7, count: 600)
        bytes.replaceSubrange(end + 8..<end + 8 + rest.count, with: rest)
        try Files.writeAtomically(bytes, to: path)
    }

    @Test func `a member that etcd added behind its last write is added again by the log`()
        async throws
    {
        let member = try MovingMember()
        try await member.start("etcd")
        try await member.put(0..<3)
        let hash = try await member.hash()
        let urls = "--peer-urls=http://127.0.0.1:\(try FreePorts.pick(1)[0])"
        _ = try await member.stage.etcdctl(member.client, "member", "add", "n2", "--learner", urls)

        let refusal = try await member.stage.run(
            [try BuiltTool.path("ternd"), "--data-dir=\(member.data)"]
                + ["--listen-peer-urls=unix://p:0", "--listen-client-urls=unix://c:0"]
                + ["--advertise-client-urls=unix://c:0"]
        )
        #expect(refusal.status == 1)
        #expect(refusal.errors.contains("member/snap/db is in use by another process"))

        member.end(by: SIGTERM)
        try Migration(dataDirectory: member.data).toTernd()
        do {
            // Were it in the rows, its entry would be refused, and raft would never hear of it.
            let rows = try LMDBBackend(try LMDBDatabase.open(member.database))
            #expect(try ClusterModel(rows: rows).members.map(\.name) == ["n1"])
            #expect(MemberRows.term(rows) == 2)
        }
        try await member.start("ternd")
        #expect(try await member.hash() == hash)
        #expect(try await member.members().members.count == 2)
    }

    @Test func `the old members that a restore of etcd left in the database are gone`() async throws
    {
        let member = try MovingMember()
        try await member.start("ternd")
        try await member.put(0..<3)
        _ = try await member.stage.etcdctl(member.client, "snapshot", "save", "backup")
        member.end()
        try Files.remove(member.data)
        try await Etcdctl().run(
            ["snapshot", "restore", "\(member.stage.path)/backup", "--data-dir=\(member.data)"]
                + member.founding + ["--initial-cluster-token=another"]
        )
        shortenLog(in: member.data)
        // The version of the old cluster is gone with them.
        try await member.start("ternd", "--compat-version=3.5")
        #expect(try await member.count() == [3, 4])
        #expect(try await member.members().members.map(\.name) == ["n1"])
    }

    @Test func `a database that etcd had received and not yet installed is the one that counts`()
        async throws
    {
        let member = try MovingMember()
        try await member.start("etcd")
        member.end(by: SIGTERM)
        try await member.run("cp", member.database, "old")
        try await member.start("etcd", "--snapshot-count=5")
        try await member.put(0..<20)
        member.end(by: SIGTERM)
        let newest = try #require(try member.files("snap").last { $0.hasSuffix(".snap") })
        try await member.run("mv", member.database, "received")
        try await member.run("cp", "old", member.database)

        let error = #expect(throws: DataError.self) {
            try Migration(dataDirectory: member.data).toTernd()
        }
        #expect(error?.description.contains("restore the newer database") == true)
        #expect(try Files.read(member.database) == Files.read("\(member.stage.path)/old"))

        try await member.run(
            "mv",
            "received",
            "\(member.data)/member/snap/\(newest.dropFirst(17)).db"
        )
        try await member.start("ternd")
        #expect(try await member.count() == [20, 21])
        #expect(try !member.files("snap").contains { $0.hasSuffix(".snap.db") })
    }

    @Test func `a batch that a kill cut behind the end of a full segment is left out`() async throws
    {
        let member = try MovingMember()
        let flags = "--max-request-bytes=2000000"
        try await member.start("etcd", flags, "--backend-batch-interval=1h")
        try await member.put(0..<33, bytes: 1_950_000)
        member.stage.end("1", by: SIGKILL)
        let log = try member.files("wal").filter { $0.hasSuffix(".wal") }
            .map { "\(member.data)/member/wal/\($0)" }
        for path in log.dropFirst() { try Files.remove(path) }
        try #require(truncate(log[0], 64_004_096) == 0)
        try await member.start("ternd", flags)
        #expect(try await member.count() == [32, 33])
    }

    @Test(arguments: [false, true])
    func `an etcd that waited for the database meanwhile does not get the one that was replaced`(
        isDefragmented: Bool
    ) async throws {
        let member = try MovingMember()
        try await member.start("etcd")
        member.end(by: SIGTERM)
        func replace() throws {
            if isDefragmented {
                _ = try Defragmentation.run(dataDirectory: member.data)
            } else {
                try Migration(dataDirectory: member.data).toTernd()
            }
        }
        // What has another name is somebody's copy.
        try await member.run("ln", member.database, "copy")
        let whole = try Files.read(member.database)
        try replace()
        #expect(try Files.read("\(member.stage.path)/copy") == whole)

        try await member.run("mv", "copy", member.database)
        let waiting = open(member.database, O_RDWR | O_CLOEXEC)
        defer { close(waiting) }
        try replace()
        #expect(lseek(waiting, 0, SEEK_END) == 1)
    }

    @Test func `a second learner stays a member where nobody names the limit`() async throws {
        let member = try MovingMember()
        try await member.start("ternd", "--max-learners=2")
        let urls = try FreePorts.pick(2).map { "http://127.0.0.1:\($0)" }
        try await member.ask { client in
            let first = try await client.memberAdd(
                MemberAddRequest(peerURLs: [urls[0]], isLearner: true)
            )
            _ = try await client.memberAdd(MemberAddRequest(peerURLs: [urls[1]], isLearner: true))
            _ = try await client.memberRemove(MemberRemoveRequest(id: first.member?.id ?? 0))
        }
        member.end(by: SIGTERM)
        try Migration(dataDirectory: member.data).toEtcd(nil)
        try Migration(dataDirectory: member.data).toTernd()
        let rows = try LMDBBackend(try LMDBDatabase.open(member.database))
        #expect(try ClusterModel(rows: rows).learners.map(\.peerURLs) == [[urls[1]]])
    }
}
