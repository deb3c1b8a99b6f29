import Launchers
import ClusterModel
import Clusters
import Platform
import Supervision
import TestSupport
import Testing

@Suite(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH")) struct MixedClusterTests {
    /// etcd does not compact its log for 30 s after the first snapshot.
    @Test func `an etcd leader sends two snapshots in a row`() async throws {
        try await Shell.use { shell in
            try await shell.succeed("up", "mixed")
            try await shell.succeed("move-leader", "n1")
            for member in ["n2", "n3"] {
                let result = try await BuiltTool.run(
                    BuiltTool.path("tern"),
                    ["isolate", member, "--until", "snapshot"],
                    environment: shell.environment,
                    limit: .seconds(300)
                )
                #expect(result.status == 0, "\(result.output)\(result.errors)")
            }
        }
    }

    /// `tern remove` kills the member, so this uses `ternctl`.
    @Test(arguments: ["n1", "n2"])
    func `a removed leader exits, and both stores list the same members`(
        leader: String
    ) async throws {
        try await Shell.use { shell in
            try await shell.up(
                members:
                    "[{name: n1, store: {kind: etcd}}, {name: n2}, {name: n3, store: {kind: etcd}}]"
            )
            try await shell.succeed("add", "n4")
            try await shell.succeed("upgrade", "n4", "--store", "tern")
            try await shell.succeed("move-leader", leader)
            let others = try shell.record().members.filter { $0.name != leader }
            let client = shell.directory.client
            let id = try #require(try await client.status()[leader]?.observation).memberID
            try await shell.ternctl("member", "remove", String(id, radix: 16), at: others[0])
            var exit: String?
            _ = try await eventually {
                exit = try await client.status()[leader]?.process.lastExit
                return exit != nil
            }
            #expect(exit != nil)
            // A removed etcd 3.4 panics if it is asked for its status, as the lab does all the time.
            if leader == "n2" { #expect(exit == "\(ProcessExit.exited(0))") }
            var lists: Set<String> = []
            let agree = try await eventually {
                lists = []
                for member in others {
                    let get = try await BuiltTool.run(
                        "/usr/bin/curl",
                        ["-sf", "\(member.listenPeerURL)/members"]
                    )
                    lists.insert(get.output)
                }
                return lists.count == 1
                    && lists.allSatisfy { $0.contains("n4") && !$0.contains("\"\(leader)\"") }
            }
            #expect(agree, "\(lists)")
        }
    }
}
