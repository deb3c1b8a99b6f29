import Experiments
import ClusterModel
import Clusters
import Faults
import Glibc
import Histories
import LabEvents
import Platform
import Runs
import Supervision
import TestSupport
import Testing

@Suite(.serialized) struct CorruptTests {
    private static let cluster = """
        {apiVersion: tern/v1, kind: Cluster, name: ops, members: 3,
         store: {flags: {snapshot-count: 10, strict-reconfig-check: false}}}
        """

    /// The member of the first fault falls back to an older snapshot, and is replaced before the second.
    @Test(arguments: [("tern", "db")] + (TestMachine.isThorough ? [("etcd", "wal")] : []))
    func `a run replaces damaged members, and their exits are no violation`(
        _ store: String,
        _ file: String
    ) async throws {
        let experiment = """
            rate: 50
            duration: 5s
            sequential: true
            clientPinning: [n3]
            schedule:
            - {at: 2s, fault: corrupt n1 snapshot}
            - {at: 2100ms, fault: corrupt n2 \(file), seed: "1"}
            """
        let shell = try Shell(experiment: experiment, cluster: "ops.yaml")
        try shell.write(Self.cluster, to: "ops.yaml")
        let faults = try await shell.run(store: store).faults
        #expect(faults.map(\.title) == ["corrupt n1 snapshot", "replace n1", "corrupt n2 \(file)"])
        #expect(faults.last?.probes.last?.detail.hasPrefix("was replaced") == true)
        #expect(try Files.readText(shell.latest.file("report.html")).contains("corrupt n2 \(file)"))
    }

    @Test
    func `a member that runs on damaged files is the only one, and is replaced if it crashes`()
        async throws
    {
        try await Shell.use { shell in
            try shell.write(Self.cluster, to: "ops.yaml")
            try await shell.succeed("up", "ops.yaml", "--store", "tern")
            for _ in 0..<15 { try await shell.ternctl("put", "key", "first") }
            let done = try await shell.succeed("corrupt", "n2", "snapshot")
            #expect(done.output.contains("started on the damaged file"))
            #expect(try await shell.tern("corrupt", "n3", "db").errors.contains("replace n2"))
            let members = try await shell.ternctl("member", "list")
            kill(try #require(shell.pid(of: "n2")), SIGKILL)
            let isReplaced = try await eventually {
                try await shell.ternctl("member", "list") != members
                    && shell.record().pendingOperation == nil
            }
            #expect(isReplaced)
            #expect(try await shell.value(at: shell.record()["n2"]) == "first")
        }
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `tern up completes a corrupt that was interrupted`()
        async throws
    {
        try await Shell.use { shell in
            try await shell.up(members: "3")
            try await shell.interrupt("corrupt n2 wal", atStartOf: ["n2"])
            #expect(try await shell.value(at: shell.resume()["n2"]) == "first")
        }
    }

    @Test func `the probe notices sabotage, and unsafe requests are refused`() async throws {
        try await Shell.use { shell in
            try shell.writeCluster(members: "3")
            let up = try await shell.tern("up", "ops.yaml", with: ["TERN_SABOTAGE": "corrupt"])
            try #require(up.status == 0)
            #expect(try await shell.tern("corrupt", "n2", "db").status == 2)
            try await shell.succeed("stop", "n3")
            for (target, file, reason) in [
                ("@all", "db", "one member at a time"), ("n2", "log", "not a kind of file"),
                ("n2", "snapshot", "no snapshot file"), ("n2", "wal", "n3 is down"),
            ] {
                let refused = try await shell.tern("corrupt", target, file)
                #expect(refused.status != 0 && refused.errors.contains(reason), "\(refused.errors)")
            }
        }
    }

    @Test(arguments: ["etcd", "tern"])
    func `damage follows the seed, lands in data, and spares the last batch`(
        _ store: String
    )
        async throws
    {
        try await Shell.use { shell in
            try shell.write(
                Self.cluster.replacing("members: 3", with: "members: 1"),
                to: "ops.yaml"
            )
            try await shell.succeed("up", "ops.yaml", "--store", store)
            for size in [9_000] + Array(repeating: 900, count: 8) {
                try await shell.ternctl("put", "key", String(repeating: "x", count: size))
            }
            try await shell.ternctl("put", "last-batch", String(repeating: "x", count: 9_000))
            #expect(try await shell.tern("corrupt", "n1", "db").errors.contains("three voters"))
            try await shell.succeed("stop", "n1")
            let storage = MemberStorage(dataDirectory: try shell.record().members[0].dataDirectory)
            for file in [CorruptedFile.wal, .db] {
                let damages = try (0..<100).compactMap { try storage.damage(to: file, seed: $0) }
                try #require(Set(damages).count > 90)
                #expect(try storage.damage(to: file, seed: 0) == damages[0])
                let bytes = try Files.read(damages[0].path)
                let offsets = damages.flatMap { damage -> [Int] in
                    if case .flips(let flips) = damage.change { return Array(flips.keys) }
                    #expect(file == .db)
                    return []
                }
                #expect(offsets.count { bytes[$0] == UInt8(ascii: "x") } > offsets.count * 3 / 4)
                if file == .wal {
                    let last = try #require(bytes.firstRange(of: Array("last-batch".utf8)))
                    #expect(offsets.allSatisfy { $0 < last.lowerBound })
                }
                #expect(try !damages[0].isPresent())
                try damages[0].apply()
                #expect(try damages[0].isPresent())
            }
        }
    }
}
