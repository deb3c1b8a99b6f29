import EtcdAPI
import EtcdClient
import NIOPosix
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

    /// On etcd, each of these calls waits for the leader or says that there is none.
    @Test func `a client without another endpoint gets etcd's behaviour`() async throws {
        let fixture = try await ternd(2, flags: ["--redirect-without-leader"])
        let (member, other, stage) = (fixture.members[0], fixture.members[1], try Stage())
        let etcdctl = [
            try ToolLookup.etcdctl(), "--endpoints=\(member.clientURL)", "--command-timeout=2m",
        ]
        other.kill()
        try await member.asking { client in
            try #require(
                try await eventually { try await client.healthCheck(.init()).status == .notServing }
            )
        }

        let watch = try await stage.run(etcdctl + ["watch", "k"])
        #expect(watch.errors.contains("etcdserver: no leader"))

        let gateway = try await stage.run([
            "curl", "-s", "--noproxy", "*", "-d", #"{"key":"aw=="}"#,
            "\(member.clientURL)/v3/kv/range",
        ])
        #expect(gateway.output.contains("etcdserver: request timed out"))

        // Redirects alone would use up the Go client's 100 attempts in 2.5 s.
        try stage.start("get", etcdctl + ["get", "k", "-w", "json"])
        let policy = RetryPolicy(attemptsMax: 3, attemptTimeout: .seconds(30), seed: 1)
        let client = EtcdClient(
            endpoints: [try Endpoint(parsing: member.clientURL)],
            group: MultiThreadedEventLoopGroup.singleton,
            options: EtcdClientOptions(mode: .application(policy), timeout: .seconds(120))
        )
        async let read = try? client.range(RangeRequest(key: [1]))
        try await Task.sleep(for: .seconds(4))
        try await other.restart()
        #expect(await read != nil)
        await client.shutdown()
        try await stage.hear("get", "cluster_id")
    }
}
