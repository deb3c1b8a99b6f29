import ClusterModel
import Clusters
import TestSupport
import Testing

/// Compares the table with the releases of etcd on this machine.
@Suite struct ReleaseTableTests {
    private func releases() throws -> [(binary: String, release: EtcdRelease)] {
        let all = try StoreBinary.SearchPath.current.etcdReleases.map {
            (binary: $0.path, release: try #require(EtcdRelease($0.version)))
        }
        let covered = all.filter { ReleaseTable.minors.contains($0.release.minor) }
        try #require(!covered.isEmpty)
        return covered
    }

    @Test func `a release refuses exactly the flags that it lacks in the table`() async throws {
        let script =
            #"for flag; do "$0" "--$flag=1" --version 2>&1 | sed -n 's/^flag provided but not defined: -//p'; done"#
        let names = ReleaseTable.flags.keys.sorted()
        for (binary, release) in try self.releases() {
            let output = try await BuiltTool.run("/bin/sh", ["-c", script, binary] + names).output
            let refused = Set(output.split(separator: "\n").map(String.init))
            let mismatches = refused.symmetricDifference(names.filter(release.lacks(flag:)))
            #expect(mismatches.isEmpty, "etcd \(release.number)")
        }
    }

    @Test func `a release serves exactly the endpoints that it has in the table`() async throws {
        let paths = ReleaseTable.healthPaths.keys.sorted() + ["/health", "/healthz", "/metrics"]
        for (binary, release) in try self.releases() {
            let etcd = try await EtcdFixture.start(members: 1, program: binary)
            defer { etcd.stop() }
            for path in paths {
                var probe = Container.Probe()
                probe.check = path
                let request = [
                    "curl", "-s", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}",
                ]
                let status = try await BuiltTool.run(
                    "/usr/bin/env",
                    request + [etcd.members[0].clientURL + path]
                ).output
                let expected = ProbeBehavior(of: probe, on: release).isNotFound ? "404" : "200"
                #expect(status == expected, "\(path) on etcd \(release.number)")
            }
        }
    }

    @Test(arguments: [("3.4.23", "/livez"), ("3.5.10", "/livez"), ("3.5.11", "/metrics")])
    func `a copy replaces only a probe that the real release has, and says so`(
        _ real: String,
        _ path: String
    ) throws {
        let text = """
            {apiVersion: tern/v1, kind: Cluster, name: c, members: 1, store: {release: "\(real)"},
             container: {livenessProbe: {check: /livez}}}
            """
        var cluster = try ClusterSpec(parsing: text, file: "c.yaml").resolve(
            ResolutionOptions(needsBinary: false)
        )
        cluster.version = "3.4.23"
        let probe = try #require(cluster.container?.livenessProbe)
        let isReplaced = path != probe.check
        #expect(cluster.path(of: probe, on: cluster.stores[0]) == path)
        #expect(cluster.differences.contains { $0.subject == .probes } == isReplaced)
        #expect((cluster.probeObstacle == nil) == isReplaced)
    }
}
