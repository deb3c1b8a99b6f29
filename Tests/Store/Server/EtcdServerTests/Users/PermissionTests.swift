import EtcdAPI
import EtcdClient
import TestSupport
import Testing

/// A user may do nothing that was not granted, by whatever way.
@Suite(.serialized, .timeLimit(.minutes(3))) struct PermissionTests {
    private static let denied = "permission denied"

    @Test func `no call of the API is open to nobody, and few to a user without rights`()
        async throws
    {
        let fixture = try await ternd(flags: Login.flags)
        let member = fixture.members[0]
        try await Login.secure(member)
        let (root, user) = (try Login(member, as: "root"), try Login(member, as: "u"))
        #expect(root.post("lease/grant", #"{"ID":7,"TTL":600}"#) == "ok")
        #expect(root.post("kv/put", #"{"key":"Yg==","lease":7}"#) == "ok")
        let leader = #"{"leader":{"name":"Yg==","key":"Yg==","rev":2,"lease":7}}"#
        // What touches `b`, so that a request gets as far as its rights.
        let bodies = [
            "kv/txn": #"{"compare":[{"key":"Yg=="}]}"#, "kv/": #"{"key":"Yg=="}"#,
            "lease/grant": #"{"TTL":60}"#, "lease/": #"{"ID":7,"keys":true}"#,
            "lock/unlock": #"{"key":"Yg=="}"#, "election/proclaim": leader,
            "election/resign": leader,
            "lock/": #"{"name":"Yg==","lease":7}"#, "election/": #"{"name":"Yg==","lease":7}"#,
            "auth/user/get": #"{"name":"root"}"#,
        ]
        var open: [String] = []
        // A watch is refused in an answer, and stays open for others.
        for route in GatewayRoute.all
        where ![RPC.watch, RPC.authenticate].contains(route.shape.path) {
            let path = String(route.paths[0].dropFirst("/v3/".count))
            let body = bodies[path] ?? bodies[path.prefix { $0 != "/" } + "/"] ?? "{}"
            #expect(Login(member).post(path, body) == "user name is empty", "\(path)")
            #expect(
                Login(member, token: "forged.1").post(path, body) == "invalid auth token",
                "\(path)"
            )
            if user.post(path, body) != Self.denied { open.append(path) }
        }
        #expect(
            open.sorted() == [
                "cluster/member/list", "lease/grant", "maintenance/alarm", "maintenance/status",
            ]
        )
        #expect(
            user.post("maintenance/alarm", #"{"action":"ACTIVATE","alarm":"NOSPACE"}"#)
                == Self.denied
        )
        #expect(user.post("auth/user/get", #"{"name":"u"}"#) == "ok")
        #expect(user.post("auth/role/get", #"{"role":"r"}"#) == "ok")
        #expect(user.post("lease/timetolive", #"{"ID":7}"#) == "ok")
        #expect(user.post("lock/lock", #"{"name":"YQ=="}"#) == "ok")
        #expect(askHTTP(member.clientPort, "GET /health").hasPrefix("200 "))
        let error = await #expect(throws: EtcdClientError.self) {
            try await user.asking {
                for try await _ in try await $0.rangeStream(RangeRequest(key: [97], rangeEnd: [0]))
                {}
            }
        }
        #expect(error?.etcdError == .permissionDenied)
    }

    @Test func `a watch is refused, or ends, when its user may not read`() async throws {
        let fixture = try await ternd(flags: Login.flags)
        let member = fixture.members[0]
        try await Login.secure(member)
        let (root, user) = (try Login(member, as: "root"), try Login(member, as: "u"))
        /// The keys that a watch tells, and why it ends.
        func follow(_ watch: WatchStream) async -> String {
            var told = ""
            do {
                for try await answer in watch {
                    told += answer.events.map { String(decoding: $0.kv?.key ?? [], as: UTF8.self) }
                        .joined()
                    if answer.canceled { return "\(told) \(answer.cancelReason)" }
                }
            } catch { return "\(told) \(error)" }
            return told
        }
        try await user.asking { client in
            let refused = await #expect(throws: EtcdClientError.self) {
                try await client.watch(WatchCreateRequest(key: [97], rangeEnd: [0]))
            }
            #expect(refused?.message.contains(Self.denied) == true)
            let watch = try await client.watch(WatchCreateRequest(key: [97]))
            #expect(root.post("auth/role/add", #"{"name":"other"}"#) == "ok")
            #expect(root.put() == "ok")
            #expect(root.post("auth/user/revoke", #"{"name":"u","role":"r"}"#) == "ok")
            #expect(root.put() == "ok")
            let told = await follow(watch)
            #expect(told.hasPrefix("a ") && told.contains(Self.denied), "\(told)")
        }
    }

    @Test func `a follower keeps a lease's keys from who may not read them, and leases end`()
        async throws
    {
        let fixture = try await ternd(2, flags: Login.flags)
        let leader = try await EtcdMember.leader(of: fixture.members)
        let follower = try #require(fixture.members.first { $0 !== leader })
        try await Login.secure(leader)
        let (root, user) = (try Login(leader, as: "root"), try Login(leader, as: "u").at(follower))
        for (lease, key) in [(1, "YQ=="), (2, "Yg==")] {
            #expect(root.post("lease/grant", #"{"ID":\#(lease),"TTL":600}"#) == "ok")
            #expect(root.post("kv/put", #"{"key":"\#(key)","lease":\#(lease)}"#) == "ok")
            let answer = user.post("lease/timetolive", #"{"ID":\#(lease),"keys":true}"#)
            #expect(answer == (lease == 1 ? "ok" : Self.denied))
        }
        #expect(user.post("lease/keepalive", #"{"ID":1}"#) == "ok")
        let key = Array("a-short".utf8)
        try await user.asking { client in
            let lease = try await client.leaseGrant(LeaseGrantRequest(ttl: 2)).id
            // On a busy machine it may be over already, which shows the same.
            _ = try? await client.put(PutRequest(key: key, lease: lease))
            #expect(
                try await eventually {
                    try await client.leaseTimeToLive(.init(id: lease)).ttl == -1
                }
            )
            #expect(try await client.range(RangeRequest(key: key)).count == 0)
        }
    }
}
