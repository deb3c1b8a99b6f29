import TestSupport
import Testing

@Suite struct FailedHealTests {
    @Test(arguments: ["kill n1, for: 100ms", "restart n1"])
    func `the store is not blamed for a member that the lab cannot start`(
        fault: String
    ) async throws {
        try await Shell.use { shell in
            // The program deletes itself at the member's first start.
            let etcd = try shell.playEtcd(
                "case \"$*\" in *--data-dir*) rm \"$0\";; esac; exec \(try ToolLookup.etcd()) \"$@\""
            )
            try shell.write(
                """
                apiVersion: tern/v1
                kind: Experiment
                cluster: one
                duration: 2s
                schedule: [{at: 500ms, fault: \(fault)}]
                expectations: {newLeaderWithin: 1s, writeOutage: 1s}
                """,
                to: "try.yaml"
            )
            let run = try await shell.tern("run", "try.yaml", "-o", "json", with: etcd)
            #expect(run.status == 2, "\(run.errors)")
            #expect(run.output.contains("The lab could not restart n1"), "\(run.output)")
            #expect(!run.output.contains("did not recover"), "\(run.output)")
        }
    }
}
