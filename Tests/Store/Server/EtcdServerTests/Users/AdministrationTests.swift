import EtcdAPI
import EtcdClient
import TestSupport
import Testing

/// What etcd's own black-box tests (`tests/common` of 3.6) ask of users and roles.
///
/// As there, each command is a run of `etcdctl`, which logs in afresh.
@Suite(.serialized) struct AdministrationTests {
    /// Who asks, "" for nobody; the command; a part of what it prints, or all of the refusal.
    private typealias Step = (who: String, command: String, outcome: String)

    private static let denied = "refused: permission denied"
    private static let nobody = "refused: user name is empty"
    private static let unknown = "refused: authentication failed, invalid user ID or password"

    private static func play(
        _ steps: [Step],
        at member: EtcdMember,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        for (who, command, outcome) in steps {
            let login = who.isEmpty ? "" : "--user=\(who.contains(":") ? who : "\(who):\(who)!") "
            var (said, isExpected) = ("", false)
            do {
                said = try await member.lines(login + command).joined(separator: " ")
                isExpected = said.contains(outcome)
            } catch let error as FixtureError {
                said = error.description
                let words = said.matches(of: /etcdserver: ([A-Za-z, ]*)/).last?.1
                isExpected = words.map { "refused: \($0)" } == outcome
            }
            #expect(isExpected, "\(who) \(command): \(said)", sourceLocation: sourceLocation)
        }
    }

    /// With a certificate as the public key, as etcd's tests have it.
    private static func tokenFlags(isSigned: Bool) async throws -> [String] {
        let keys = try await Certificates.directory
        let token = "jwt,pub-key=\(keys)/ca.crt,priv-key=\(keys)/ca.key,sign-method=RS256,ttl=1h"
        return Login.flags + (isSigned ? ["--auth-token=\(token)"] : [])
    }

