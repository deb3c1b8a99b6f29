import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import NIOCore
import NIOPosix
import TestSupport
import Testing

/// Requests that a member passes on to its leader.
@Suite struct ForwardingTests {
    private static func add(_ peer: String, asking member: EtcdMember) async throws -> UInt64 {
        var id: UInt64 = 0
        // The strict check wants the others connected for a while.
        _ = try await eventually {
            do {
                let request = MemberAddRequest(peerURLs: [peer], isLearner: true)
                let added = try await member.asking { try await $0.memberAdd(request) }
                id = added.member?.id ?? 0
                return true
            } catch let error as EtcdClientError where error.etcdError == .unhealthy {
                return false
            }
        }
        return id
    }

    @Test func `renewals through a follower get their own TTLs from ternd and from etcd`()
        async throws
    {
        let program = try BuiltTool.path("ternd")
        let fixture = try await EtcdFixture.start(programs: [
            program, program, try ToolLookup.etcd(),
        ])
        let follower = fixture.members[0]
        let granted = 1...20 as ClosedRange<Int64>
        for id in granted {
            _ = try await follower.asking {
                try await $0.leaseGrant(LeaseGrantRequest(ttl: 600 + id, id: id))
            }
        }
        let connection = try await GRPCConnection.connect(
            host: "127.0.0.1",
            port: follower.clientPort,
            group: MultiThreadedEventLoopGroup.singleton
        )
        let stream = try await connection.openStream(RPC.leaseKeepAlive)
        for successor in fixture.members[1...] {
            let next = try await successor.status().header?.memberID ?? 0
            let leader = try await EtcdMember.leader(of: fixture.members)
            try await leader.etcdctl.run(["move-leader", String(next, radix: 16)])
            let ids = Array(-5...200 as ClosedRange<Int64>)
            for id in ids {
                try await stream.send(ByteBuffer(bytes: LeaseKeepAliveRequest(id: id).encode()))
            }
            for id in ids {
                let bytes = try #require(try await stream.next())
                let kept = try LeaseKeepAliveResponse(decoding: Array(bytes.readableBytesView))
                try #require(kept.id == id)
                #expect(kept.ttl == (granted.contains(id) ? 600 + id : 0))
            }
        }
        await connection.close()
    }

    /// The relay drops a connection at its second request, so the test needs one that is reused.
    @Test(arguments: [true, false])
    func `renewals and queries of a TTL reuse a connection, and survive its death`(
        renews: Bool
    ) async throws {
        let fixture = try await ternd(2)
        let leader = try await EtcdMember.leader(of: fixture.members)
        let follower = try #require(fixture.members.first { $0.name != leader.name })
        let relay = try await ForgetfulRelay.start(
            to: leader.peerPort,
            losing: "POST /leases",
            after: 1,
            isSilent: renews
        )
        let leaderID = String(try await leader.status().header?.memberID ?? 0, radix: 16)
        let detour = "--peer-urls=http://127.0.0.1:\(relay.port)"
        try await follower.etcdctl.run(["member", "update", leaderID, detour])
        _ = try await follower.asking {
            try await $0.leaseGrant(LeaseGrantRequest(ttl: 600, id: 1))
        }
        let isLost = try await eventually {
            if renews {
                let output = try await follower.etcdctl.run(["lease", "keep-alive", "--once", "1"])
                #expect(output.contains("TTL(600)"))
            } else {
                try await follower.asking { client in
                    for _ in 0..<2 {
                        let left = try await client.leaseTimeToLive(LeaseTimeToLiveRequest(id: 1))
                        #expect(left.grantedTTL == 600)
                    }
                }
            }
            return try await relay.forgotten != nil
        }
        #expect(isLost)
        await relay.close()
    }

    @Test func `a promotion has succeeded although the leader's answer was lost`() async throws {
        let fixture = try await ternd(2)
        let leader = try await EtcdMember.leader(of: fixture.members)
        let follower = try #require(fixture.members.first { $0.name != leader.name })
        let relay = try await ForgetfulRelay.start(
            to: leader.peerPort,
            losing: "POST /members/promote/"
        )
        let detour = "http://127.0.0.1:\(relay.port)"
        let leaderID = try await leader.status().header?.memberID ?? 0
        let moved = ["member", "update", String(leaderID, radix: 16), "--peer-urls=\(detour)"]
        try await follower.etcdctl.run(moved)

        let ports = try FreePorts.pick(2)
        let peer = "http://127.0.0.1:\(ports[1])"
        let id = try await Self.add(peer, asking: follower)
        let cluster =
            "\(leader.name)=\(detour),late=\(peer),"
            + "\(follower.name)=http://127.0.0.1:\(follower.peerPort)"
        let flags = [
            "--name=late", "--initial-cluster-state=existing", "--initial-cluster=\(cluster)",
            "--listen-peer-urls=\(peer)", "--listen-client-urls=http://127.0.0.1:\(ports[0])",
            "--advertise-client-urls=http://127.0.0.1:\(ports[0])",
        ]
        try await withTernd(flags) { _ in
            var members: [Member] = []
            let isPromoted = try await eventually {
                do {
                    let request = MemberPromoteRequest(id: id)
                    members = try await follower.asking(token: "t.1") {
                        try await $0.memberPromote(request)
                    }.members
                    return true
                } catch let error as EtcdClientError where error.etcdError == .learnerNotReady {
                    return false
                }
            }
            #expect(isPromoted)
            #expect(members.first { $0.id == id }?.isLearner == false)
            // The leader is told on whose behalf it is asked.
            #expect(try await relay.forgotten?.contains("Authorization: t.1\r\n") == true)
        }
        await relay.close()
    }
}
