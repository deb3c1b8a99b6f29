import TestSupport
import Testing

@Suite struct UpgradeTests {
    @Test func `an upgrade from etcd returns when the cluster version has risen`() async throws {
        try await Shell.use { shell in
            try await shell.succeed("up", "--nodes", "3", "--store", "etcd", "--no-disk-faults")
            try await shell.succeed("upgrade", "@all", "--store", "tern")
            let script = #"IFS=,; for url in $ETCDCTL_ENDPOINTS; do curl -s "$url/version"; done"#
            let versions = try await shell.succeed("exec", "--", "sh", "-c", script).output
            #expect(versions.ranges(of: #""etcdcluster":"3.5.0""#).count == 3, "\(versions)")
        }
    }
}
