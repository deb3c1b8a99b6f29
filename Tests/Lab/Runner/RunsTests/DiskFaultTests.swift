import ClusterModel
import Disks
import Faults
import Histories
import LabEvents
import Platform
import Supervision
import TestSupport
import Testing
import Timelines
import Verdicts

@Suite(.enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19")) struct DiskFaultTests {
    /// The seed selects a total loss; after a partial one, etcd without fsync may not start at all.
    private static let blackouts = """
        rate: 100
        clients: 2
        duration: 6s
        expectations: {linearizable: true, lostAcks: 0}
        schedule:
        - {at: 500ms, fault: power-loss @all, for: 100ms, seed: "0"}

        """

    static func cluster(_ flags: String = "", members: Int = 1) -> String {
        "apiVersion: tern/v1\nkind: Cluster\nname: one\nmembers: \(members)\n"
            + "store: {flags: {heartbeat-interval: 20, election-timeout: 200\(flags)}}"
    }

    @Test(arguments: ["etcd", "tern"])
    func `a store that syncs survives a blackout and a failed sync`(_ store: String) async throws {
        let failure = "- {at: 2s, fault: failed-sync n1, for: 1s}"
        let shell = try Shell(
            experiment: "sequential: true\n" + Self.blackouts + failure,
            cluster: "one.yaml"
        )
        try shell.write(Self.cluster(), to: "one.yaml")
        let faults = try await shell.run(store: store).faults
        #expect(faults.map(\.outcome) == [.effective, .effective])
        let details = faults.flatMap(\.probes).map(\.detail)
        #expect(!details.contains { $0.contains("cannot follow") })
    }

    @Test func `a failing disk spares a member that makes no call`() async throws {
        let shell = try Shell(
            experiment: """
                rate: 20
                duration: 2s
                schedule: [{at: 0s, fault: pause n3}, {at: 1s, fault: failed-sync n3, for: 300ms}]
                """
        )
        try await shell.expect(0, "run try.yaml --store tern")
        #expect(try shell.history().faults.map(\.spared) == [[], ["n3"]])
    }

    @Test func `etcd without fsync loses acknowledged writes, and finding that needs no root`()
        async throws
    {
        let shell = try Shell(experiment: Self.blackouts, cluster: "one.yaml")
        try shell.write(Self.cluster(", unsafe-no-fsync: true"), to: "one.yaml")
        let result = try await shell.ternWithoutRoot("run try.yaml --store etcd")
        #expect(result.status == 1, "\(result.output)\(result.errors)")
        let history = try shell.history()
        #expect(try #require(LostWrites(history)).operations.count > 0)
    }

    @Test(arguments: [false, true])
    func `each fault works by hand, and its probe notices sabotage`(isSabotaged: Bool) async throws
    {
        try await Shell.use { shell in
            try shell.write(Self.cluster(), to: "one.yaml")
            let kinds = isSabotaged ? DiskFault.kinds.map(\.rawValue).joined(separator: ",") : ""
            let up = ["up", "one.yaml", "--store", "tern", "--disk-faults"]
            try #require(try await shell.tern(up, with: ["TERN_SABOTAGE": kinds]).status == 0)
            for fault in [
                "slow-disk n1 forever", "full-disk n1", "failed-sync n1", "power-loss n1",
            ] {
                let words = fault.split(separator: " ").map(String.init)
                let result = try await shell.tern(words + ["--for", isSabotaged ? "300ms" : "1m"])
                #expect(result.status == (isSabotaged ? 2 : 0), "\(result.output)\(result.errors)")
                #expect(result.errors.contains("disk n1: ") == isSabotaged, "\(result.errors)")
                guard !isSabotaged else { continue }
                if fault.hasSuffix("forever") { try await shell.succeed("pause", "n1") }
                try await shell.succeed("heal", "--all")
            }
            try await shell.succeed("compact")
            guard !isSabotaged else { return }
            // The fault heals although its member was stopped meanwhile.
            try await shell.succeed("slow-disk", "n1", "5ms")
            try await shell.succeed("stop", "n1")
            try await shell.succeed("heal", "--all")
        }
    }

    @Test func `ternd waits on a full disk, also at its start, and exits at a failed sync`()
        async throws
    {
        try await Shell.use { shell in
            func logs(_ text: String, after mark: String) async throws -> Bool {
                try await eventually {
                    let log = try await shell.succeed("logs", "n1").output.lowercased()
                    return log.ranges(of: mark).last.map { log[$0.upperBound...].contains(text) }
                        ?? false
                }
            }
            try shell.writeCluster(members: "1")
            try await shell.succeed("up", "ops.yaml", "--disk-faults")
            for mark in ["starting local member", "already been initialized"] {
                try await shell.ternctl("put", "key", mark)
                let first = try #require(shell.pid(of: "n1"))
                let restarts = mark.hasPrefix("already")
                try await shell.succeed("full-disk", "n1")
                if restarts { try await shell.succeed("kill", "n1") }
                let start = restarts ? try await shell.start("start", "n1") : nil
                #expect(try await logs("no space", after: mark))
                let waiting = restarts ? shell.pid(of: "n1") : first
                try await shell.succeed("heal")
                _ = await start?.wait()
                #expect(try await shell.value() == mark)
                #expect(shell.pid(of: "n1") == waiting)
            }
            let last = shell.pid(of: "n1")
            try await shell.succeed("failed-sync", "n1")
            #expect(try await logs("input/output error", after: "fatal"))
            #expect(try await eventually { shell.pid(of: "n1") != last })
        }
    }

    @Test func `a kill waits until the lab has read the files of its member`() async throws {
        try await Shell.use { shell in
            try shell.writeCluster(members: "1")
            try await shell.succeed("up", "ops.yaml", "--disk-faults")
            try await shell.succeed("stop", "n1")
            let directory = try #require(try shell.directory.cluster()).members[0].dataDirectory
            let filling = try await BuiltTool.run(
                "/bin/dd",
                ["if=/dev/zero", "of=\(directory)/large", "bs=1M", "count=1024"]
            )
            try #require(filling.status == 0)

            // The kill is refused until the start has begun.
            let start = try await shell.start("start", "n1")
            var kill: ToolResult?
            _ = try await eventually {
                kill = try await shell.tern(["kill", "n1", "--for", "1m"])
                return kill?.errors.contains("has no process") == false
            }
            #expect(kill?.status == 0, "\(kill?.errors ?? "")")
            try await shell.succeed("heal", "--all")
            _ = await start.wait()
            try await shell.ternctl("put", "key", "value")

            // This kill would let the member restart during the power loss.
            let pid = try #require(shell.pid(of: "n1"))
            let loss = try await shell.start("power-loss", "n1", "--for", "1m")
            try #require(try await eventually { !Files.exists("/proc/\(pid)") })
            let refusal = try await shell.tern(["kill", "n1"])
            #expect(refusal.errors.contains("keeps it down"), "\(refusal.errors)")
            #expect(await loss.wait() == .exited(0))
        }
    }

    /// After a kill, `ternd` sees the connections close and holds an election at once.
    @Test func `the peers notice a power loss only by their election timeout`() async throws {
        let shell = try Shell(
            experiment:
                "rate: 20\nduration: 3s\nsequential: true\nschedule: [{at: 200ms, fault: power-loss @leader, for: 1s}]\nflags: {election-timeout: 3000}"
        )
        let analysis = RunAnalysis(of: try await shell.run(store: "tern"))
        let fault = try #require(analysis.faults.first)
        let early = fault.start..<fault.start + 900_000_000
        #expect(
            !analysis.timeline.leaders.contains {
                !$0.member.isEmpty && early.contains($0.time.lowerBound)
            }
        )
    }

    @Test func `a cluster without --disk-faults has only the faults of syncs`() async throws {
        try await Shell.use { shell in
            try shell.write(Self.cluster(), to: "one.yaml")
            try await shell.succeed("up", "one.yaml")
            let refused = try await shell.tern("power-loss", "n1")
            #expect(refused.status == 64 && refused.errors.contains("--disk-faults"))
            #expect(try await shell.tern("up", "one.yaml", "--disk-faults").status == 64)
            try await shell.succeed("failed-sync", "n1")
            try await shell.succeed("heal")
            try await shell.succeed("compact")
        }
    }
}
