import Basics
import EtcdAPI
import EtcdClient
import Platform
import TestSupport
import Testing

/// The way from the version that is shown to the one before it.
@Suite(.serialized) struct DowngradeTests {
    /// The version that is answered, or the refusal's words.
    private static func ask(
        _ member: EtcdMember,
        _ action: String,
        _ version: String = ""
    ) -> String {
        let request = #"{"action":"\#(action)","version":"\#(version)"}"#
        let answer = askHTTP(
            member.clientPort,
            "POST /v3/maintenance/downgrade",
            body: request.utf8
        )
        let said = answer.firstMatch(of: /"(?:version|message)":\s*"([^"]*)"/)?.1
        return said.map { $0.replacing("etcdserver: ", with: "") }.map(String.init) ?? answer
    }

    private static func reach(_ version: String, _ members: [EtcdMember]) async throws {
        let isReached = try await eventually(within: .seconds(120)) {
            members.allSatisfy {
                askHTTP($0.clientPort, "GET /version").contains(#""etcdcluster":"\#(version)""#)
            }
        }
        try #require(isReached, "\(version)")
    }

    /// What a snapshot's messages say of its form, and whether its file has the row for it.
    private static func snapshot(_ member: EtcdMember) async throws -> String {
        try await member.asking { client in
            var (file, versions) = ([UInt8](), Set<String>())
            for try await piece in try await client.snapshot() {
                file += piece.blob
                versions.insert(piece.version)
            }
            return "\(versions) \(file.contains(Array("storageVersion3.6.0".utf8)))"
        }
    }

    @Test func `a downgrade lowers the cluster's version, and is taken back`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        try await Self.reach("3.6.0", [member])
        #expect(try await Self.snapshot(member) == #"["3.6.0"] true"#)
        #expect(Self.ask(member, "VALIDATE", "3.5.16") == "3.6")
        #expect(Self.ask(member, "CANCEL") == "3.6")
        #expect(Self.ask(member, "ENABLE", "3") == "wrong downgrade target version format")
        #expect(Self.ask(member, "ENABLE", "3.4") == "invalid downgrade target version")
        #expect(try await member.status().downgradeInfo == DowngradeInfo())

        #expect(Self.ask(member, "ENABLE", "3.5") == "3.6")
        try await Self.reach("3.5.0", [member])
        let status = try await member.status()
        #expect(status.downgradeInfo == DowngradeInfo(enabled: true, targetVersion: "3.5.0"))
        #expect(status.storageVersion == "3.5.0")
        #expect(try await Self.snapshot(member) == #"[""] false"#)
        #expect(Self.ask(member, "ENABLE", "3.4") == "cluster has a downgrade job in progress")

        #expect(Self.ask(member, "CANCEL") == "3.5")
        try await Self.reach("3.6.0", [member])
        #expect(try await member.status().storageVersion == "3.6.0")
    }

    @Test func `a downgrade ends when the last member shows the older version`() async throws {
        let fixture = try await ternd(3, flags: ["--experimental-downgrade-check-time=100ms"])
        let members = fixture.members
        try await Self.reach("3.6.0", members)
        _ = try await members[0].etcdctl.run(["put", "kept", "yes"])
        let follower = try await EtcdMember.leader(of: members) === members[0] ? 1 : 0
        #expect(Self.ask(members[follower], "ENABLE", "3.5") == "3.6")
        try await Self.reach("3.5.0", members)
        for member in members {
            #expect(askHTTP(member.peerPort, "GET /downgrade/enabled") == "200 true")
            try await member.awaitLog("The server is ready to downgrade")
            _ = member.terminate()
            try member.launch(adding: ["--compat-version=3.5"])
            try await member.untilHealthy(deadline: .now + .seconds(120))
        }
        #expect(
            try await eventually(within: .seconds(120)) {
                askHTTP(members[0].peerPort, "GET /downgrade/enabled") == "200 false"
            }
        )
        let logs = try members.map { try Files.readText($0.logPath) }
        #expect(logs.contains { $0.contains("the cluster has been downgraded") })
        #expect(Self.ask(members[0], "CANCEL") == "no inflight downgrade job")
        #expect(try await members[2].read("kept") == "yes")
    }

    @Test func `a member of the older version joins while a downgrade is under way`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        try await Self.reach("3.6.0", [member])
        #expect(Self.ask(member, "ENABLE", "3.5") == "3.6")
        #expect(
            try await eventually { try Files.readText(member.logPath).contains("saved snapshot") }
        )
        let ports = try FreePorts.pick(2)
        let (client, peer) = ("http://127.0.0.1:\(ports[0])", "http://127.0.0.1:\(ports[1])")
        try await member.etcdctl.run(["member", "add", "late", "--learner", "--peer-urls=\(peer)"])
        let flags = [
            "--name=late", "--compat-version=3.5", "--initial-cluster-state=existing",
            "--initial-cluster=\(member.name)=http://127.0.0.1:\(member.peerPort),late=\(peer)",
            "--listen-peer-urls=\(peer)", "--listen-client-urls=\(client)",
            "--advertise-client-urls=\(client)",
        ]
        let hasJoined = try await withTernd(flags) { _ in
            try await eventually {
                try await member.etcdctl.run(["member", "list"]).contains(client)
            }
        }
        #expect(hasJoined)
    }

    @Test func `no downgrade enters a log that etcd 3.4 has to apply`() async throws {
        let programs = [try BuiltTool.path("ternd"), try ToolLookup.etcd()]
        let fixture = try await EtcdFixture.start(programs: programs, timeout: .seconds(120))
        try await Self.reach("3.4.0", fixture.members)
        #expect(Self.ask(fixture.members[0], "ENABLE", "3.3") == "not capable")
        _ = try await fixture.members[1].etcdctl.run(["put", "alive", "yes"])
    }
}
