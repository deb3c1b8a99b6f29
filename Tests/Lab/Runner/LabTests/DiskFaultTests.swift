import Disks
import Faults
import Histories
import Platform
import TestSupport
import Testing
import Verdicts

@Suite(.enabled(if: DiskInterception.obstacle == nil)) struct DiskFaultTests {
    /// The seed selects a total loss; after a partial one, etcd without fsync may not start at all.
    private static let blackouts = """
        rate: 100
        clients: 2
        duration: 6s
        expectations: {linearizable: true, lostAcks: 0}
        schedule:
        - {at: 500ms, fault: power-loss @all, for: 100ms, seed: "0"}

        """

    private static func cluster(_ flags: String = "") -> String {
        "apiVersion: tern/v1\nkind: Cluster\nname: one\nmembers: 1\n"
            + "store: {flags: {heartbeat-interval: 20, election-timeout: 200\(flags)}}"
    }

    @Test(arguments: ["etcd", "tern"])
    func `a store that syncs survives a blackout and a failed sync`(_ store: String) async throws {
        let failure = "- {at: 2s, fault: failed-sync n1, for: 1s}"
        let shell = try Shell(experiment: Self.blackouts + failure, cluster: "one.yaml")
        try shell.write(Self.cluster(), to: "one.yaml")
        let faults = try await shell.run(store: store).faults
        #expect(faults.map(\.outcome) == [.effective, .effective])
    }

    @Test func `etcd without fsync loses acknowledged writes`() async throws {
        let shell = try Shell(experiment: Self.blackouts, cluster: "one.yaml")
        try shell.write(Self.cluster(", unsafe-no-fsync: true"), to: "one.yaml")
        let history = try await shell.run(store: "etcd", status: 1)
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
        }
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
