import Backends
import EtcdAPI
import EtcdServer
import MVCC
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct CorruptionTests {
    @Test(
        arguments: [
            ([7, 7, 7], 3, []), ([7, 8, 7], 3, [2]), ([7, 8], 3, [0]), ([7], 3, []),
            ([7, 8, 9], 3, [0]),
            ([8, 7, 7, 9, 7], 5, [1, 4]), ([7, 7, 8], 5, [0]),
        ] as [([UInt32], Int, [UInt64])]
    )
    func `only a majority says who is corrupt`(
        _ hashes: [UInt32],
        _ members: Int,
        _ corrupt: [UInt64]
    ) {
        let told = Dictionary(uniqueKeysWithValues: zip(1..., hashes).map { (UInt64($0), $1) })
        #expect(HashComparison(told, of: members).corrupt == corrupt)
    }

    /// Three members, of which the last is stopped and has another value than was put, with a valid checksum.
    private static func damaged(_ flags: [String] = []) async throws -> EtcdFixture {
        let fixture = try await ternd(3, flags: flags)
        let member = fixture.members[2]
        try await member.etcdctl.run(["put", "key", "as-it-was-put"])
        _ = member.terminate()
        let path = "\(member.dataDirectory)/member/snap/db"
        let database = try LMDBDatabase.open(path)
        let rows = try LMDBBackend(database)
        let key = RevisionKey.encode(Revision(2))
        let bytes = try #require(try database.snapshot().value(.key, key))
        let changed = bytes.replacing(
            Array("as-it-was-put".utf8),
            with: Array("as-it-was-NOT".utf8)
        )
        try #require(changed != bytes)
        rows.put(.key, key.span, changed.span)
        try database.commit(rows.seal())
        return fixture
    }

    @Test func `a member whose values differ does not begin to serve, and a sound one does`()
        async throws
    {
        let fixture = try await Self.damaged()
        let (sound, member) = (fixture.members[0], fixture.members[2])
        let flag = "--feature-gates=InitialCorruptCheck=true"
        try member.launch(adding: [flag])
        let isTold = try await eventually {
            try Files.readText(member.logPath).contains("key-value data differs")
        }
        #expect(isTold)
        sound.kill()
        try sound.launch(adding: [flag])
        try await sound.untilHealthy(deadline: .now + .seconds(60))
    }

    @Test(arguments: [
        ["--corrupt-check-time=1ns"],
        ["--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=200ms"],
    ])
    func `a leader raises the alarm for a member whose values differ`(
        _ flags: [String]
    ) async throws {
        let fixture = try await Self.damaged(flags)
        let (sound, member) = (fixture.members[0], fixture.members[2])
        _ = try await EtcdMember.leader(of: Array(fixture.members.prefix(2)))
        try await sound.etcdctl.run(["compact", "2"])
        #expect(try await sound.etcdctl.run(["alarm", "list"]) == "")
        try member.launch()
        #expect(try await eventually { (try? await member.status()) != nil })
        let alarm = "memberID:\(try await member.status().header?.memberID ?? 0) alarm:CORRUPT"
        #expect(
            try await eventually { try await sound.etcdctl.run(["alarm", "list"]).contains(alarm) }
        )
        #expect(askHTTP(sound.clientPort, "GET /livez") == "200 ok\n")
        #expect(askHTTP(sound.clientPort, "GET /readyz").hasPrefix("503 "))
    }
}
