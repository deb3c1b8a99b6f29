import Basics
import EtcdAPI
import EtcdClient
import TestSupport
import Testing

/// What members ask of each other besides raft, answered as etcd answers it.
@Suite(.serialized) struct PeerAnswerTests {
    /// An answer without its headers but for the kind of its body.
    private static func ask(
        _ member: EtcdMember,
        _ line: String,
        _ body: [UInt8] = []
    ) -> String {
        let head = "\(line) HTTP/1.0\r\nHost: x\r\nContent-Length: \(body.count)\r\n\r\n"
        // etcd often ends the connection only when its five seconds for a read are over.
        let answer = PlainExchange.ask(port: member.peerPort, Array(head.utf8) + body) { bytes in
            let parts = bytes.split(separator: "\r\n\r\n".utf8, maxSplits: 1)
            guard parts.count == 2 else { return false }
            return bytes.firstRange(of: "Content-Length: \(parts[1].count)\r".utf8) != nil
        }
        let text = String(decoding: answer ?? [], as: UTF8.self)
        let parts = text.split(separator: "\r\n\r\n", maxSplits: 1)
        let lines = text.split(separator: "\r\n")
        let kind = lines.first { $0.lowercased().hasPrefix("content-type:") } ?? ""
        let status = text.split(separator: " ").dropFirst().first ?? "nobody"
        return "\(status) \(kind.dropFirst(14)) \(parts.count > 1 ? parts[1] : "")"
    }

    @Test func `refusals are etcd's, word for word`() async throws {
        let fixtures = [try await ternd(), try await EtcdFixture.start()]
        let (ours, theirs) = (fixtures[0].members[0], fixtures[1].members[0])
        let lease = LeaseKeepAliveRequest(id: 5).encode()
        let question = LeaseTimeToLiveRequest(id: 5)
        let wrapped = LeaseInternalRequest(leaseTimeToLiveRequest: question).encode()
        let asked: [(String, [UInt8])] = [
            ("POST /members/promote/77", []), ("POST /members/promote/x", []),
            ("POST /leases", lease), ("POST /leases", [0xff]), ("POST /leases/internal", wrapped),
            ("GET /raft", []), ("GET /nothing", []), ("GET /", []), ("GET /health", []),
            ("GET /raft/nothing", []), ("POST /members", []), ("GET /leases", []),
            ("GET /members/promote/1", []),
        ]
        for (line, body) in asked {
            #expect(Self.ask(ours, line, body) == Self.ask(theirs, line, body), "\(line)")
        }
        // Each promotes itself, which is no learner.
        for member in [ours, theirs] {
            let id = try await member.status().header?.memberID ?? 0
            #expect(
                Self.ask(member, "POST /members/promote/\(id)")
                    == "412 text/plain; charset=utf-8 membership: can only promote a learner member\n"
            )
        }
    }

    @Test func `what only newer versions ask is answered in their form`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        // Go's strconv reads it, and takes no line feed.
        #expect(Self.ask(member, "GET /downgrade/enabled") == "200 text/plain false")
        let revision = Array(#"{"revision":1}"#.utf8)
        let hash = Self.ask(member, "GET /members/hashkv", revision)
        #expect(hash.hasPrefix(#"200 application/json {"header":{"revision":1},"hash":"#))
        #expect(hash.hasSuffix(#","compact_revision":-1,"hash_revision":1}"#))
        #expect(
            Self.ask(member, "GET /members/hashkv", Array(#"{"revision":9}"#.utf8))
                == "400 text/plain; charset=utf-8 mvcc: required revision is a future revision\n"
        )
        #expect(
            Self.ask(member, "GET /members/hashkv")
                == "400 text/plain; charset=utf-8 error unmarshalling request\n"
        )
    }

    @Test func `a hash is told whoever names this cluster or none, and is no client's call`()
        async throws
    {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let own = String(try await member.status().header?.clusterID ?? 0, radix: 16)
        for (cluster, status) in [("", 200), (own, 200), ("1", 412)] {
            let answer = askHTTP(
                member.peerPort,
                "GET /members/hashkv",
                headers: "X-Etcd-Cluster-Id: \(cluster)\r\n",
                body: #"{"revision":1}"#.utf8
            )
            #expect(answer.hasPrefix("\(status) "))
        }
        let counts = askHTTP(member.clientPort, "GET /metrics").split(separator: "\n")
            .filter { $0.hasPrefix("grpc_server_started_total") && $0.contains("HashKV") }
        #expect(counts.map { $0.suffix(2) } == [" 0"])
    }

    @Test func `promoting a voter is refused alike, whichever program leads and is asked`()
        async throws
    {
        let ternd = try BuiltTool.path("ternd")
        let etcd = try ToolLookup.etcd()
        let fixture = try await EtcdFixture.start(
            programs: [ternd, etcd, ternd],
            timeout: .seconds(120)
        )
        var ids: [UInt64] = []
        for member in fixture.members {
            ids.append(try await member.status().header?.memberID ?? 0)
        }
        for place in 0..<2 {
            try await Self.lead(ids[place], fixture.members)
            for member in fixture.members {
                let error = await #expect(throws: EtcdClientError.self) {
                    try await member.asking {
                        try await $0.memberPromote(MemberPromoteRequest(id: ids[2]))
                    }
                }
                #expect(
                    error?.etcdError == .memberNotLearner,
                    "\(place) leads, \(member.name) says"
                )
            }
        }
    }

    /// Hands leadership to a member, through whoever has it.
    private static func lead(_ id: UInt64, _ members: [EtcdMember]) async throws {
        let leads = try await eventually {
            for member in members {
                guard let status = try? await member.status() else { continue }
                if status.leader == id { return true }
                guard status.leader == status.header?.memberID else { continue }
                _ = try? await member.asking {
                    try await $0.moveLeader(MoveLeaderRequest(targetID: id))
                }
            }
            return false
        }
        #expect(leads)
    }
}
