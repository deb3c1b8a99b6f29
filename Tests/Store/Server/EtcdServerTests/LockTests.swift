import EtcdAPI
import EtcdClient
import TestSupport
import Testing

@Suite(.serialized) struct LockTests {
    private static let name = Array("job".utf8)

    private static func line(_ client: EtcdClient) async throws -> [Int64] {
        let request = RangeRequest(key: Array("job/".utf8), rangeEnd: Array("job0".utf8))
        return try await client.range(request).kvs.map(\.lease)
    }

    private static func shows(_ series: String, _ member: EtcdMember) -> Bool {
        askHTTP(member.clientPort, "GET /metrics").contains("\n\(series)\n")
    }

    /// Each adds to a number by reading and writing it, which loses steps unless the lock excludes.
    @Test func `a lock has one holder at a time, through whichever member`() async throws {
        let fixture = try await ternd(3)
        try await withThrowingTaskGroup { group in
            for number in 1...6 {
                let member = fixture.members[number % 3]
                group.addTask {
                    try await member.asking { client in
                        let lease = try await client.leaseGrant(LeaseGrantRequest(ttl: 600)).id
                        for _ in 0..<5 {
                            let held = try await client.lock(
                                LockRequest(name: Self.name, lease: lease)
                            )
                            let sum =
                                try await client.range(RangeRequest(key: [1])).kvs.first?.value
                                ?? []
                            _ = try await client.put(PutRequest(key: [1], value: sum + [65]))
                            _ = try await client.unlock(UnlockRequest(key: held.key))
                        }
                    }
                }
            }
            try await group.waitForAll()
        }
        #expect(try await fixture.members[0].read("\u{1}").count == 30)
        // etcdctl locks by itself, with the same keys.
        let said = try await fixture.members[0].etcdctl.run(["lock", "job", "echo", "held"])
        #expect(said == "held\n")
    }

    @Test func `who gives up leaves the line, and who lost its lease does not win`() async throws {
        let fixture = try await ternd()
        try await fixture.members[0].asking { client in
            for id in Int64(1)...3 {
                _ = try await client.leaseGrant(LeaseGrantRequest(ttl: 600, id: id))
            }
            _ = try await client.campaign(CampaignRequest(name: Self.name, lease: 1))
            let leaver = Task {
                try await client.campaign(CampaignRequest(name: Self.name, lease: 2))
            }
            #expect(try await eventually { try await Self.line(client) == [1, 2] })
            let late = Task {
                try await client.campaign(CampaignRequest(name: Self.name, lease: 3))
            }
            #expect(try await eventually { try await Self.line(client) == [1, 2, 3] })
            leaver.cancel()
            #expect(try await eventually { try await Self.line(client) == [1, 3] })
            for id: Int64 in [3, 1] { _ = try await client.leaseRevoke(LeaseRevokeRequest(id: id)) }
            let error = await #expect(throws: EtcdClientError.self) { try await late.value }
            #expect(error?.message == "election: not leader")
        }
        #expect(Self.shows("etcd_debugging_mvcc_watcher_total 0", fixture.members[0]))
    }

    @Test func `a call that is given up takes no lock from its repetition`() async throws {
        let fixture = try await ternd(3)
        let leader = try await EtcdMember.leader(of: fixture.members)
        let frozen = try #require(fixture.members.first { $0 !== leader })
        try await leader.asking { client in
            for id in Int64(1)...2 {
                _ = try await client.leaseGrant(LeaseGrantRequest(ttl: 600, id: id))
            }
            let held = try await client.lock(LockRequest(name: Self.name, lease: 1))
            let request = LockRequest(name: Self.name, lease: 2)
            let first = Task { try await frozen.asking { try await $0.lock(request) } }
            #expect(
                try await eventually { Self.shows("etcd_debugging_mvcc_watcher_total 1", frozen) }
            )
            frozen.pause()
            first.cancel()
            _ = try? await first.value
            _ = try await client.unlock(UnlockRequest(key: held.key))
            _ = try await client.lock(request)
            frozen.resume()
            #expect(
                try await eventually { Self.shows("etcd_debugging_mvcc_watcher_total 0", frozen) }
            )
            // Behind whatever it has proposed.
            try await frozen.etcdctl.run(["put", "later", "1"])
            #expect(try await Self.line(client) == [2])
        }
    }

    @Test func `an observer hears of leaders that come after it`() async throws {
        let fixture = try await ternd()
        try await fixture.members[0].asking { client in
            let first = Task {
                var leaders = try await client.observe(LeaderRequest(name: Self.name))
                    .makeAsyncIterator()
                return try await leaders.next()?.kv?.value
            }
            let watches = "etcd_debugging_mvcc_watcher_total 1"
            #expect(try await eventually { Self.shows(watches, fixture.members[0]) })
            _ = try await client.campaign(CampaignRequest(name: Self.name, value: [7]))
            #expect(try await first.value == [7])
        }
    }
}