    @Test func `rights come and go with grants, roles and users`() async throws {
        let fixture = try await ternd(flags: Login.flags)
        let member = fixture.members[0]
        #expect(try await !member.asking { try await $0.authStatus().enabled })
        try await Login.secure(member)
        #expect(try await Login(member, as: "root").asking { try await $0.authStatus().enabled })
        let steps: [Step] = [
            ("root", "put k 1", "OK"), ("u", "put a/1 2", "OK"), ("u", "get a/1", "a/1 2"),
            ("u", "put b 1", Self.denied), ("u:wrong", "get a", Self.unknown),
            ("stranger", "get a", Self.unknown),
            ("root", "role grant-permission r readwrite k", "updated"), ("u", "get k", "k 1"),
            ("u", "put k 2", "OK"), ("root", "role revoke-permission r k", "revoked"),
            ("u", "put k 3", Self.denied), ("u", "get a/1", "a/1 2"),
            ("u", "role get r", "[a, b)"), ("u", "role get root", Self.denied),
            ("u", "user get u", "Roles: r"), ("u", "user get root", Self.denied),
            ("root", "role get r", "[a, b)"), ("root", "role add s", "created"),
            ("root", "role grant-permission s readwrite k --prefix", "updated"),
            ("root", "user grant-role u s", "granted"), ("root", "user get u", "Roles: r s"),
            ("root", "role list", "r root s"), ("root", "user revoke-role u r", "revoked"),
            ("u", "put a 1", Self.denied), ("u", "put k/1 1", "OK"),
            ("root", "user grant-role u r", "granted"), ("root", "role delete s", "deleted"),
            ("root", "user get u -w json", #""roles":["r"]"#), ("u", "put k/1 2", Self.denied),
            ("u", "compact 1 --physical", Self.denied),
            ("root", "compact 1 --physical", "compacted"),
            ("root", "user delete root", "refused: invalid auth management"),
            ("root", "user revoke-role root root", "refused: invalid auth management"),
            ("root", "user delete u", "deleted"), ("u", "put a 1", Self.unknown),
            ("root", "auth disable", "Disabled"), ("u", "put b 1", "OK"), ("", "get b", "b 1"),
        ]
        try await Self.play(steps, at: member)
    }

    @Test func `a login from before authentication was disabled does no harm after a restart`()
        async throws
    {
        let fixture = try await ternd(flags: Login.flags)
        let member = fixture.members[0]
        try await Login.secure(member)
        let root = try Login(member, as: "root")
        #expect(root.post("auth/disable") == "ok")
        try await member.restart()
        let heard = try await root.asking { client in
            let request = WatchCreateRequest(key: [97], startRevision: 1)
            let watch = try await client.watch(request, timeout: .seconds(60))
            _ = try await client.put(PutRequest(key: [97], value: [1]))
            while let answer = try await watch.next() {
                if let event = answer.events.first { return event.kv?.value }
            }
            return nil
        }
        #expect(heard == [1])
    }

    @Test(arguments: [false, true])
    func `transactions and leases need the rights for their keys, before a restart and after`(
        isSigned: Bool
    ) async throws {
        let fixture = try await ternd(flags: Self.tokenFlags(isSigned: isSigned))
        let member = fixture.members[0]
        try await Login.secure(member)
        var (root, user) = (try Login(member, as: "root"), try Login(member, as: "u"))
        let (own, other) = (#"{"key":"YQ=="}"#, #"{"key":"Yg=="}"#)
        for foreign in 0...3 {
            let keys = (1...3).map { $0 == foreign ? other : own }
            let body = """
                {"compare":[\(keys[0])],"success":[{"request_range":\(keys[1])}],
                 "failure":[{"request_range":\(keys[2])}]}
                """
            #expect(user.post("kv/txn", body) == (foreign == 0 ? "ok" : "permission denied"))
        }
        #expect(user.post("lease/grant", #"{"ID":1,"TTL":600}"#) == "ok")
        #expect(root.post("lease/grant", #"{"ID":2,"TTL":600}"#) == "ok")
        let steps: [Step] = [
            ("", "lease grant 10", Self.nobody), ("u", "put a 1 --lease=1", "OK"),
            ("root", "put b 1 --lease=2", "OK"), ("root", "lease keep-alive --once 2", "TTL(600)"),
            ("u", "lease timetolive 1 --keys", "keys([a])"), ("u", "lease timetolive 2", "600s"),
            ("u", "lease timetolive 2 --keys", Self.denied),
            ("", "lease timetolive 1", Self.nobody), ("", "lease list", Self.nobody),
            ("u", "lease list", Self.denied), ("root", "lease list", "found 2 leases"),
            ("", "lease revoke 2", Self.nobody), ("root", "lease revoke 2", "revoked"),
            ("u", "lease list", "found 1 leases"),
            ("root", "user add v:v!", "created"), ("root", "user delete v", "deleted"),
        ]
        try await Self.play(steps, at: member)
        var revisions: Set<UInt64> = []
        for isRestarted in [false, true] {
            if isRestarted { try await member.restart() }
            (root, user) = (try Login(member, as: "root"), try Login(member, as: "u"))
            revisions.insert(try await root.asking { try await $0.authStatus().authRevision })
            #expect([user.put(), user.put(a: false)] == ["ok", "permission denied"])
        }
        #expect(revisions.count == 1 && !revisions.contains(0))
    }

    @Test func `a lease ends by itself although nobody in particular ends it`() async throws {
        let fixture = try await ternd(flags: Login.flags + ["--election-timeout=500"])
        let member = fixture.members[0]
        try await Login.secure(member)
        #expect(try Login(member, as: "root").post("lease/grant", #"{"ID":1,"TTL":1}"#) == "ok")
        let isOver = try await eventually {
            try await member.lines("--user=root:root! lease timetolive 1").joined().contains(
                "expired"
            )
        }
        #expect(isOver)
    }

    @Test func `root alone maintains members, and removes one`() async throws {
        let fixture = try await ternd(3, flags: Login.flags + ["--strict-reconfig-check=false"])
        let first = fixture.members[0]
        let last = try #require(try await fixture.members[2].status().header)
        try await Login.secure(first)
        for member in fixture.members {
            #expect(try await eventually { Login(member).put() == "user name is empty" })
            #expect(throws: FixtureError.self) { try Login(member, as: "stranger") }
            let all = [try Login(member, as: "root"), try Login(member, as: "u"), Login(member)]
            for path in [
                "maintenance/defragment", "maintenance/hashkv", "maintenance/status",
                "cluster/member/list",
            ] {
                let isOpen = path.hasSuffix("status") || path.hasSuffix("list")
                let expected = ["ok", isOpen ? "ok" : "permission denied", "user name is empty"]
                #expect(all.map { $0.post(path) } == expected, "\(path)")
            }
        }
        let id = String(last.memberID, radix: 16)
        try await Self.play([("u", "member remove \(id)", Self.denied)], at: first)
        let left = try await Login(first, as: "root").asking {
            try await $0.memberRemove(MemberRemoveRequest(id: last.memberID))
        }
        #expect(left.header?.clusterID == last.clusterID)
        #expect(left.members.map(\.name).sorted() == ["m1", "m2"])
    }

    @Test func `a user sees an alarm, and root alone ends it or adds a member`() async throws {
        let fixture = try await ternd(flags: Login.flags + ["--quota-backend-bytes=5120"])
        let member = fixture.members[0]
        try await Login.secure(member)
        let root = try Login(member, as: "root")
        #expect(try await eventually { root.put() == "mvcc: database space exceeded" })
        let alarms = { try await root.asking { try await $0.alarm(AlarmRequest()).alarms } }
        #expect(try await eventually { try await alarms().count == 1 })
        let steps: [Step] = [
            ("", "alarm list", Self.nobody), ("u", "alarm list", "NOSPACE"),
            ("u", "alarm disarm", Self.denied), ("root", "alarm disarm", "NOSPACE"),
        ]
        try await Self.play(steps, at: member)
        #expect(try await alarms().isEmpty)
        let addition = #"{"peerURLs":["http://127.0.0.1:\#(try FreePorts.pick(1)[0])"]}"#
        #expect(
            try Login(member, as: "u").post("cluster/member/add", addition) == "permission denied"
        )
        #expect(root.post("cluster/member/add", addition) == "ok")
    }
}
