import Platform
import TestSupport
import Testing

@Suite struct SnapshotIsolationTests {
    @Test(arguments: [false, true])
    func `the probe passes only if a snapshot was installed`(isSabotaged: Bool) async throws {
        try await Shell.use { shell in
            let cluster = """
                apiVersion: tern/v1
                kind: Cluster
                name: ops
                members: 3
                store: {kind: tern, flags: {snapshot-count: 50, snapshot-catchup-entries: 500}}
                """
            try shell.write(cluster, to: "ops.yaml")
            let sabotage = isSabotaged ? ["TERN_SABOTAGE": "isolate"] : [:]
            try #require(try await shell.tern("up", "ops.yaml", with: sabotage).status == 0)
            let result = try await shell.tern("isolate", "n3", "--until", "snapshot", "-o", "json")
            #expect(result.status == (isSabotaged ? 2 : 0), "\(result.errors)")
            let probe = isSabotaged ? "its log reports no snapshot" : "n3 installed a snapshot"
            #expect(result.output.contains(probe), "\(result.output)")
        }
    }
}
