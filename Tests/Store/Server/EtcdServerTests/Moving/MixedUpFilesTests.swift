import DataDirectories
import Glibc
import Platform
import TestSupport
import Testing

/// A `--wal-dir` that names a log which is not the database's.
@Suite(.serialized) struct MixedUpFilesTests {
    @Test(arguments: [BackendKind.etcd, .ternd])
    func `the log of another cluster is left alone, and so is the database`(
        backendKind: BackendKind
    ) async throws {
        let (member, other) = (try MovingMember(), try MovingMember())
        try await member.start(backendKind.rawValue)
        try await member.put(0..<3)
        member.end(by: SIGTERM)
        try await other.start("etcd")
        try await other.put(0..<3)
        let (database, log) = (try Files.read(member.database), "\(other.data)/member/wal")
        func refusal() -> String {
            let error = #expect(throws: (any Error).self) {
                let migration = try Migration(dataDirectory: member.data, walDirectory: log)
                if backendKind == .etcd {
                    try migration.toTernd()
                } else {
                    try migration.toEtcd(nil)
                }
            }
            return error.map { "\($0)" } ?? ""
        }
        #expect(refusal().contains("is in use by another process"))
        other.end(by: SIGTERM)
        let files = try Files.list(log)
        #expect(refusal().contains("one of the two belongs to another cluster"))
        #expect(try Files.list(log) == files)
        #expect(try Files.read(member.database) == database)
    }

    @Test func `the log from before a restore is not applied to the restored keys`() async throws {
        let member = try MovingMember()
        try await member.start("ternd", "--wal-dir=log")
        try await member.put(0..<3)
        _ = try await member.stage.etcdctl(member.client, "snapshot", "save", "backup")
        try await member.put(3..<5)
        member.end()
        try Files.remove(member.data)
        let restored = try await member.stage.run(
            [try BuiltTool.path("ternctl"), "snapshot", "restore", "backup"] + member.founding
        )
        try #require(restored.status == 0)
        let error = #expect(throws: DataError.self) {
            try Migration(dataDirectory: member.data, walDirectory: "\(member.stage.path)/log")
                .toTernd()
        }
        #expect(error?.description.contains("--wal-dir contains an older one") == true)

        try await member.run("sh", "-c", "rm -r log && cp -a n1.etcd/member/wal log")
        try await member.start("ternd", "--wal-dir=log")
        #expect(try await member.count() == [3, 4])
    }
}
