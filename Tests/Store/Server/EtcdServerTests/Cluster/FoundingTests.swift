import Basics
import EtcdAPI
import Foundation
import NIOCore
import NIOPosix
import Raft
import TestSupport
import Testing

/// Whom a member listens to that founded its cluster and is still alone with its log.
@Suite struct FoundingTests {
    @Test func `a peer is heeded once it says where it can be asked`() async throws {
        let (fixture, elsewhere) = (try await ternd(), try await ternd())
        let founder = fixture.members[0]
        let receiver = try #require(try await founder.status().header)
        let cluster = String(receiver.clusterID, radix: 16)
        let message = Message(type: .heartbeat, to: receiver.memberID, from: 5, term: 9).encode()
        // The second time it leads to a member that does not know this one.
        let places = ["", "X-PeerURLs: http://127.0.0.1:\(elsewhere.members[0].peerPort)\r\n"]
        for place in places {
            let head =
                "POST /raft HTTP/1.1\r\nHost: x\r\nConnection: close\r\nX-Server-Version: 3.6.0\r\n"
                + "X-Server-From: 5\r\nX-Etcd-Cluster-ID: \(cluster)\r\n\(place)"
                + "Content-Length: \(message.count)\r\n\r\n"
            let answer = PlainExchange.ask(port: founder.peerPort, Array(head.utf8) + message)
            #expect(answer?.starts(with: "HTTP/1.1 204 ".utf8) == true)
        }
        let isHeeded = try await eventually {
            (try? await founder.status())?.raftTerm ?? 0 >= 9
        }
        #expect(isHeeded)
    }

    @Test func `blank members with a new token replace a running cluster one by one`() async throws
    {
        let checks = ["--corrupt-check-time=100ms", "--feature-gates=InitialCorruptCheck=true"]
        let fixture = try await ternd(3, flags: checks)
        let members = fixture.members
        try await members[0].etcdctl.run(["put", "old", "yes"])
        for member in members {
            member.kill()
            try FileManager.default.removeItem(atPath: member.dataDirectory)
            try member.launch(adding: ["--initial-cluster-token=another"])
            guard member === members[0] else { continue }
            try await member.awaitLog(
                "bootstrapping a new cluster, although",
                #""error":"cluster ID mismatch""#
            )
        }
        for member in members { try await member.untilHealthy(deadline: .now + .seconds(60)) }
        #expect(try await members[0].read("old") == "")
        try await EtcdMember.leader(of: members).awaitLog("finished peer corruption check")
        #expect(try await members[0].etcdctl.run(["alarm", "list"]) == "")

        // The token is now an old one, even with another list of members.
        members[2].kill()
        try FileManager.default.removeItem(atPath: members[2].dataDirectory)
        let two = members[1...].map { "\($0.name)=http://127.0.0.1:\($0.peerPort)" }
        try members[2].launch(adding: [
            "--initial-cluster-token=another", "--initial-cluster=\(two.joined(separator: ","))",
        ])
        try await members[2].awaitLog("has already been bootstrapped")
    }

    /// After a restore or a change of peer URLs, no member's ID derives from the configured token.
    @Test func `a wiped member is refused if its peers cannot prove their token`() async throws {
        let fixture = try await ternd(2)
        let (peer, wiped) = (fixture.members[0], fixture.members[1])
        peer.kill()
        try peer.launch(adding: ["--initial-cluster-token=unrelated"])
        try await peer.untilHealthy(deadline: .now + .seconds(60))
        wiped.kill()
        try FileManager.default.removeItem(atPath: wiped.dataDirectory)
        try wiped.launch(adding: ["--initial-cluster-token=from-before-the-restore"])
        try await wiped.awaitLog("has already been bootstrapped")
    }

    @Test func `a cluster is founded beside a member that takes connections and says nothing`()
        async throws
    {
        let fixture = try await ternd(3)
        for member in fixture.members { _ = member.terminate() }
        for member in fixture.members {
            try FileManager.default.removeItem(atPath: member.dataDirectory)
        }
        let mute = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .bind(host: "127.0.0.1", port: fixture.members[2].peerPort).get()
        let founders = fixture.members.prefix(2)
        for member in founders { try member.launch() }
        for member in founders { try await member.untilHealthy(deadline: .now + .seconds(60)) }
        try await mute.close()
    }
}
