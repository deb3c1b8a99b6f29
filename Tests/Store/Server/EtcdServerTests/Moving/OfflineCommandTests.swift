import DataDirectories
import EtcdAPI
import Glibc
import Platform
import TestSupport
import Testing

/// `ternctl util` beside the real etcd and its tool.
@Suite(.serialized) struct OfflineCommandTests {
    private let member: MovingMember

    init() throws {
        self.member = try MovingMember()
    }

    @discardableResult
    private func ternctl(_ line: String, status: Int32 = 0) async throws -> ToolResult {
        let words = line.split(separator: " ").map(String.init)
        let result = try await self.member.stage.run([try BuiltTool.path("ternctl")] + words)
        #expect(result.status == status, "\(line): \(result.errors)")
        return result
    }

    /// Saves `backup` with 30 keys, and returns their HashKV.
    private func save(from store: String) async throws -> UInt32 {
        try await self.member.start(store)
        try await self.member.put(0..<30, bytes: 3_000)
        _ = try await self.member.stage.etcdctl(self.member.client, "snapshot", "save", "backup")
        let hash = try await self.member.hash()
        self.member.end(by: SIGTERM)
        return hash
    }

    private var restore: String {
        "util snapshot restore " + self.member.founding.joined(separator: " ")
    }

    @Test func `a snapshot's status counts live keys and names the storage version`() async throws {
        try await self.member.start("ternd")
        for line in ["put a 1", "put a 2", "put b 1", "put c 1", "del b", "snapshot save backup"] {
            try await self.ternctl("--endpoints=\(self.member.client) \(line)")
        }
        let endings = [
            "simple": #/, 6, 2, \d+ kB, 3\.6\.0\n/#,
            "json": #/"totalKey":2,"totalSize":\d+,"version":"3\.6\.0"\}\n/#,
            "fields": #/"Keys" : 2\n"Size" : \d+\n"Version" : 3\.6\.0\n/#,
            "table": #/TOTAL SIZE \| VERSION \|\n.*\n.* 2 \|.* 3\.6\.0 \|\n/#,
        ]
        for (form, ending) in endings {
            let output = try await self.ternctl("snapshot status backup -w \(form)").output
            #expect(output.contains(ending), "\(output)")
        }
    }

    @Test func `both stores start on a restore, as the member that etcd's tool makes`() async throws
    {
        let hash = try await self.save(from: "etcd")
        // Beside its count of records, etcdctl 3.4 prints what etcdutl 3.6 does, which adds a version.
        let theirs = try await Etcdctl().status("\(self.member.stage.path)/backup")
        #expect(
            try await self.ternctl("snapshot status backup -w json").output
                == #"{"hash":\#(theirs.hash),"revision":31,"totalKey":30,"#
                + #""totalSize":\#(theirs.totalSize),"version":""}\#n"#
        )
        #expect(try await self.ternctl("util hashkv backup").output == "\(hash), 31, -1\n")

