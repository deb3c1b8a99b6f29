import ClusterModel
import Clusters
import Supervision
import TestSupport
import Testing

@Suite struct V2RestoreTests {
    @Test func `a backup with v2 keys is refused if a member runs etcd 3.6 or later`() async throws
    {
        let scratch = try TemporaryDirectory()
        let options = ResolutionOptions(
            stateDirectory: scratch.path,
            links: .direct,
            environment: [:],
            needsBinary: false
        )
        let text = "apiVersion: tern/v1\nkind: Cluster\nname: lab\nmembers: 3\n"
        var cluster = try ClusterSpec(parsing: text, file: "f").resolve(options)
        let cases: [(sample: String, kind: StoreKind, version: String, isRefused: Bool)] = [
            ("v2", .etcd, "3.6.0", true), ("v2", .etcd, "3.7.0", true),
            ("v2", .etcd, "3.5.16", false), ("v2", .tern, "3.6.0", false),
            ("0.6.0", .etcd, "3.6.0", false),
        ]
        for (sample, kind, version, isRefused) in cases {
            cluster.members[2].store = MemberStore(kind: kind, binary: "", version: version)
            let file = "\(BuiltTool.repository())/Tests/Store/Samples/backup-\(sample).db"
            let arguments = ["util", "snapshot", "inspect", file, "-w", "json"]
            let obstacle = try await cluster.v2Obstacle {
                try await BuiltTool.run(BuiltTool.path("ternctl"), arguments).output
            }
            #expect((obstacle != nil) == isRefused, "\(sample) on \(kind) \(version)")
        }
    }
}
