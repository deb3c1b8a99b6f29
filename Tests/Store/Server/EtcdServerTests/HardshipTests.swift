import EtcdAPI
import TestSupport
import Testing

/// What etcd's own black-box tests (`tests/common` of 3.6) ask of members without room or without others.
@Suite(.serialized) struct HardshipTests {
    @Test func `a member starts, writes and defragments under ulimit -v of 4 GiB`() async throws {
        let (stage, ports) = (try Stage(), try FreePorts.pick(2))
        let (client, peer) = ("http://127.0.0.1:\(ports[0])", "http://127.0.0.1:\(ports[1])")
        let limited = ["/bin/sh", "-c", #"ulimit -v 4194304 && exec "$@""#, "sh"]
        let member = Stage.member(try BuiltTool.path("ternd"), "a", client: client, peer: peer)
        try stage.start("a", limited + member)
        try await stage.hear("a", Stage.ready)
        _ = try await stage.etcdctl(client, "put", "key", "value")
        for _ in 0..<10 { _ = try await stage.etcdctl(client, "defrag") }
        #expect(try await stage.etcdctl(client, "get", "key") == "key\nvalue\n")
    }

    /// Thirteen pages: a new database leaves room for a few values.
    private static let quota = "--quota-backend-bytes=\(13 * 4096)"
    private static let full = "etcdserver: mvcc: database space exceeded"

    private static func fill(_ member: EtcdMember) async throws {
        let put = "put page \(String(repeating: "x", count: 4096))"
        var refusal = ""
        for _ in 0..<100 where refusal.isEmpty { refusal = try await member.refusal(put) }
        try #require(refusal.contains(Self.full))
    }

    @Test func `a full database raises an alarm, and takes puts again when room is made`()
        async throws
    {
        let fixture = try await ternd(flags: [Self.quota])
        let member = fixture.members[0]
        #expect(try await member.lines("put small 1") == ["OK"])
        try await Self.fill(member)
        let header = try #require(try await member.status().header)
        let alarm = ["memberID:\(header.memberID) alarm:NOSPACE "]
        #expect(try await member.lines("alarm list") == alarm)
        #expect(try await member.refusal("put small 2").contains(Self.full))
        #expect(try await member.read("small") == "1")
        #expect(try await member.lines("del page") == ["1"])
        try await member.lines("compact \(header.revision) --physical")
        try await member.lines("defrag")
        #expect(try await member.lines("alarm disarm") == alarm)
        #expect(try await member.read("small") == "1")
        #expect(try await member.lines("put small 3") == ["OK"])
        #expect(try await member.lines("alarm list") == [])
    }

    /// A list of alarms is an entry of the log that changes no row: a snapshot may come to stand on one.
    @Test func `a member starts again behind lists of alarms, and has kept its alarm`() async throws
    {
        let fixture = try await ternd(flags: [Self.quota, "--snapshot-count=5"])
        let member = fixture.members[0]
        for count in 0...1 {
            if count > 0 { try await Self.fill(member) }
            for _ in 0..<6 { try await member.lines("alarm list") }
            _ = member.terminate()
            try member.launch()
            #expect(
                try await eventually { askHTTP(member.clientPort, "GET /readyz") == "200 ok\n" }
            )
            #expect(try await member.lines("alarm list").count == count)
        }
    }

    @Test func `a stopped leader has a successor, and the last member answers only serializably`()
        async throws
    {
        let fixture = try await ternd(3)
        try await fixture.members[0].lines("put tide high")
        for member in fixture.members { #expect(try await member.read("tide") == "high") }
        var left = fixture.members
        for _ in 0..<2 {
            let leader = try await EtcdMember.leader(of: left)
            _ = leader.terminate()
            left.removeAll { $0 === leader }
        }
        #expect(try await left[0].lines("get tide --consistency=s") == ["tide", "high"])
        let refusal = try await left[0].refusal("get tide --command-timeout=1s")
        #expect(refusal.contains("deadline exceeded") || refusal.contains("etcdserver: "))
    }
}