        let options = self.member.founding + ["--initial-cluster-token=t"]
        var headers: Set<[UInt64?]> = []
        for (tool, store) in [("etcdctl", "etcd"), ("ternctl", "etcd"), ("ternctl", "ternd")] {
            try Files.remove(self.member.data)
            let program = try tool == "etcdctl" ? ToolLookup.etcdctl() : BuiltTool.path(tool)
            let result = try await self.member.stage.run(
                [program, "snapshot", "restore", "backup"] + options
            )
            try #require(result.status == 0, "\(result.errors)")
            try await self.member.start(store)
            #expect(try await self.member.hash() == hash)
            let header = try await self.member.members().header
            headers.insert([header?.clusterID, header?.memberID])
            self.member.end()
        }
        #expect(headers.count == 1)
    }

    @Test func `a restore that is refused leaves nothing, and overwrites nothing`() async throws {
        _ = try await self.save(from: "ternd")
        let folder = self.member.stage.path
        let whole = try Files.read("\(folder)/backup")
        let value = try #require(whole.firstRange(of: [UInt8](repeating: 0x78, count: 100)))
        var altered = whole
        altered[value.lowerBound] = 0x79
        try Files.writeAtomically(altered, to: "\(folder)/altered")
        try Files.writeAtomically(whole.dropLast(32), to: "\(folder)/unsealed")
        try Files.writeAtomically(whole.dropLast(8_192), to: "\(folder)/cut")
        // The head of a page of keys, which only the walk over all rows comes by.
        altered[value.lowerBound / 4_096 * 4_096 + 8] = 0x55
        try Files.writeAtomically(altered, to: "\(folder)/damaged")
        let before = try Files.list(folder)
        let database = try Files.read(self.member.database)

        let elsewhere = "--data-dir=new/data --wal-dir=logs/wal"
        for (line, words) in [
            ("altered \(elsewhere)", "was modified after it was saved"),
            ("unsealed \(elsewhere)", "snapshot missing hash"),
            ("cut \(elsewhere) --skip-hash-check", "pages"),
            ("damaged \(elsewhere) --skip-hash-check", "is damaged"),
            (
                "backup \(elsewhere) --bump-revision=\(Int64.max) --mark-compacted",
                "cannot be raised"
            ),
            ("backup \(elsewhere) --name=n2", "couldn't find local name \"n2\""),
            ("backup", "data-dir \"n1.etcd\" not empty"),
            ("backup --data-dir=new --wal-dir=n1.etcd", "wal-dir \"n1.etcd\" exists"),
        ] {
            let said = try await self.ternctl("\(self.restore) \(line)", status: 1).errors
            #expect(said.contains(words) && said.count { $0 == "\n" } == 1, "\(said)")
            #expect(try Files.list(folder) == before, "\(line)")
        }
        try await self.ternctl("snapshot status altered", status: 1)
        try Files.writeAtomically(whole.dropLast(10), to: "\(folder)/cut")
        #expect(
            try await self.ternctl("snapshot status cut", status: 1).errors.contains("truncated")
        )
        try await self.ternctl("\(self.restore) backup --mark-compacted", status: 128)
        #expect(try Files.read(self.member.database) == database)
    }

    @Test
    func `the database of a stopped ternd is restored with a log elsewhere and a later revision`()
        async throws
    {
        let hash = try await self.save(from: "ternd")
        try await self.member.run("mv", self.member.data, "old")
        #expect(
            try await self.ternctl("util hashkv old/member/snap/db").output == "\(hash), 31, -1\n"
        )
        try await self.ternctl(
            "\(self.restore) old/member/snap/db --skip-hash-check --wal-dir=logs/n1"
                + " --bump-revision=1000 --mark-compacted"
        )
        #expect(try Files.list(self.member.data) == ["member"])
        try await self.member.start("ternd", "--wal-dir=logs/n1")
        #expect(try await self.member.count() == [30, 1_031])
        let old = ["--endpoints=\(self.member.client)", "get k1 --rev=1030"].joined(separator: " ")
        #expect(try await self.ternctl(old, status: 1).errors.contains("has been compacted"))
        let busy = try await self.ternctl("util defrag --data-dir=n1.etcd", status: 1)
        #expect(busy.errors.contains("is in use by another process"))
    }

    @Test(arguments: [BackendKind.etcd, .ternd])
    func `a defragmentation gives room back and keeps the store`(
        backendKind: BackendKind
    ) async throws {
        try await self.member.start(backendKind.rawValue)
        try await self.member.put(0..<20, bytes: 50_000)
        try await self.member.put(0..<20)
        _ = try await self.member.stage.etcdctl(self.member.client, "snapshot", "save", "committed")
        _ = try await self.member.stage.etcdctl(self.member.client, "compact", "41", "--physical")
        let hash = try await self.member.hash()
        self.member.end(by: SIGTERM)
        #expect(Files.size(self.member.database) ?? 0 > 1_000_000)
        try await self.ternctl("defrag --data-dir=n1.etcd")
        #expect(Files.size(self.member.database) ?? .max < 100_000)
        #expect(try BackendKind(ofDatabase: self.member.database) == backendKind)
        try await self.member.start(backendKind.rawValue)
        #expect(try await self.member.hash() == hash)
    }

    @Test func `the storage version of etcd's directory is set and taken back`() async throws {
        _ = try await self.save(from: "ternd")
        let migrate = "util migrate --data-dir=n1.etcd --target-version"
        #expect(try await self.ternctl("\(migrate)=3.6", status: 1).errors.contains("--to etcd"))
        #expect(
            try await self.ternctl("\(migrate)=3.5 --to=etcd", status: 1).errors
                .contains("ternctl downgrade enable 3.5")
        )
        try await self.ternctl("\(migrate)=3 --to=etcd", status: 128)
        #expect(try BackendKind(ofDatabase: self.member.database) == .ternd)
        func isMarked() throws -> Bool {
            try Files.read(self.member.database).firstRange(of: "storageVersion3.6.0".utf8) != nil
        }
        try await self.ternctl("\(migrate)=3.6 --to=etcd")
        #expect(try isMarked())
        try await self.ternctl("\(migrate)=3.5 --force")
        #expect(try !isMarked())
        try await self.ternctl("\(migrate)=3.7")
        try await self.ternctl("util migrate --data-dir=n1.etcd --to=ternd")
        try await self.ternctl("\(migrate)=3.8 --to=etcd --force")
        let later = try await self.ternctl("util migrate --data-dir=n1.etcd --to=ternd", status: 1)
        #expect(later.errors.contains("has storage version 3.8.0"))
        #expect(try BackendKind(ofDatabase: self.member.database) == .etcd)
    }

    @Test func `a member that missed the snapshot of a downgrade saves it when it starts`()
        async throws
    {
        func snapshots() throws -> [String] {
            try self.member.files("snap").filter { $0.hasSuffix(".snap") }
        }
        try await self.member.start("ternd")
        let enable =
            [try BuiltTool.path("ternctl"), "--endpoints=\(self.member.client)"]
            + ["downgrade", "enable", "3.5"]
        // It is refused until the cluster has a version.
        try #require(
            try await eventually(within: .seconds(120)) {
                try await self.member.stage.run(enable).status == 0
            }
        )
        try await self.member.stage.hear("1", "saved snapshot")
        self.member.end()
        for name in try snapshots() { try Files.remove("\(self.member.data)/member/snap/\(name)") }

        let migrate = "util migrate --data-dir=n1.etcd --to=etcd"
        #expect(try await self.ternctl(migrate, status: 1).errors.contains("start it again"))
        try await self.member.start("ternd")
        try await self.member.stage.hear("2", "saved snapshot")
        self.member.end(by: SIGTERM)
        #expect(try await self.ternctl(migrate).errors.hasSuffix("is for etcd 3.5\n"))
    }

    @Test func `an LMDB with another page format is refused before anything is written`()
        async throws
    {
        let stage = self.member.stage
        let source = """
            char *mdb_version(int *a, int *b, int *c) { *a = 1; *b = *c = 0; return "1.0.0"; }
            """
        try Files.writeAtomically(source.utf8, to: "\(stage.path)/newer.c")
        let built = try await stage.run(["clang", "-shared", "-fPIC", "-onewer.so", "newer.c"])
        try #require(built.status == 0, "\(built.errors)")
        let command = Stage.member(
            try BuiltTool.path("ternd"),
            "n1",
            client: self.member.client,
            peer: "http://127.0.0.1:\(try FreePorts.pick(1)[0])"
        )
        try stage.start("newer", ["LD_PRELOAD=./newer.so"] + command)
        try await stage.hear("newer", "LMDB 1.0.0: its page format is not supported")
        #expect(!Files.exists("\(stage.path)/n1.etcd"))
    }

    @Test func `every command names the next step after a checksum mismatch`() async throws {
        _ = try await self.save(from: "ternd")
        var bytes = try Files.read(self.member.database)
        for range in bytes.ranges(of: [UInt8](repeating: 0x78, count: 3_000)) {
            bytes[range.lowerBound] = 0x79
        }
        try Files.writeAtomically(bytes, to: self.member.database)
        try Files.writeAtomically(bytes, to: "\(self.member.stage.path)/copy")
        let (file, replace) = (self.member.database, "remove this member from the cluster")
        for (line, step) in [
            ("util hashkv \(file)", replace),
            ("snapshot status \(file)", replace),
            ("\(self.restore) \(file) --skip-hash-check --data-dir=new", replace),
            ("util defrag --data-dir=n1.etcd", replace),
            ("util migrate --data-dir=n1.etcd --to=etcd", replace),
            ("snapshot status copy", "use another backup"),
        ] {
            let said = try await self.ternctl(line, status: 1).errors
            #expect(said.contains("checksum mismatch") && said.contains(step), "\(said)")
        }
        #expect(try Files.read(file) == bytes)
    }

    @Test func `data that outgrows the quota is refused by migrate, and warned of at the start`()
        async throws
    {
        _ = try await self.save(from: "etcd")
        let quota = "--quota-backend-bytes=100000"
        let migrate = "util migrate --to=ternd \(quota) --data-dir="
        let snap = Files.parent(of: self.member.database)
        let before = (try Files.list(snap), try Files.read(self.member.database))
        let said = try await self.ternctl("\(migrate)n1.etcd", status: 1).errors
        #expect(said.contains(#/kB in etcd and \d+ kB in ternd.* quota of 100 kB/#), "\(said)")
        #expect(try (Files.list(snap), Files.read(self.member.database)) == before)

        try await self.ternctl("\(self.restore) backup --data-dir=forced")
        #expect(try await self.ternctl("\(migrate)forced --force").errors.contains("is for ternd"))

        let command =
            [try BuiltTool.path("ternd"), quota] + self.member.founding + [
                "--listen-client-urls=\(self.member.client)",
                "--advertise-client-urls=\(self.member.client)",
                "--listen-peer-urls=http://127.0.0.1:\(try FreePorts.pick(1)[0])",
            ]
        try self.member.stage.start("tight", command)
        try await self.member.stage.hear("tight", "near or above its quota")
    }
}
