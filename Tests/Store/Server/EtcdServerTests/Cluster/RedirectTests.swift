import EtcdAPI
import EtcdClient
import TestSupport
import Testing

@Suite struct RedirectTests {
    @Test func `a member redirects its clients for as long as it has no leader`() async throws {
        let fixture = try await ternd(2, flags: ["--redirect-without-leader"])
        let (member, other) = (fixture.members[0], fixture.members[1])
        func expectRedirect(_ body: () async throws -> Void) async {
            let error = await #expect(throws: EtcdClientError.self) { try await body() }
            #expect(error?.etcdError == .redirected)
            #expect(error?.outcome == .definite)
        }
        try await member.asking { client in
            let watch = try await client.watch(WatchCreateRequest(key: [1]))
            let lease = try await client.leaseGrant(.init(ttl: 600)).id
            let leader = try await client.campaign(.init(name: [2], lease: lease)).leader
            var observed = try await client.observe(.init(name: [2])).makeAsyncIterator()
            _ = try await observed.next(isolation: #isolation)
            other.kill()
            await expectRedirect { _ = try await watch.next() }
            await expectRedirect { _ = try await client.watch(WatchCreateRequest(key: [1])) }
            await expectRedirect { _ = try await client.put(PutRequest(key: [1])) }
            await expectRedirect { _ = try await client.range(RangeRequest(key: [1])) }
            await expectRedirect { _ = try await client.lock(LockRequest(name: [1])) }
            await expectRedirect { _ = try await client.leaseTimeToLive(.init(id: 1)) }
            #expect(try await client.healthCheck(.init()).status == .notServing)
            #expect(try await client.status(.init()).leader == 0)
            _ = try await client.range(RangeRequest(key: [1], serializable: true))

            try await other.restart()
            #expect(try await client.healthCheck(.init()).status == .serving)
            #expect(try await client.range(RangeRequest(key: [1], rangeEnd: [2])).kvs.isEmpty)
            _ = try await client.proclaim(.init(leader: leader, value: [3]))
            let proclaimed = try await observed.next(isolation: #isolation)
            #expect(proclaimed?.kv?.value == [3])
        }
    }
}
