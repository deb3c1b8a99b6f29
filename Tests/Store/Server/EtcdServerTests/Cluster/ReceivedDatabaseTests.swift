import Backends
import Basics
import EtcdAPI
import NIOCore
import NIOPosix
import Platform
import Raft
import TestSupport
import Testing

/// Databases that a leader sends to a member that lacks much.
@Suite(.serialized) struct ReceivedDatabaseTests {
    /// Begins to send a database behind entry 99; unless they are all, more than these bytes are announced.
    private static func send(
        _ bytes: [UInt8],
        areAll: Bool = false,
        to member: EtcdMember,
        _ receiver: ResponseHeader
    ) async throws -> any Channel {
        // A leader of a later term, whom the member follows.
        let metadata = SnapshotMetadata(
            confState: ConfState(voters: [receiver.memberID]),
            index: 99,
            term: 9
        )
        let message = Message(
            type: .snap,
            to: receiver.memberID,
            from: 5,
            term: 9,
            snapshot: Snapshot(metadata: metadata)
        ).encode()
        let length = areAll ? 8 + message.count + bytes.count : 1_000
        let cluster = String(receiver.clusterID, radix: 16)
        var request = ByteBuffer(
            string: "POST /raft/snapshot HTTP/1.1\r\nHost: x\r\nX-Server-Version: 3.6.0\r\n"
                + "X-Etcd-Cluster-ID: \(cluster)\r\nContent-Length: \(length)\r\n\r\n"
        )
        request.writeInteger(UInt64(message.count))
        request.writeBytes(message + bytes)
        let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .connect(host: "127.0.0.1", port: member.peerPort).get()
        channel.writeAndFlush(request, promise: nil)
        return channel
    }

    /// The log is told of it only afterwards: the member would end, and at every start again.
    @Test func `one that lags behind its snapshot is refused, and the member goes on`() async throws
    {
        let fixture = try await ternd()
        let member = fixture.members[0]
        _ = try await member.etcdctl.run(["put", "k", "v"])
        let path = "\(member.dataDirectory).saved"
        _ = try await member.etcdctl.run(["snapshot", "save", path])
        let receiver = try #require(try await member.status().header)
        let channel = try await Self.send(
            try Files.read(path),
            areAll: true,
            to: member,
            receiver
        )
        let isRefused = try await eventually {
            try Files.readText(member.logPath).contains("but its snapshot is at entry 99")
        }
        #expect(isRefused)
        try? await channel.close()
        #expect(try await member.read("k") == "v")
        try await member.restart()
        #expect(try await member.read("k") == "v")
    }

    @Test func `one that a crash left uninstalled is installed by the next start`() async throws {
        let fixture = try await ternd(flags: ["--snapshot-count=1"])
        let member = fixture.members[0]
        let snap = "\(member.dataDirectory)/member/snap"
        _ = try await member.etcdctl.run(["put", "k", "v"])
        try await member.awaitLog("saved snapshot")
        _ = member.terminate()
        // The WAL may not vouch for the newest snapshot file yet.
        for name in try Files.list(snap) where name.hasSuffix(".snap") {
            try Files.writeAtomically(Files.read("\(snap)/db"), to: "\(snap)/\(name.suffix(21)).db")
        }
        try Files.remove("\(snap)/db")
        _ = try LMDBDatabase.open("\(snap)/db")
        let migration = try await BuiltTool.run(
            try BuiltTool.path("ternctl"),
            ["util", "migrate", "--to=etcd", "--data-dir=\(member.dataDirectory)"]
        )
        #expect(migration.errors.contains("start it once"))
        try await member.restart()
        #expect(try await member.read("k") == "v")
        #expect(try !Files.list(snap).contains { $0.contains(".snap.db") })
    }

    @Test func `members send each other rows, and a start scrubs the large ones`() async throws {
        let fixture = try await ternd(
            3,
            flags: ["--snapshot-count=1", "--snapshot-catchup-entries=1"]
        )
        let leader = try await EtcdMember.leader(of: fixture.members)
        let follower = fixture.members.filter { $0 !== leader }[0]
        follower.kill()
        let value = String(repeating: "v", count: 3_000)
        let before = try Self.snapshots(of: leader)
        let hasCompacted = try await eventually {
            _ = try? await leader.etcdctl.run(["put", "k", value])
            return try Self.snapshots(of: leader) > before + 5
        }
        try #require(hasCompacted)
        try await follower.restart()
        #expect(try await follower.read("k") == value)
        let logs = try fixture.members.map { try Files.readText($0.logPath) }
        #expect(logs.joined().contains("ternrow2"))
        try await follower.restart()
        try await follower.awaitLog("verified the backend's checksums")
    }

    private static func snapshots(of member: EtcdMember) throws -> Int {
        try Files.readText(member.logPath).ranges(of: "saved snapshot").count
    }

    @Test func `an attempt that ends takes nothing from the one that followed it`() async throws {
        // So long may a sender be silent.
        let fixture = try await ternd(flags: ["--raft-read-timeout=60s"])
        let member = fixture.members[0]
        let status = try await member.status()
        let receiver = try #require(status.header)
        let path = "\(member.dataDirectory)/member/snap/0000000000000063.snap.db"
        func holds(_ bytes: [UInt8]) async throws -> Bool {
            try await eventually { (try? Files.read(path)) == bytes }
        }
        let first = try await Self.send([1, 1], to: member, receiver)
        #expect(try await holds([1, 1]))
        let second = try await Self.send([2], to: member, receiver)
        #expect(try await holds([2]))
        try await first.close()
        second.writeAndFlush(ByteBuffer(bytes: [3]), promise: nil)
        #expect(try await holds([2, 3]))
        try await second.close()
        #expect(try await eventually { !Files.exists(path) })
    }
}
