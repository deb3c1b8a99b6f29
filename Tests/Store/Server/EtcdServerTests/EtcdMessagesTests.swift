import EtcdAPI
import EtcdClient
import Foundation
import Platform
import TestSupport
import Testing

/// The log messages that start scripts and etcd's own tests wait for.
@Suite(.serialized) struct EtcdMessagesTests {
    @Test func `a restarted member's log shows whether it still belongs to its cluster`()
        async throws
    {
        let fixture = try await ternd(
            3,
            flags: [
                "--strict-reconfig-check=false", "--compact-hash-check-time=100ms",
                "--feature-gates=CompactHashCheck=true",
            ]
        )
        let leader = try await EtcdMember.leader(of: fixture.members)
        let member = try #require(fixture.members.first { $0 !== leader })
        let id = String(try #require(try await member.status().header).memberID, radix: 16)
        try await leader.awaitLog(" became leader at term ", "set initial cluster version")
        try await member.awaitLog("raft.node: \(id) elected leader ")

        // A compaction that a restart interrupts is finished, and raises no alarm.
        member.kill()
        try await leader.awaitLog("lost TCP streaming connection with remote peer")
        try member.launch(adding: ["--compaction-batch-limit=1", "--compaction-sleep-interval=1h"])
        try await member.untilHealthy(deadline: .now + .seconds(60))
        for value in 1...5 { try await leader.etcdctl.run(["put", "key", "\(value)"]) }
        try await member.etcdctl.run(["compact", "5"])
        try await leader.awaitLog("finished scheduled compaction")
        _ = member.terminate()
        let log = try String(contentsOfFile: member.logPath, encoding: .utf8)
        #expect(
            log.contains("compact tree index") && !log.contains("finished scheduled compaction")
        )
        try FileManager.default.removeItem(atPath: member.logPath)
        try await member.restart()
        try await member.awaitLog(
            "established TCP streaming connection with remote peer",
            "finished scheduled compaction"
        )
        try await leader.awaitLog("finished compaction hash check")
        #expect(try await leader.etcdctl.run(["alarm", "list"]) == "")

        _ = member.terminate()
        try await member.awaitLog("closed etcd server")
        try await leader.etcdctl.run(["member", "remove", id])
        try await leader.awaitLog(#""removed member""#)
        try FileManager.default.removeItem(atPath: member.logPath)
        try member.launch()
        try await member.awaitLog(
            "the member has been permanently removed from the cluster",
            "data-dir used by this member must be removed"
        )
    }

    @Test func `a compaction pauses between its batches, and then goes on`() async throws {
        let fixture = try await ternd(flags: [
            "--experimental-compaction-batch-limit=2", "--compaction-sleep-interval=200ms",
        ])
        let member = fixture.members[0]
        for value in 1...8 { try await member.etcdctl.run(["put", "key", "\(value)"]) }
        let took = try await ContinuousClock().measure {
            try await member.etcdctl.run(["compact", "9", "--physical"])
        }
        // Four batches have three pauses, each rounded to ticks.
        #expect(took > .milliseconds(500))
    }

    @Test func `a start logs its settings, and defragments if enough space is free`() async throws {
        let fixture = try await ternd(flags: [
            "--experimental-bootstrap-defrag-threshold-megabytes=2",
            "--experimental-snapshot-catchup-entries=1000", "--enable-v2=false",
        ])
        let member = fixture.members[0]
        try await member.awaitLog(
            "Skipping defragmentation",
            #""snapshot-catchup-entries":1000"#,
            #""v2-deprecation":"write-only""#,
            "serving client traffic insecurely; this is strongly discouraged!"
        )
        try await member.asking { client in
            for count in [1_000_000, 1_000_000, 1_000_000, 1_000_000, 1] {
                let value = [UInt8](repeating: 49, count: count)
                _ = try await client.put(PutRequest(key: [97], value: value))
            }
        }
        // The values have to reach the file before they are deleted.
        try await member.etcdctl.run(["defrag"])
        try await member.etcdctl.run(["compact", "6", "--physical"])
        #expect(try await member.status().dbSize > 4_000_000)
        _ = member.terminate()
        try await member.restart()
        #expect(try await member.status().dbSize < 1_000_000)
        #expect(try await member.read("a") == "1")
    }

    @Test func `a database that is older than the last Raft snapshot is refused`() async throws {
        let fixture = try await ternd(flags: ["--snapshot-count=3"])
        let member = fixture.members[0]
        let path = URL(fileURLWithPath: "\(member.dataDirectory)/member/snap/db")
        _ = member.terminate()
        let old = try Data(contentsOf: path)
        try FileManager.default.removeItem(atPath: member.logPath)
        try await member.restart()
        for value in 1...12 { try await member.etcdctl.run(["put", "key", "\(value)"]) }
        let isSaved = try await eventually {
            try Files.readText(member.logPath).ranges(of: "saved snapshot").count >= 2
        }
        try #require(isSaved)
        _ = member.terminate()
        try old.write(to: path)
        try member.launch()
        try await member.awaitLog(
            "failed to find database snapshot file (snap: snapshot file doesn't exist)"
        )
        _ = member.reap()
    }
}
